import { isApiToken, ShoalError } from '@shoal/common';
import type { FastifyRequest } from 'fastify';
import type { Actor } from '../../base/callers/actor.js';
import type { Authentication } from '../../people/access/authentication.js';
import type { Proxies } from '../../people/access/proxies.js';
import { absoluteMs, type Sessions, sessionActor } from '../../people/access/sessions.js';
import type { ApiTokens } from '../../people/api-tokens/api-tokens.js';
import { type RefusalDeps, recordRefusal } from '../../records/audit/record-refusal.js';
import { bearerOf, isSecure, proxiedArrival } from './request-origin.js';

const cookieName = 'shoal_session';

export interface AuthenticationDeps extends RefusalDeps {
  readonly sessions: Sessions;
  readonly apiTokens: Pick<ApiTokens, 'verify'>;
  readonly proxies: Pick<Proxies, 'loggedInThrough'>;
}

function cookieOptions(request: FastifyRequest) {
  return { path: '/', httpOnly: true, sameSite: 'strict', secure: isSecure(request) } as const;
}

/** A token of another kind beside a session cookie is ignored: a proxy with its own login may have added it. */
function tokenOf(request: FastifyRequest): string | undefined {
  const bearer = bearerOf(request);
  return request.cookies[cookieName] === undefined || isApiToken(bearer ?? '') ? bearer : undefined;
}

export function createAuthentication(deps: AuthenticationDeps): Authentication {
  const { sessions, apiTokens, proxies } = deps;
  const sessionOf = async (request: FastifyRequest, touch: boolean) => {
    const secret = request.cookies[cookieName];
    return secret === undefined ? undefined : sessions.find('browser', secret, { touch });
  };
  const endSession = async (request: FastifyRequest) => {
    const active = await sessionOf(request, false);
    if (active !== undefined) await sessions.end(active.session.id);
  };
  const identify = async (request: FastifyRequest, touch: boolean) => {
    const from = { door: 'http', address: request.ip } as const;
    const token = tokenOf(request);
    if (token !== undefined) return apiTokens.verify(token, from);
    const active = await sessionOf(request, touch);
    return active && sessionActor(active, from);
  };
  return {
    actorOf: (request, { touch } = { touch: true }) =>
      identify(request, touch).catch((thrown: unknown) => {
        if (ShoalError.from(thrown).code !== 'unauthenticated') throw thrown;
        return undefined;
      }),
    async require(request) {
      request.actor = await identify(request, true);
      if (request.actor !== undefined) return;
      const error = new ShoalError('not-logged-in', 'You are not logged in', { hint: 'Log in first.' });
      await recordRefusal(request, error, deps);
      throw error;
    },
    async logIn(reply, user, details) {
      const { request } = reply;
      const from = { address: request.ip, client: request.headers['user-agent'] ?? '' };
      const { secret, session } = await sessions.create(user, { kind: 'browser', ...from, ...details });
      await endSession(request);
      reply.setCookie(cookieName, secret, {
        ...cookieOptions(request),
        maxAge: Math.floor(absoluteMs / 1000),
      });
      const arrival = proxiedArrival(request);
      if (arrival !== undefined) proxies.loggedInThrough(arrival);
      return session;
    },
    async logOut(request, reply) {
      await endSession(request);
      reply.clearCookie(cookieName, cookieOptions(request));
    },
  };
}

/** The user that `Authentication.require` identified. */
export function requiredActor(request: FastifyRequest): Actor {
  if (request.actor === undefined) throw new ShoalError('internal', `${request.url} has no authentication`);
  return request.actor;
}
