import { decodeJson, pagesUnder } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { isWanted } from '../../fleet/rollout/overlap.js';
import type { ServiceChanges } from '../../fleet/rollout/service-changes.js';
import { unitsOf } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { unitName } from '../../records/manifests/cluster-settings.js';

export interface UnprovedDeps {
  readonly store: Store;
  readonly rollouts: { readonly changes: Pick<ServiceChanges, 'between'> };
}

/** Where to find what ran at a revision. */
export interface AsItRan {
  /** The services that have to come from another revision. */
  readonly replaced: Readonly<Record<string, number>>;
  readonly warnings: readonly string[];
}

/**
 * A revision's text has the changes of all rollouts that were running when it was written, also of those that failed later.
 * Whoever restores it wants what ran then. `units`: what is restored. Default: everything.
 */
export async function asItRan(
  revision: number,
  units: readonly string[] | undefined,
  deps: UnprovedDeps,
): Promise<AsItRan> {
  const [replaced, warnings]: [Record<string, number>, string[]] = [{}, []];
  for (const [unit, rollout] of await lastRollouts(revision, units, deps.store)) {
    if (rollout.status === 'succeeded' || isWanted(rollout)) continue;
    const name = unitName(unit);
    const isKept = await Promise.all(
      [rollout.from, rollout.revision].map((one) => isStored(one, deps.store)),
    );
    if (isKept.includes(false) || (await deps.rollouts.changes.between(rollout.revision, revision)).has(unit))
      continue;
    if (!(await deps.rollouts.changes.between(rollout.from, revision)).has(unit)) continue;
    const what = `a change of ${name} that didn't succeed`;
    // A version that wasn't rolled back did run, and may have migrated data. A revision's own change is what was asked for.
    if (rollout.revision === revision) warnings.push(`Revision ${revision} is ${what}`);
    else if (!rollout.undone && rollout.status !== 'undoing')
      warnings.push(`Revision ${revision} contains ${what} in revision ${rollout.revision}`);
    else {
      replaced[unit] = rollout.from;
      warnings.push(
        `Revision ${revision} contains ${what} in revision ${rollout.revision}. Restoring what ran then, from revision ${rollout.from}`,
      );
    }
  }
  return { replaced, warnings };
}

/** The last rollout of each service up to this revision. */
async function lastRollouts(
  revision: number,
  units: readonly string[] | undefined,
  store: Store,
): Promise<Map<string, Header>> {
  const found = new Map<string, Header>();
  for await (const page of pagesUnder(store, keys.rollouts, {
    reverse: true,
    after: keys.rollout(revision + 1),
  })) {
    for (const rollout of page.map(decodeJson<Header>))
      for (const unit of unitsOf(rollout))
        if (!found.has(unit) && (units?.includes(unit) ?? true)) found.set(unit, rollout);
    if (found.size === units?.length) break;
  }
  return found;
}

/** Retention may have removed a revision. */
async function isStored(revision: number, store: Store): Promise<boolean> {
  return revision > 0 && (await store.get(keys.revision(revision))) !== undefined;
}
