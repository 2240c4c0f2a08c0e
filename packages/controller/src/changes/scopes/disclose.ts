import { outsideScope } from '../../base/callers/outside-scope.js';
import type { AuditLog } from '../../records/audit/audit.js';
import type { Disclose, OutsideUse } from '../../records/vault/disclosure.js';
import type { Vault } from '../../records/vault/vault.js';
import type { Scopes } from './scopes.js';

export interface DiscloseDeps {
  readonly vault: Pick<Vault, 'newest' | 'reveal'>;
  readonly scopes: Pick<Scopes, 'hiddenNames'>;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly now: () => number;
}

/** Reveals secrets for uses outside the cluster: it checks the caller's scope, and records each use as `secret.use`. */
export function createDisclose({ vault, scopes, audit, now }: DiscloseDeps): Disclose {
  return async (actor, unstored = []) => {
    const hidden = (await scopes.hiddenNames(actor))?.secrets;
    const allows = (name: string): boolean => hidden?.has(name) !== true;
    const records = new Map<string, Promise<string>>();
    const record = (input: OutsideUse): Promise<string> => {
      const key = JSON.stringify(input);
      const written =
        records.get(key) ?? audit.record({ at: now(), actor, operation: 'secret.use', input, outcome: 'ok' });
      records.set(key, written);
      return written;
    };
    return {
      has: (name) => vault.newest(name) !== undefined || unstored.some((one) => one.name === name),
      allows,
      async reveal({ name, version = vault.newest(name), purpose, to }) {
        if (!allows(name)) throw outsideScope(actor, `the change uses secret ${name}`);
        const value = vault.reveal(name, version, unstored);
        await record({ name, version, purpose, to });
        return value;
      },
    };
  };
}
