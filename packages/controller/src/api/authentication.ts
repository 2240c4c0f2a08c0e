import { ShoalError } from '@shoal/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import {
  absoluteMs,
  type Session,
  type SessionDetails,
  type Sessions,
  sessionActor,
} from '../access/sessions.js';
import type { User } from '../access/users.js';
import type { Actor } from '../audit/actor.js';

const cookieName = 'shoal_session';

declare module 'fastify' {
  interface FastifyRequest {
    /** Who makes the request; set on all routes that need a session. */
    actor: Actor | undefined;
  }
}

/** Identifies users by their session cookie. */
export interface Authentication {
  /**
   * The user of a request; undefined without a session. `touch` (default true): counts as use of the session.
   */
  actorOf(request: FastifyRequest, options?: { readonly touch: boolean }): Promise<Actor | undefined>;
  /** Hook for routes that need a session: sets `request.actor`, or throws `unauthenticated`. */
  require(request: FastifyRequest): Promise<void>;
  /** Starts a session, and ends the one that this browser had before. */
  logIn(reply: FastifyReply, user: User, details?: SessionDetails): Promise<Session>;
  logOut(request: FastifyRequest, reply: FastifyReply): Promise<void>;
}

/** `secure`: send the cookie only over TLS. */
export function createAuthentication(sessions: Sessions, secure: boolean): Authentication {
  const cookie = { path: '/', httpOnly: true, sameSite: 'strict', secure } as const;
  const sessionOf = async (request: FastifyRequest, touch: boolean) => {
    const secret = request.cookies[cookieName];
    return secret === undefined ? undefined : sessions.find('browser', secret, { touch });
  };
  const endSession = async (request: FastifyRequest) => {
    const active = await sessionOf(request, false);
    if (active !== undefined) await sessions.end(active.session.id);
  };
  const actorOf: Authentication['actorOf'] = async (request, { touch } = { touch: true }) => {
    const active = await sessionOf(request, touch);
    return active && sessionActor(active, { door: 'http', address: request.ip });
  };
  return {
    actorOf,
    async require(request) {
      const actor = await actorOf(request);
      if (actor === undefined)
        throw new ShoalError('not-logged-in', 'You are not logged in', { hint: 'Log in first.' });
      request.actor = actor;
    },
    async logIn(reply, user, details) {
      const { request } = reply;
      const from = { address: request.ip, client: request.headers['user-agent'] ?? '' };
      const { secret, session } = await sessions.create(user, { kind: 'browser', ...from, ...details });
      await endSession(request);
      reply.setCookie(cookieName, secret, { ...cookie, maxAge: Math.floor(absoluteMs / 1000) });
      return session;
    },
    async logOut(request, reply) {
      await endSession(request);
      reply.clearCookie(cookieName, cookie);
    },
  };
}

/** The user that `Authentication.require` identified. */
export function requiredActor(request: FastifyRequest): Actor {
  if (request.actor === undefined) throw new ShoalError('internal', `${request.url} has no authentication`);
  return request.actor;
}

/**
 * Refuses changes that a page of another site could have sent: they need a header that forms can't set, and
 * the origin must match if the browser sends it.
 */
export async function refuseCrossSite(request: FastifyRequest): Promise<void> {
  if (request.method === 'GET' || request.method === 'HEAD') return;
  if (request.headers['x-shoal-csrf'] === undefined) {
    throw new ShoalError('csrf-header-missing', 'The header x-shoal-csrf is missing', {
      hint: 'Send x-shoal-csrf: 1 with every POST.',
    });
  }
  const { origin, host } = request.headers;
  const site = request.headers['sec-fetch-site'];
  const foreign = origin !== undefined && (!URL.canParse(origin) || new URL(origin).host !== host);
  if (foreign || (site !== undefined && site !== 'same-origin' && site !== 'none')) {
    throw new ShoalError('cross-site-request', 'The request comes from another site');
  }
}
