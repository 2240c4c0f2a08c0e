import { type Logger, ShoalError } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import type { Store } from '../../base/store/store.js';
import { loginEvent } from '../../observe/timeline/request-events.js';
import { checkFirstRunToken, completeFirstRun } from '../../people/access/first-run.js';
import { invitedUser } from '../../people/access/invitations.js';
import { checkNewPassword } from '../../people/access/password-policy.js';
import type { SignOn } from '../../people/sso/sign-on.js';
import { outcomeOf } from '../../records/audit/audit.js';
import { bodyLimit, bodyOf, bodySchema } from '../../records/feature/request-body.js';
import { restPrefix } from '../../records/feature/rows.js';
import { addLoginRoutes, type LoginRoutesDeps, shownUser } from './login-routes.js';

export interface SessionRoutesDeps extends LoginRoutesDeps {
  readonly store: Store;
  readonly sso?: Pick<SignOn, 'current'> | undefined;
  readonly logger: Logger;
}

const tokenBody = bodySchema('token');
const firstRunBody = bodySchema('token', 'name', 'password');

/** Adds the API routes that need no session: current user, login, logout, first run. */
export function addSessionRoutes(app: FastifyInstance, deps: SessionRoutesDeps): void {
  const { store, users, authentication, audit, timeline, logger, now } = deps;
  const firstRuns = new RateLimiter(20, 60_000);

  app.get(`${restPrefix}/session`, async (request) => {
    const actor = await authentication.actorOf(request);
    const user = actor === undefined ? { user: null } : shownUser(actor);
    return { ...user, firstRun: !(await users.exist()) };
  });

  addLoginRoutes(app, deps);

  app.post(`${restPrefix}/logout`, { bodyLimit }, async (request, reply) => {
    const actor = await authentication.actorOf(request);
    const redirect = actor && (await deps.sso?.current?.logOut(actor));
    await authentication.logOut(request, reply);
    if (actor?.credential?.kind === 'session')
      await audit.record({ at: now(), actor, operation: 'session.logout', input: {}, outcome: 'ok' });
    return { redirect };
  });

  // It needs a session or a link, because its answer depends on the cluster's name.
  app.post(`${restPrefix}/password/check`, { bodyLimit }, async (request) => {
    const { token = '', name = '', password = '' } = bodyOf(request, firstRunBody);
    if (token === '') await authentication.require(request);
    else await checkFirstRunToken(store, token, now()).catch(() => invitedUser(store, token, now()));
    return checkNewPassword(store, password, name).then(
      () => ({ refusal: null }),
      (thrown: unknown) => {
        if (ShoalError.is(thrown) && thrown.code === 'invalid_input') return { refusal: thrown.message };
        throw thrown;
      },
    );
  });

  app.post(`${restPrefix}/first-run/check`, { bodyLimit }, async (request) => {
    await checkFirstRunToken(store, bodyOf(request, tokenBody)['token'] ?? '', now());
    return {};
  });

  app.post(`${restPrefix}/first-run`, { bodyLimit }, async (request, reply) => {
    if (firstRuns.waitMs(request.ip, now()) > 0) {
      throw new ShoalError('first-run-rate-limited', 'Too many attempts', { hint: 'Try again in a minute.' });
    }
    firstRuns.count(request.ip, now());
    const { token = '', name = '', password = '' } = bodyOf(request, firstRunBody);
    const user = await completeFirstRun(store, { token, name, password, address: request.ip }, now()).catch(
      async (thrown: unknown) => {
        const actor = { name: '', door: 'http', address: request.ip } as const;
        await audit.record({
          at: now(),
          actor,
          operation: 'user.first-run',
          input: {},
          outcome: outcomeOf(thrown),
        });
        throw thrown;
      },
    );
    logger.info({ user: user.name }, 'first administrator created');
    if (deps.loginFactors.needsSetup(user)) return { user: null };
    await authentication.logIn(reply, user);
    timeline.add(loginEvent(user.name));
    return shownUser(user);
  });
}
