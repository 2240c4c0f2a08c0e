import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Actor } from '../../base/callers/actor.js';
import type { Session, SessionDetails } from './sessions.js';
import type { User } from './users.js';

declare module 'fastify' {
  interface FastifyInstance {
    readonly authentication: Authentication;
  }
  interface FastifyRequest {
    /** Who makes the request; set on all routes that need a session. */
    actor: Actor | undefined;
  }
}

/** Identifies people by their session cookie, and programs by their API token. */
export interface Authentication {
  /**
   * The caller; undefined without valid credentials. `touch` (default true): counts as use of the session.
   */
  actorOf(request: FastifyRequest, options?: { readonly touch: boolean }): Promise<Actor | undefined>;
  /** Hook for routes that need a session: sets `request.actor`, or throws `unauthenticated`. */
  require(request: FastifyRequest): Promise<void>;
  /** Starts a session, and ends the one that this browser had before. */
  logIn(reply: FastifyReply, user: User, details?: SessionDetails): Promise<Session>;
  logOut(request: FastifyRequest, reply: FastifyReply): Promise<void>;
}
