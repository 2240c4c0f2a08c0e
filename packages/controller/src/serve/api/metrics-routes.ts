import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Authentication } from '../../people/access/authentication.js';
import { hashOf, isSecretOf } from '../../people/access/secrets.js';
import type { AuditLog } from '../../records/audit/audit.js';
import { requiredActor } from './authentication.js';
import type { Metrics } from './metrics.js';
import { checkMetricsPermission } from './metrics-permission.js';
import { readMetricsToken } from './metrics-token.js';
import { bearerOf } from './request-origin.js';

export interface MetricsRoutesDeps {
  readonly metrics: Pick<Metrics, 'registry' | 'nodes'>;
  readonly authentication: Authentication;
  readonly audit: AuditLog;
  /** Holds `metrics-token`. */
  readonly dataDir: string;
  /** ms since the epoch. */
  readonly now: () => number;
}

const nodesPath = '/metrics/nodes';

/** Adds the routes for Prometheus. They need the metrics token, or a caller without a scope. */
export async function addMetricsRoutes(app: FastifyInstance, deps: MetricsRoutesDeps): Promise<void> {
  const { metrics, authentication, audit, dataDir, now } = deps;
  const { registry, nodes } = metrics;
  const tokenHash = hashOf(await readMetricsToken(dataDir));
  await app.register(async (scope) => {
    scope.addHook('onRequest', async (request, reply) => {
      reply.header('cache-control', 'no-store');
      const bearer = bearerOf(request);
      if (bearer !== undefined && isSecretOf(bearer, tokenHash)) return;
      await authentication.require(request);
      await checkMetricsPermission(requiredActor(request), audit, now());
    });
    scope.get('/metrics', async (_request, reply) => {
      const text = await registry.metrics();
      return reply.type(registry.contentType).send(text);
    });
    scope.get('/metrics/targets', async (request) => nodes.targets(addressOf(request), nodesPath));
    scope.get<{ Params: { name: string } }>(`${nodesPath}/:name`, async (request, reply) => {
      const text = await nodes.text(request.params.name);
      return reply.type(registry.contentType).send(text);
    });
  });
}

/** The address that the caller used, and so can reach. A proxy may have replaced it in the Host header. */
function addressOf({ headers, host, server: { publicUrl } }: FastifyRequest): string {
  return publicUrl !== undefined && headers['x-forwarded-for'] !== undefined ? new URL(publicUrl).host : host;
}
