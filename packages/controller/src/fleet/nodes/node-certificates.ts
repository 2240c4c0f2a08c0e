import type { Principal } from '@shoal/common';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import {
  mergeCertificates,
  type NodeCertificate,
  type NodeRecord,
} from '../../records/cluster/node-record.js';
import { revokeStored } from './revoke-stored.js';
import type { RemovedNode } from './service-serials.js';

/** As stored. */
interface Revoked extends NodeCertificate {
  readonly node: string;
  /** The node was ephemeral, and was forgotten. */
  readonly mayReturn?: boolean;
}

/** The certificates of nodes that were removed or renamed, by their serials. */
export class NodeCertificates {
  readonly #store: Store;
  #revoked = new Map<string, Revoked>();
  #removed: readonly RemovedNode[] = [];
  readonly #renamed = new Map<string, string>();
  /** The certificates that nodes have connected with, by name. */
  readonly #used = new Map<string, readonly NodeCertificate[]>();

  constructor(store: Store) {
    this.#store = store;
  }

  /** Reads the revoked certificates. */
  async load(): Promise<void> {
    const revoked = await listJson<Revoked>(this.#store, keys.revoked);
    this.#revoked = new Map(revoked.map((one) => [one.serial, one]));
    this.#removed = await listJson<RemovedNode>(this.#store, keys.removedNodes);
  }

  /** The removed nodes whose services had certificates from the cluster's CA. */
  get removed(): readonly RemovedNode[] {
    return this.#removed;
  }

  /** Call this with every record that was read or stored. */
  track({ name, formerNames, certificates }: NodeRecord): void {
    if (formerNames !== undefined) for (const { serial } of certificates) this.#renamed.set(serial, name);
  }

  /** Call this when an agent has connected. */
  connected({ name, serial, notAfter }: Principal): void {
    this.#used.set(name, mergeCertificates(this.#usedBy(name), [{ serial, notAfter }]));
  }

  /** Without the certificates of a renamed node that had this name before. */
  #usedBy(name: string): NodeCertificate[] {
    return (this.#used.get(name) ?? []).filter(({ serial }) => (this.presentName(serial) ?? name) === name);
  }

  /** All certificates of a connected node. After a restore, its record may lack the one that it uses. */
  allOf({ name, certificates }: NodeRecord): readonly NodeCertificate[] {
    return mergeCertificates(certificates, this.#usedBy(name));
  }

  /** See `revokeStored`. */
  async revoke(node: string, mayReturn = false): Promise<void> {
    const { certificates, removed } = await revokeStored(this.#store, node, this.#usedBy(node), mayReturn);
    this.#removed = [...this.#removed, ...removed];
    for (const one of certificates) this.#revoked.set(one.serial, { ...one, node, mayReturn });
    this.#used.delete(node);
  }

  isRevoked(serial: string): boolean {
    return this.#revoked.has(serial);
  }

  /** Whether this certificate's node was only forgotten. */
  mayReturn(serial: string): boolean {
    return this.#revoked.get(serial)?.mayReturn === true;
  }

  /** Deletes some revocations of forgotten nodes whose certificates have expired. A group would add them without end. */
  async prune(now: number): Promise<void> {
    const over = [...this.#revoked.values()]
      .filter((one) => one.mayReturn && one.notAfter < now)
      .slice(0, 100);
    if (over.length === 0) return;
    await this.#store.transact({
      writes: over.map(({ serial }) => ({ type: 'delete', key: keys.revokedSerial(serial) })),
    });
    for (const { serial } of over) this.#revoked.delete(serial);
  }

  /** The present name of a certificate's node; undefined if that was never renamed. */
  presentName(serial: string): string | undefined {
    return this.#renamed.get(serial);
  }

  /** Names of nodes that were ever removed, except ephemeral ones. */
  removedNames(): string[] {
    return [...this.#revoked.values()].flatMap(({ node, mayReturn }) => (mayReturn ? [] : node));
  }
}
