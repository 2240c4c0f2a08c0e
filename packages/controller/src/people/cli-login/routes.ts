import type { FastifyInstance, FastifyRequest } from 'fastify';
import { loginEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';
import { bodyLimit, bodyOf, bodySchema } from '../../records/feature/request-body.js';
import { restPrefix } from '../../records/feature/rows.js';
import type { Users } from '../access/users.js';
import type { CliLogins } from './cli-logins.js';

export interface CliLoginRoutesDeps {
  readonly audit: AuditLog;
  readonly users: Pick<Users, 'get'>;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly now: () => number;
}

const startBody = bodySchema('csrPem', 'client');
const finishBody = bodySchema('code', 'secret');

/** Adds the two steps of `shoal login` that need no session. */
export function addCliLoginRoutes(
  app: FastifyInstance,
  cliLogins: CliLogins,
  deps: CliLoginRoutesDeps,
): void {
  const { audit, users, timeline, now } = deps;
  const record = async (request: FastifyRequest, name: string, outcome: string) => {
    const actor = { name, door: 'http', address: request.ip } as const;
    const byViewer = name !== '' && (await users.get(name))?.role === 'viewer';
    return audit.record({
      at: now(),
      actor,
      operation: 'session.login',
      input: { method: 'cli' },
      outcome,
      byViewer,
    });
  };
  const refuse = (request: FastifyRequest) => async (thrown: unknown) => {
    await record(request, '', outcomeOf(thrown));
    throw thrown;
  };

  app.post(`${restPrefix}/cli-login/start`, { bodyLimit }, async (request) => {
    const { csrPem = '', client = '' } = bodyOf(request, startBody);
    return cliLogins.start({ csrPem, client, address: request.ip }).catch(refuse(request));
  });

  app.post(`${restPrefix}/cli-login/finish`, { bodyLimit }, async (request) => {
    const { code = '', secret = '' } = bodyOf(request, finishBody);
    const grant = await cliLogins.finish(code, secret).catch(refuse(request));
    if (grant === undefined) return { grant: null };
    await record(request, grant.user, 'ok');
    timeline.add({ ...loginEvent(grant.user), text: `${grant.user} logged in from the command line` });
    return { grant };
  });
}
