import { namedNodes, renameNodes, ShoalError, wordsInParams } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Transaction, Write } from '../../base/store/store.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import type { NamesDeps } from './deps.js';

/** A node's present name and its new one. */
export interface Rename {
  readonly from: string;
  readonly to: string;
}

/**
 * Stores a node under another name, in one transaction with a revision if the spec names the node. Must be
 * called within the queue.
 *
 * @throws ShoalError `failed_precondition` if the spec is in the way, `conflict` if either name has just changed
 */
export async function storeRename(
  deps: NamesDeps,
  { from, to }: Rename,
  actor: Actor,
): Promise<{ readonly revision: number | null; readonly warnings: string[] }> {
  const { store, rollouts, revisions, manifests, specChanges } = deps;
  const { latest, lastSuccess: active } = rollouts.versions;
  const inUse = await Promise.all([latest, active].filter(Boolean).map((one) => manifests.content(one)));
  const isNamed = (name: string) =>
    inUse.some(({ spec, written = spec }) => namedNodes(spec).has(name) || namedNodes(written).has(name));
  if (isNamed(to)) {
    throw new ShoalError('node-rename-blocked', `The spec still names a removed node "${to}"`, {
      hint: `Remove it from the spec first, or ${from} would get its services.`,
    });
  }
  const warnings = inUse.some(({ spec }) => wordsInParams(spec).has(from))
    ? [`Parameters in the spec contain "${from}". They weren't changed: check whether they mean this node`]
    : [];
  const together = await moveKeys(deps, { from, to });
  if (!isNamed(from)) {
    if (!(await store.transact(together)).committed) throw busy(from);
    return { revision: null, warnings };
  }
  if (latest !== active) {
    const restore = active === 0 ? '' : `, or restore the running one: shoal revision restore ${active}`;
    throw new ShoalError('node-rename-blocked', `The newest revision, ${latest}, didn't succeed`, {
      hint: ({ apply }) => `The rename would roll it out again. First ${apply} a spec that works${restore}`,
    });
  }
  const [left] = await rollouts.changes.leftovers();
  if (left !== undefined)
    throw new ShoalError('node-rename-blocked', `The last change of ${left} didn't succeed`, {
      hint: 'The rename would undo what is left of it. First retry, fix or undo that change.',
    });
  const { spec: text, file, placement: chosen } = await revisions.record(latest);
  const spec = await renameNodes(text, new Map([[from, to]]));
  const renamed = (nodes: readonly string[]): string[] =>
    nodes.map((node) => (node === from ? to : node)).sort();
  const placement =
    chosen && Object.fromEntries(Object.entries(chosen).map(([service, nodes]) => [service, renamed(nodes)]));
  const reason = `renames node ${from} to ${to}`;
  return {
    revision: await specChanges.amend({ spec, file, reason, basedOn: latest, placement, together }, actor),
    warnings,
  };
}

async function moveKeys({ store, rollouts, nodes }: NamesDeps, { from, to }: Rename): Promise<Transaction> {
  const record = await getJson<NodeRecord>(store, keys.node(from));
  if (record === undefined) throw busy(from);
  const formerNames = [...(record.value.formerNames ?? []), { name: from, until: rollouts.versions.latest }];
  const certificates = nodes.certificates.allOf(record.value);
  const writes: Write[] = [
    { type: 'delete', key: keys.node(from) },
    putJson(keys.node(to), { ...record.value, name: to, formerNames, certificates }),
  ];
  for (const key of [keys.target, keys.drain, keys.report]) {
    const stored = await getJson<object>(store, key(from));
    writes.push({ type: 'delete', key: key(from) });
    if (stored !== undefined) writes.push(putJson(key(to), { ...stored.value, node: to }));
  }
  const compare = [
    { key: keys.node(from), modRevision: record.modRevision },
    { key: keys.node(to), modRevision: 0 },
  ];
  return { compare, writes };
}

function busy(node: string): ShoalError {
  return new ShoalError('node-record-busy', `Node "${node}" changed while it was being renamed`, {
    hint: 'Try again.',
  });
}
