import {
  compileSchema,
  documentOfValue,
  type IdentityView,
  type Logger,
  ShoalError,
  validationProblems,
} from '@shoal/common';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { completeFirstRun } from '../access/first-run.js';
import type { Login } from '../access/login.js';
import { rightsOf } from '../access/rights.js';
import type { Users } from '../access/users.js';
import type { AuditLog } from '../audit/audit.js';
import { restPrefix } from '../operations/table.js';
import type { SingleSignOn } from '../sso/single-sign-on.js';
import { RateLimiter } from '../store/rate-limiter.js';
import type { Store } from '../store/store.js';
import { failedLoginEvent, loginEvent } from '../timeline/request-events.js';
import type { Timeline } from '../timeline/timeline.js';
import type { Authentication } from './authentication.js';

export interface SessionRoutesComponents {
  readonly store: Store;
  readonly users: Users;
  readonly checkLogin: Login;
  readonly authentication: Authentication;
  readonly audit: AuditLog;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly sso?: Pick<SingleSignOn, 'logOut'> | undefined;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Requests without a session are small. */
const bodyLimit = 16 * 1024;
const text = { type: 'string', maxLength: 1024 };

function bodySchema(...keys: readonly string[]) {
  const properties = Object.fromEntries(keys.map((key) => [key, text]));
  return compileSchema<Record<string, string>>({
    type: 'object',
    properties,
    required: keys,
    additionalProperties: false,
  });
}

const loginBody = bodySchema('name', 'password');
const firstRunBody = bodySchema('token', 'name', 'password');

function bodyOf<T>(request: FastifyRequest, validator: ReturnType<typeof compileSchema<T>>): T {
  const { body } = request;
  if (validator.fits(body)) return body;
  const problems = validationProblems(documentOfValue(body, 'body'), validator).map(({ message }) => ({
    message,
  }));
  const message = `Invalid request body: ${problems.map((problem) => problem.message).join('; ')}`;
  throw new ShoalError('request-body-invalid', message, { problems });
}

function shown(user: IdentityView): { user: IdentityView } {
  return { user: { name: user.name, ...rightsOf(user) } };
}

/** Adds the API routes that need no session: current user, login, logout, first run. */
export function addSessionRoutes(app: FastifyInstance, components: SessionRoutesComponents): void {
  const { store, users, authentication, audit, timeline, logger, now } = components;
  const firstRuns = new RateLimiter(20, 60_000);

  app.get(`${restPrefix}/session`, async (request) => {
    const actor = await authentication.actorOf(request);
    const user = actor === undefined ? { user: null } : shown(actor);
    return { ...user, firstRun: !(await users.exist()) };
  });

  app.post(`${restPrefix}/login`, { bodyLimit }, async (request, reply) => {
    const { name = '', password = '' } = bodyOf(request, loginBody);
    const user = await components.checkLogin(name, password, request.ip).catch((refused: unknown) => {
      if (ShoalError.from(refused).reason === 'login-wrong') timeline.add(failedLoginEvent(request.ip));
      throw refused;
    });
    await authentication.logIn(reply, user);
    await recordLogin(audit, user.name, 'session.login', now());
    timeline.add(loginEvent(user.name));
    return shown(user);
  });

  app.post(`${restPrefix}/logout`, { bodyLimit }, async (request, reply) => {
    const actor = await authentication.actorOf(request);
    const redirect = actor && (await components.sso?.logOut(actor));
    await authentication.logOut(request, reply);
    if (actor !== undefined) await recordLogin(audit, actor.name, 'session.logout', now());
    return { redirect };
  });

  app.post(`${restPrefix}/first-run`, { bodyLimit }, async (request, reply) => {
    if (firstRuns.waitMs(request.ip, now()) > 0) {
      throw new ShoalError('first-run-rate-limited', 'Too many attempts', { hint: 'Try again in a minute.' });
    }
    firstRuns.count(request.ip, now());
    const { token = '', name = '', password = '' } = bodyOf(request, firstRunBody);
    const user = await completeFirstRun(store, { token, name, password }, now());
    logger.info({ user: user.name }, 'first administrator created');
    await authentication.logIn(reply, user);
    timeline.add(loginEvent(user.name));
    return shown(user);
  });
}

async function recordLogin(audit: AuditLog, name: string, operation: string, at: number): Promise<void> {
  await audit.record({ at, actor: { name, door: 'http' }, operation, input: {}, outcome: 'ok' });
}
