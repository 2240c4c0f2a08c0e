import type { RequestListener } from 'node:http';
import cookie from '@fastify/cookie';
import { ignoreDiskFull, type Logger } from '@shoal/common';
import { type FastifyInstance, type FastifyReply, type FastifyRequest, fastify } from 'fastify';
import type { Store } from '../../base/store/store.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import type { ConsoleAddress } from '../../people/access/console-address.js';
import { firstRunLink, isFirstRunPending, offerFirstRun } from '../../people/access/first-run.js';
import type { Login } from '../../people/access/login.js';
import type { Sessions } from '../../people/access/sessions.js';
import type { Users } from '../../people/access/users.js';
import type { ApiTokens } from '../../people/api-tokens/api-tokens.js';
import type { LoginFactors } from '../../people/second-factor/login-factors.js';
import type { SignOn } from '../../people/sso/sign-on.js';
import { restPrefix } from '../../records/feature/rows.js';
import type { Dispatcher } from '../operations/dispatcher.js';
import { defaultStreamLimits, StreamLimiter, type StreamLimits } from '../operations/stream-limiter.js';
import { createAuthentication } from './authentication.js';
import { addConsoleFiles, securityHeaders } from './console-files.js';
import { createErrorHandler } from './error-reply.js';
import type { Metrics } from './metrics.js';
import { addMetricsRoutes } from './metrics-routes.js';
import { addOperationRoutes } from './operation-routes.js';
import { addOriginChecks, type OriginOptions, transportHeaders } from './request-origin.js';
import { addSessionRoutes } from './session-routes.js';

export interface ApiServerOptions extends OriginOptions {
  readonly consoleAddress: ConsoleAddress;
  readonly apiTokens: Pick<ApiTokens, 'verify'>;
  readonly dispatcher: Dispatcher;
  readonly store: Store;
  readonly users: Users;
  readonly checkLogin: Login;
  readonly loginFactors: LoginFactors;
  readonly sessions: Sessions;
  readonly sso?: Pick<SignOn, 'current'> | undefined;
  /** Adds the routes of features. */
  readonly addRoutes?: (app: FastifyInstance) => Promise<void>;
  readonly metrics: Metrics;
  /** Gets the logins. */
  readonly timeline: Pick<Timeline, 'add'>;
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
  /** Holds `metrics-token`. */
  readonly dataDir: string;
  /** An earlier first-run link stays valid, because nobody expects an election to end it. */
  readonly keepsFirstRun?: boolean;
  /** Built files of the console. Undefined: no console, the API alone. */
  readonly consoleDir?: string;
  readonly streamLimits?: StreamLimits;
  /** Time between comment lines of event streams. Default 15 s. */
  readonly heartbeatMs?: number;
}

/** The leader's HTTP routes. */
export interface ApiServer {
  readonly handle: RequestListener;
  /**
   * The one-time link for creating the first administrator; undefined if there are users. It is also logged.
   */
  readonly firstRunUrl: string | undefined;
  /** Ends all streams. */
  close(): Promise<void>;
}

const pruneMs = 3_600_000;

/** Creates the HTTP routes: console, REST, events, login, health, metrics. */
export async function createApiServer(options: ApiServerOptions): Promise<ApiServer> {
  const { sessions, logger } = options;
  const authentication = createAuthentication({ ...options, audit: options.dispatcher.audit });
  const streams = new StreamLimiter(options.streamLimits ?? defaultStreamLimits);
  options.metrics.countStreams(() => streams.count);
  await sessions.prune().catch(ignoreDiskFull);
  const app = createApp(options).decorate('authentication', authentication);
  addSessionRoutes(app, { ...options, authentication, audit: options.dispatcher.audit });
  await app.register(async (scope) => {
    scope.addHook('onRequest', authentication.require);
    addOperationRoutes(scope, {
      dispatcher: options.dispatcher,
      authentication,
      streams,
      heartbeatMs: options.heartbeatMs ?? 15_000,
      headers: commonHeaders(options.publicUrl),
    });
  });
  await options.addRoutes?.(app);
  app.get('/healthz', async () => ({ status: 'ok' }));
  await addMetricsRoutes(app, { ...options, authentication, audit: options.dispatcher.audit });
  await addConsoleFiles(app, options.consoleDir);
  await app.ready();
  const pruning = setInterval(() => {
    sessions.prune().catch((err: unknown) => logger.warn({ err }, 'ended sessions not deleted'));
  }, pruneMs);
  pruning.unref();
  return {
    handle: app.routing,
    firstRunUrl: await announceFirstRun(options),
    async close() {
      clearInterval(pruning);
      streams.close();
      await app.close();
    },
  };
}

/** The headers of all responses. */
export function commonHeaders(publicUrl: string | undefined): Record<string, string> {
  return { ...securityHeaders, ...transportHeaders(publicUrl) };
}

/** An app without routes that sends the common headers, and errors as JSON. */
export function createBareApp(publicUrl: string | undefined, logger: Logger): FastifyInstance {
  const headers = commonHeaders(publicUrl);
  const answerError = createErrorHandler(logger);
  const app = fastify({
    exposeHeadRoutes: false,
    // As long as Node accepts, so that the operation's schema refuses names that are too long.
    routerOptions: { maxParamLength: 16_384 },
    // For requests without a route, such as an address that can't be decoded. Hooks don't run for them.
    frameworkErrors: (thrown: unknown, request: FastifyRequest, reply: FastifyReply): void => {
      answerError(thrown, request, reply.headers(headers));
    },
  });
  // Accepts only JSON, because forms on other sites can send plain text.
  app.removeContentTypeParser('text/plain');
  app.setErrorHandler(answerError);
  app.addHook('onRequest', async (request, reply) => {
    reply.headers(headers);
    // Checks the route instead of the address, which can be written differently: `/%61pi/`.
    if (request.routeOptions.url?.startsWith(`${restPrefix}/`)) reply.header('cache-control', 'no-store');
  });
  return app;
}

function createApp(options: ApiServerOptions): FastifyInstance {
  const { publicUrl, logger, metrics } = options;
  const app = createBareApp(publicUrl, logger);
  app.decorateRequest('actor', undefined);
  void app.register(cookie);
  addOriginChecks(app, { ...options, audit: options.dispatcher.audit });
  app.addHook('onResponse', async (request, reply) => {
    const route = request.routeOptions.url ?? 'none';
    metrics.observeHttp(request.method, route, reply.statusCode, reply.elapsedTime / 1000);
  });
  return app;
}

async function announceFirstRun(options: ApiServerOptions): Promise<string | undefined> {
  const { store, consoleAddress, keepsFirstRun, logger } = options;
  if (keepsFirstRun && (await isFirstRunPending(store))) return undefined;
  // On a full disk, the link of the previous start stays valid.
  const token = await offerFirstRun(store).catch(ignoreDiskFull);
  if (token === undefined) return undefined;
  const firstRunUrl = firstRunLink(consoleAddress.url, token);
  logger.info(
    { url: firstRunUrl },
    `no user exists yet: open this link to create the first administrator; it works once${keepsFirstRun ? '' : ', until the next start'}`,
  );
  return firstRunUrl;
}
