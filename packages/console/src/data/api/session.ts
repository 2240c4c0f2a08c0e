import type { FactorChallengeView, FactorKind, FactorProof, FactorSetupView, Rights } from '@shoal/common';
import { requestJson } from './http.js';

/** The user who is logged in. */
export interface User extends Rights {
  readonly name: string;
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

/** Returns recovery codes if the proof completed the setup of a first factor. */
export function logIn(
  name: string,
  password: string,
  proof: FactorProof = {},
): Promise<{ readonly recoveryCodes?: readonly string[] }> {
  return requestJson('POST', '/api/v1/login', { body: { name, password, ...proof } });
}

/** How the user can prove the second factor. */
export function loginChallenge(name: string, password: string): Promise<FactorChallengeView> {
  return requestJson('POST', '/api/v1/login/challenge', { body: { name, password } });
}

/** Starts to set up a required second factor. `logIn` completes it. */
export function beginLoginSetup(name: string, password: string, kind: FactorKind): Promise<FactorSetupView> {
  return requestJson('POST', '/api/v1/login/first-factor', { body: { name, password, kind } });
}

/** `redirect`: the page that also ends the login at the single sign-on provider. */
export function logOut(): Promise<{ readonly redirect?: string }> {
  return requestJson('POST', '/api/v1/logout', { body: {} });
}

/** Creates the first administrator with the one-time token from the controller's log, and logs in. */
export function firstRun(token: string, name: string, password: string): Promise<void> {
  return requestJson('POST', '/api/v1/first-run', { body: { token, name, password } });
}

/** Rejects if the first-run link was used or replaced. */
export function checkFirstRun(token: string, signal: AbortSignal): Promise<object> {
  return requestJson('POST', '/api/v1/first-run/check', { body: { token }, signal });
}

/** Why the controller would refuse a new password; null: it wouldn't. `token`: of a link, or empty with a session. */
export async function passwordRefusal(
  body: { readonly token: string; readonly name: string; readonly password: string },
  signal: AbortSignal,
): Promise<string | null> {
  return (await requestJson<{ refusal: string | null }>('POST', '/api/v1/password/check', { body, signal }))
    .refusal;
}
