import { type Logger, type Principal, ShoalError, type TrustedClockState } from '@shoal/common';
import { getJson, putJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import {
  certificateExpiry,
  isLockedOut,
  isReadmitted,
  type NodeRecord,
} from '../../records/cluster/node-record.js';

export interface ReadmissionsDeps {
  readonly store: Store;
  readonly nodes: Pick<Nodes, 'places' | 'record' | 'view' | 'stored' | 'has'>;
  readonly logger: Logger;
  readonly now: () => number;
}

/** After a start, agents need up to ten minutes for their next try. */
const graceMs = 15 * 60_000;
const recordsAtOnce = 100;

/** Whether a certificate is the newest one that the node has received. */
export function isNewestCertificate(
  record: NodeRecord,
  { serial, notAfter }: Pick<Principal, 'serial' | 'notAfter'>,
  lastSeenAt: number | null,
): boolean {
  const newest = record.certificates.at(-1);
  if (newest?.serial === serial) return true;
  // The answer to a renewal was lost: the node hasn't connected since.
  if (newest?.renewal?.replaces === serial) return lastSeenAt !== null && lastSeenAt < newest.renewal.at;
  // The record is from an older backup.
  return notAfter > certificateExpiry(record) && record.certificates.every((one) => one.serial !== serial);
}

/** Decides which nodes can renew a certificate that has expired. */
export class Readmissions {
  readonly #deps: ReadmissionsDeps;

  constructor(deps: ReadmissionsDeps) {
    this.#deps = deps;
  }

  /**
   * Readmits the nodes whose certificates expired while no controller ran. Call it before the license's clock is
   * stored again, which tells since when that was, and before anything else can change a node.
   */
  async afterOutage(): Promise<void> {
    const { store, nodes, logger, now } = this.#deps;
    const ranUntil = (await getJson<TrustedClockState>(store, keys.licenseClock))?.value.floor;
    const readmittedUntil = now() + graceMs;
    const records = this.#records()
      .filter(
        (one) => certificateExpiry(one) > (ranUntil ?? readmittedUntil) && isLockedOut(one, readmittedUntil),
      )
      .map((one) => ({ ...one, readmittedUntil }));
    for (let start = 0; start < records.length; start += recordsAtOnce) {
      const some = records.slice(start, start + recordsAtOnce);
      await store.transact({ writes: some.map((one) => putJson(keys.node(one.name), one)) });
      for (const one of some) nodes.stored(one);
    }
    if (records.length > 0)
      logger.info(
        { nodes: records.length },
        'certificates expired during the outage; their nodes can renew them',
      );
  }

  /**
   * Readmits those of the nodes that are locked out, and returns their names. Default: all nodes.
   * @throws ShoalError `node-unknown`
   */
  async approve(names?: readonly string[]): Promise<string[]> {
    const { store, nodes, now } = this.#deps;
    const named = new Set(names?.map((name) => nodes.view(name).name));
    const locked = this.#records().filter(
      (one) => (!names || named.has(one.name)) && isLockedOut(one, now()),
    );
    for (const { name } of locked) {
      const stored = await updateJson<NodeRecord>(
        store,
        keys.node(name),
        (present) => present && { ...present, readmittedUntil: now() },
      );
      if (stored !== undefined && nodes.has(name)) nodes.stored(stored);
    }
    return locked.map(({ name }) => name);
  }

  /**
   * Checks a node that asks for a new certificate. The TLS handshake has proved that it has the key of its old one.
   * @throws ShoalError `node-certificate-outdated`, `node-readmission-needed`
   */
  check(caller: Principal): void {
    const { nodes, now } = this.#deps;
    const { name, notAfter } = caller;
    const record = nodes.record(name);
    if (record === undefined || notAfter >= now()) return;
    if (!isNewestCertificate(record, caller, nodes.view(name).lastSeenAt))
      throw new ShoalError(
        'node-certificate-outdated',
        `This certificate has expired, and node ${name} has received a newer one`,
        {
          hint: `If this host is that node, enroll it again: shoal node rm ${name}, and shoal agent reset on the host.`,
        },
      );
    if (!isReadmitted(record, notAfter))
      throw new ShoalError(
        'node-readmission-needed',
        `The certificate of node ${name} expired while the controller was running`,
        {
          hint: `An administrator can let it back in: shoal node readmit ${name}`,
        },
      );
  }

  #records(): NodeRecord[] {
    const { nodes } = this.#deps;
    return nodes.places().flatMap(({ name }) => nodes.record(name) ?? []);
  }
}
