import { type Principal, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { type Sessions, sessionActor } from '../../people/access/sessions.js';
import type { ApiTokens } from '../../people/api-tokens/api-tokens.js';
import type { AdminCredentialsKeeper } from '../../people/cli-login/admin-credentials.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';
import { operationSchemas } from '../operations/generated/schemas.js';
import type { OperationsCall } from '../operations/grpc-handlers.js';
import type { Callers } from './callers.js';

/** Where a call comes from. */
interface Origin {
  readonly door: 'grpc';
  readonly address: string;
}

export interface OperatorsDeps {
  readonly callers: Pick<Callers, 'principal'>;
  /** Records its refusals itself. */
  readonly apiTokens: Pick<ApiTokens, 'verify'>;
  readonly sessions: Pick<Sessions, 'find'>;
  readonly adminCredentials: Pick<AdminCredentialsKeeper, 'generation'>;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly now: () => number;
}

/** The caller's address. grpc-js appends the port, also to IPv6 addresses without brackets. */
export function addressOf(call: Pick<OperationsCall, 'getPeer'>): string {
  return call
    .getPeer()
    .replace(/:\d+$/, '')
    .replace(/^::ffff:(?=\d+\.)/, '');
}

/** Identifies the people and programs that call operations over gRPC. */
export class Operators {
  readonly #deps: OperatorsDeps;

  constructor(deps: OperatorsDeps) {
    this.#deps = deps;
  }

  /**
   * The caller with its current rights: by API token if it sends one, otherwise by certificate. Refusals are
   * recorded in the audit log.
   * @throws ShoalError `unauthenticated`; `permission_denied` for nodes
   */
  async identify(call: OperationsCall): Promise<Actor> {
    const { callers, apiTokens, audit, now } = this.#deps;
    const origin: Origin = { door: 'grpc', address: addressOf(call) };
    const [authorization] = call.metadata.get('authorization');
    const [, token] = /^Bearer +(\S+)$/i.exec(String(authorization)) ?? [];
    if (token !== undefined) return apiTokens.verify(token, origin);
    let name = '';
    try {
      if (authorization !== undefined)
        throw new ShoalError('authorization-malformed', 'authorization: expected "Bearer" and an API token');
      const principal = callers.principal(call);
      name = principal.kind === 'node' ? `node:${principal.name}` : principal.name;
      return await (principal.kind === 'user'
        ? this.#user(principal, origin)
        : this.#operator(principal, origin));
    } catch (thrown) {
      const actor = { name, ...origin };
      const asked = call.request.operation;
      const operation = Object.hasOwn(operationSchemas, asked) ? asked : 'authenticate';
      await audit.record({ at: now(), actor, operation, input: null, outcome: outcomeOf(thrown) });
      throw thrown;
    }
  }

  async #user({ name, fingerprint = '' }: Principal, origin: Origin): Promise<Actor> {
    const found = await this.#deps.sessions.find('cli', fingerprint, { touch: true });
    if (found !== undefined) return sessionActor(found, origin);
    throw new ShoalError('cli-login-ended', `The login of ${name} has ended`, {
      hint: 'Log in again: shoal login',
    });
  }

  async #operator({ kind, name, role, serial, generation = 0 }: Principal, origin: Origin): Promise<Actor> {
    if (kind === 'node') {
      throw new ShoalError('node-not-an-operator', `The node ${name} can't use operations`, {
        hint: 'Use the credentials of an operator',
      });
    }
    if (role === undefined)
      throw new ShoalError(
        'certificate-without-role',
        `The client certificate of ${name} doesn't contain a role`,
      );
    if (generation < (await this.#deps.adminCredentials.generation())) {
      throw new ShoalError('admin-credentials-revoked', 'This copy of admin-credentials.json was revoked', {
        hint: "Delete it, and log in with the console's address: shoal login URL",
      });
    }
    return { name, role, ...origin, credential: { kind: 'certificate', id: serial } };
  }
}
