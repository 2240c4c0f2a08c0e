import type { KeyHolderView } from '@shoal/common';
import { type KeySet, versionOf } from '../../records/signing-keys/key-set.js';
import type { KeySetInUse } from '../nodes/supply-report.js';

/** What the controller knows about a node. */
export interface NodeFacts {
  readonly node: string;
  readonly isConnected: boolean;
  /** Its services that should use the set. */
  readonly services: readonly string[];
  /** From its last report. */
  readonly reported: readonly KeySetInUse[];
}

/** One for each service on the node that should use the set, or still does. */
export function holdersOn(
  set: KeySet,
  { node, isConnected, services, reported }: NodeFacts,
): KeyHolderView[] {
  const own = reported.filter(({ name }) => name === set.name);
  return [...new Set([...services, ...own.map(({ service }) => service)])].sort().map((service) => {
    const entries = own.filter((one) => one.service === service);
    const [first] = entries;
    const isKnown = isConnected && entries.every(({ unknown }) => unknown === '');
    const everywhere = first?.kids.filter((kid) => entries.every(({ kids }) => kids.includes(kid)));
    return {
      node,
      service,
      current: first?.current ?? '',
      serves: isKnown ? (everywhere ?? null) : null,
      isFetched: first?.fetched ?? false,
      ...(isConnected ? judge(set, entries) : { state: 'offline', problem: '' }),
    };
  });
}

function judge(set: KeySet, entries: readonly KeySetInUse[]): Pick<KeyHolderView, 'state' | 'problem'> {
  const [first] = entries;
  const version = versionOf(set);
  if (first === undefined) return { state: 'pending', problem: "the service doesn't run with it yet" };
  if (first.problem !== '' && first.problemVersion === version)
    return { state: 'failed', problem: first.problem };
  if (first.version !== version) return { state: 'pending', problem: '' };
  const unknown = entries.find((one) => one.unknown !== '')?.unknown;
  if (unknown !== undefined) return { state: 'pending', problem: unknown };
  const missing = set.keys.find(({ kid }) => entries.some(({ kids }) => !kids.includes(kid)));
  if (missing !== undefined) return { state: 'differs', problem: `it doesn't serve key ${missing.kid}` };
  const left = set.history.find(({ kid }) => entries.some(({ kids }) => kids.includes(kid)));
  if (left !== undefined)
    return { state: 'differs', problem: `it still serves the ${left.state} key ${left.kid}` };
  return { state: 'confirmed', problem: '' };
}
