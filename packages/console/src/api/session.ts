import type { Role } from '@shoal/common';
import { requestJson } from './http.js';

/** The user who is logged in. */
export interface User {
  readonly name: string;
  readonly role: Role;
}

/** The response of `GET /api/v1/session`. */
export interface Session {
  readonly user: User | null;
  /** No user exists yet. The controller's log has a one-time link to create one. */
  readonly firstRun: boolean;
}

export function readSession(): Promise<Session> {
  return requestJson<Session>('GET', '/api/v1/session');
}

export function logIn(name: string, password: string): Promise<void> {
  return requestJson('POST', '/api/v1/login', { body: { name, password } });
}

/** `redirect`: the page that also ends the login at the single sign-on provider. */
export function logOut(): Promise<{ readonly redirect?: string }> {
  return requestJson('POST', '/api/v1/logout', { body: {} });
}

/** Creates the first administrator with the one-time token from the controller's log, and logs in. */
export function firstRun(token: string, name: string, password: string): Promise<void> {
  return requestJson('POST', '/api/v1/first-run', { body: { token, name, password } });
}
