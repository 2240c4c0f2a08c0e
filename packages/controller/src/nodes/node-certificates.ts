import type { NodeRecord } from '../cluster/node-record.js';
import { listJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { Store } from '../store/store.js';
import { revokeStored } from './revoke-stored.js';

/** The certificates of nodes that were removed or renamed, by their serials. */
export class NodeCertificates {
  readonly #store: Store;
  #revoked = new Map<string, string>();
  readonly #renamed = new Map<string, string>();

  constructor(store: Store) {
    this.#store = store;
  }

  /** Reads the revoked certificates. */
  async load(): Promise<void> {
    const revoked = await listJson<{ serial: string; node: string }>(this.#store, keys.revoked);
    this.#revoked = new Map(revoked.map(({ serial, node }) => [serial, node]));
  }

  /** Call this with every record that was read or stored. */
  track({ name, formerNames, certificates }: NodeRecord): void {
    if (formerNames !== undefined) for (const { serial } of certificates) this.#renamed.set(serial, name);
  }

  /** See `revokeStored`. */
  async revoke(node: string): Promise<void> {
    for (const { serial } of await revokeStored(this.#store, node)) this.#revoked.set(serial, node);
  }

  isRevoked(serial: string): boolean {
    return this.#revoked.has(serial);
  }

  /** The present name of a certificate's node; undefined if that was never renamed. */
  presentName(serial: string): string | undefined {
    return this.#renamed.get(serial);
  }

  /** Names of nodes that were ever removed. */
  removedNames(): string[] {
    return [...this.#revoked.values()];
  }
}
