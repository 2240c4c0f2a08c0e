import { keys } from '../base/store/keys.js';
import type { NodeRecord } from '../records/cluster/node-record.js';
import { nodeId } from '../records/cluster/node-record.js';
import type { Snapshot } from './snapshot.js';

/** Whether two records come from the same enrollment, whatever the node is called in them. */
export function isSameNode(a: NodeRecord, b: NodeRecord): boolean {
  return nodeId(a) === nodeId(b);
}

/**
 * Repeats in `next` the renames that only the copy has, and returns them in words. `lastHere`: the revision in
 * `next` for a `FormerName.until` of the copy.
 */
export function mergeRenames(next: Snapshot, copy: Snapshot, lastHere: (until: number) => number): string[] {
  const here = next.under<NodeRecord>(keys.nodes);
  const moves = copy.under<NodeRecord>(keys.nodes).flatMap((there) => {
    const old = there.formerNames && here.find((one) => isSameNode(one, there));
    const known = old?.formerNames ?? [];
    const added = there.formerNames?.slice(known.length) ?? [];
    if (old === undefined || added.length === 0) return [];
    const formerNames = [...known, ...added.map(({ name, until }) => ({ name, until: lastHere(until) }))];
    const own = [keys.target, keys.drain].map((key) => ({ key, value: next.value<object>(key(old.name)) }));
    return [{ old, name: there.name, formerNames, own }];
  });
  // All old names go first, because nodes may have swapped theirs.
  for (const { old } of moves)
    for (const key of [keys.node, keys.target, keys.drain]) next.delete(key(old.name));
  return moves.map(({ old, name, formerNames, own }) => {
    // The name may belong to a removed node here, or the agent has enrolled again under it.
    const issued = next.value<NodeRecord>(keys.node(name))?.certificates ?? [];
    const isRemoved = issued.some(({ serial }) => next.has(keys.revokedSerial(serial)));
    if (isRemoved) for (const one of issued) next.set(keys.revokedSerial(one.serial), { ...one, node: name });
    const certificates = [...old.certificates, ...(isRemoved ? [] : issued)];
    next.set(keys.node(name), { ...old, name, formerNames, certificates });
    for (const { key, value } of own) {
      if (value === undefined) next.delete(key(name));
      else next.set(key(name), { ...value, node: name });
    }
    return `Node ${old.name} was renamed to ${name}`;
  });
}
