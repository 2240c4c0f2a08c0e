import {
  compileSchema,
  type ErrorReason,
  type FactorProof,
  type IdentityView,
  type NewFactor,
  ShoalError,
} from '@shoal/common';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { failedLoginEvent, loginEvent } from '../../observe/timeline/request-events.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import type { Authentication } from '../../people/access/authentication.js';
import type { Login } from '../../people/access/login.js';
import { rightsOf } from '../../people/access/rights.js';
import { explainFailedLogin, sessionActor } from '../../people/access/sessions.js';
import type { User, Users } from '../../people/access/users.js';
import type { LoginFactors } from '../../people/second-factor/login-factors.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';
import { bodyLimit, bodyOf, shortText } from '../../records/feature/request-body.js';
import { restPrefix } from '../../records/feature/rows.js';

export interface LoginRoutesDeps {
  readonly users: Users;
  readonly checkLogin: Login;
  readonly loginFactors: LoginFactors;
  readonly authentication: Authentication;
  readonly audit: AuditLog;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly now: () => number;
}

interface Credentials {
  readonly name: string;
  readonly password: string;
}

function credentialsWith<T>(properties: Record<keyof T, object>, ...required: readonly (keyof T)[]) {
  return compileSchema<Credentials & T>({
    type: 'object',
    properties: { name: shortText, password: shortText, ...properties },
    required: ['name', 'password', ...required],
    additionalProperties: false,
  });
}

const loginBody = credentialsWith<FactorProof>({ code: shortText, passkey: { type: 'object' } });
const challengeBody = credentialsWith({});
const setupBody = credentialsWith<Pick<NewFactor, 'kind'>>({ kind: { enum: ['app', 'passkey'] } }, 'kind');

/** The password was correct, and the login continues. */
const nextSteps: readonly ErrorReason[] = ['second-factor-needed', 'second-factor-setup-needed'];
const wrongAttempts: readonly ErrorReason[] = ['login-wrong', 'second-factor-wrong', 'second-factor-used'];

/** The response that says who is logged in. */
export function shownUser(user: IdentityView): { user: IdentityView } {
  return { user: { name: user.name, ...rightsOf(user) } };
}

/** Adds the routes for logging in with a password. Each step sends it again: there is no partial session. */
export function addLoginRoutes(app: FastifyInstance, deps: LoginRoutesDeps): void {
  const { checkLogin, loginFactors, authentication, audit, timeline, now } = deps;
  const afterPassword = <T>(request: FastifyRequest, body: Credentials, step: (user: User) => Promise<T>) =>
    checkLogin(body.name, body.password, request.ip)
      .then(step)
      .catch(explainFailedLogin)
      .catch(async (thrown: unknown) => {
        await recordRefusal(deps, body.name, request.ip, ShoalError.from(thrown));
        throw thrown;
      });

  app.post(`${restPrefix}/login`, { bodyLimit }, async (request, reply) => {
    const body = bodyOf(request, loginBody);
    const { user, factor, recoveryCodes } = await afterPassword(request, body, (known) =>
      loginFactors.pass(known, body),
    );
    const session = await authentication.logIn(reply, user);
    const actor = sessionActor({ session, user }, { door: 'http', address: request.ip });
    const input = { method: 'password', factor };
    await audit.record({ at: now(), actor, operation: 'session.login', input, outcome: 'ok' });
    timeline.add(loginEvent(user.name));
    return { ...shownUser(user), recoveryCodes };
  });

  app.post(`${restPrefix}/login/challenge`, { bodyLimit }, async (request) =>
    afterPassword(request, bodyOf(request, challengeBody), (user) => loginFactors.challenge(user)),
  );

  app.post(`${restPrefix}/login/first-factor`, { bodyLimit }, async (request) => {
    const body = bodyOf(request, setupBody);
    return afterPassword(request, body, (user) => loginFactors.beginSetup(user, body));
  });
}

async function recordRefusal(
  { users, audit, timeline, now }: LoginRoutesDeps,
  typedName: string,
  address: string,
  error: ShoalError,
): Promise<void> {
  if (nextSteps.some((reason) => reason === error.reason)) return;
  if (wrongAttempts.some((reason) => reason === error.reason)) timeline.add(failedLoginEvent(address));
  // An unknown name could be a password in the wrong field.
  const actor = { name: (await users.get(typedName))?.name ?? '', door: 'http', address } as const;
  const refusal = { operation: 'session.login', input: { method: 'password' }, refused: true };
  await audit.record({ ...refusal, at: now(), actor, outcome: outcomeOf(error) });
}
