import { ShoalError } from '@shoal/common';
import { callbackPath } from '@shoal/common/recipes';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { RateLimiter } from '../../base/store/rate-limiter.js';
import { loginEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { outcomeOf } from '../../records/audit/audit.js';
import { restPrefix } from '../../records/feature/rows.js';
import { addressGroup } from '../access/address-group.js';
import { sessionActor } from '../access/sessions.js';
import { attemptMs, localPage } from './attempts.js';
import type { SsoDeps } from './deps.js';
import type { SignOn } from './sign-on.js';

export interface SsoRoutesDeps extends Omit<SsoDeps, 'settings' | 'key' | 'keycloak'> {
  readonly timeline: Pick<Timeline, 'add'>;
}

const loginPath = `${restPrefix}/sso/login`;
/** Logins in progress in one browser, for example in several tabs. */
const maxAttempts = 3;
const login = { operation: 'session.login', input: { method: 'sso' } };

const queryOf = (request: FastifyRequest) => new URL(request.url, 'https://console.invalid').searchParams;

/** Lax, because the browser comes back from another site. Sibling hosts can't set a `__Host-` cookie. */
function attemptCookie(publicUrl: string, state: string) {
  const secure = publicUrl.startsWith('https:');
  return {
    name: `${secure ? '__Host-' : ''}shoal_sso_${state.slice(0, 8)}`,
    options: { path: '/', httpOnly: true, sameSite: 'lax', secure } as const,
  };
}

/** Adds the routes that send a browser to the provider, and log it in when it returns. */
export function addSsoRoutes(app: FastifyInstance, signOn: SignOn, deps: SsoRoutesDeps): void {
  const { sessions, consoleAddress, audit, timeline, logger, now } = deps;
  // The login must start at the public URL, or its cookie would be missing on the way back.
  app.get(`${restPrefix}/sso`, async () => ({
    provider: signOn.current?.isOffered
      ? { name: signOn.current.name, loginUrl: `${consoleAddress.url}${loginPath}` }
      : null,
  }));
  const requests = new RateLimiter(120, 60_000);

  /** Redirects to the result of `step`. After an error, the login page gets its reason and the audit log the rest. */
  const redirect = async (reply: FastifyReply, page: string, step: () => Promise<string>) => {
    const address = reply.request.ip;
    try {
      if (requests.waitMs(addressGroup(address), now()) > 0) {
        throw new ShoalError('sso-rate-limited', 'Too many attempts');
      }
      requests.count(addressGroup(address), now());
      return reply.redirect(await step(), 303);
    } catch (thrown) {
      if (!ShoalError.is(thrown)) logger.error({ err: thrown }, 'single sign-on failed');
      const actor = { name: '', door: 'http', address } as const;
      await audit.record({ ...login, at: now(), actor, outcome: outcomeOf(thrown) });
      const url = new URL(page, consoleAddress.url);
      url.searchParams.set('sso-error', ShoalError.from(thrown).reason);
      return reply.redirect(url.href, 303);
    }
  };

  app.get(loginPath, (request, reply) => {
    const sso = signOn.current;
    if (sso === undefined) return reply.callNotFound();
    const page = localPage(queryOf(request).get('next') ?? '/');
    return redirect(reply, page, async () => {
      // A link on another site leads to the login page, so that nobody is logged in without a click there.
      const site = request.headers['sec-fetch-site'];
      if (site === 'cross-site' || site === 'same-site') return `${consoleAddress.url}${page}`;
      const attempt = sso.attempts.create(page, (await app.authentication.actorOf(request))?.credential?.id);
      const url = await sso.loginUrl(attempt);
      const { name, options } = attemptCookie(consoleAddress.url, attempt.state);
      const earlier = Object.keys(request.cookies).filter((other) =>
        /^(__Host-)?shoal_sso_[\w-]+$/.test(other),
      );
      for (const oldest of earlier.slice(0, 1 - maxAttempts)) reply.clearCookie(oldest, options);
      reply.setCookie(name, sso.attempts.cookies.seal(attempt), { ...options, maxAge: attemptMs / 1000 });
      return url;
    });
  });

  app.get(callbackPath, (request, reply) => {
    const sso = signOn.current;
    if (sso === undefined) return reply.callNotFound();
    const answer = queryOf(request);
    const { name, options } = attemptCookie(consoleAddress.url, answer.get('state') ?? '');
    const attempt = sso.attempts.cookies.open(request.cookies[name]);
    const page = attempt?.page ?? '/';
    return redirect(reply, page, async () => {
      if (attempt !== undefined) reply.clearCookie(name, options);
      const { user, providerTokens } = await sso.logIn(attempt, answer);
      const session = await app.authentication.logIn(reply, user, { providerTokens });
      if (signOn.current !== sso) {
        await sessions.end(session.id);
        throw new ShoalError('sso-login-expired', 'The settings of single sign-on changed during the login');
      }
      if (attempt?.replaces !== undefined) await sessions.end(attempt.replaces);
      const actor = sessionActor({ session, user }, { door: 'http', address: request.ip });
      await audit.record({ ...login, at: now(), actor, outcome: 'ok' });
      timeline.add(loginEvent(user.name));
      // The page is a static file. Its own requests are same-site, so they carry the strict session cookie.
      return `${consoleAddress.url}${page}`;
    });
  });
}
