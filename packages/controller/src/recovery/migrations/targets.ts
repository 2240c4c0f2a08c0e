import { getOrAdd } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { ServiceTarget, Target, TargetChange } from '../../fleet/nodes/targets.js';
import type { RolloutNode } from '../../fleet/rollout/state.js';
import { owning } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { changedIn } from '../../fleet/rollout/stored-services.js';
import type { Head } from '../../records/manifests/revisions.js';
import { type Lacking, rewrite } from './rewrite.js';

// Up to format 5, a node's target was one revision for all services, its base. A rollout that ran alone moved the base, and
// one that ran beside others (`isPartial`) set exceptions to it.

type OldHead = Head & { readonly base?: number };
type OldHeader = Header & { readonly isPartial?: true; readonly carried?: unknown };
type OldTarget = Lacking<TargetChange, 'attempt' | 'undo'> & {
  readonly onlyChanged?: true;
  readonly services?: Readonly<Record<string, ServiceTarget & { readonly onlyChanged?: true }>>;
};

/** Gives each target entries by service, and makes each rollout the owner of a set of services. It needs their `services`. */
export async function targetServices(store: Store): Promise<void> {
  const head = (await getJson<OldHead>(store, keys.head))?.value ?? { latest: 0, active: 0 };
  const current: OldHeader[] = [];
  for (const revision of [...(head.open ?? []), head.latest])
    current.push(...[(await getJson<OldHeader>(store, keys.rollout(revision)))?.value ?? []].flat());
  const between = comparer(store);
  const mover = current.findLast(({ isPartial }) => !isPartial);
  // Each step reads what the later ones remove, so that an interrupted conversion can start again.
  await rewrite<OldTarget | Target, Target>(store, keys.targets, (old) =>
    'revision' in old ? convertTarget(old, head, mover, { store, between }) : old,
  );
  const { base, ...rest } = head;
  if (base !== undefined) {
    const behind = (await between(base, head.active)).map((name) => [name, base]);
    const services = { ...Object.fromEntries(behind), ...head.services };
    await store.transact({ writes: [putJson(keys.head, { ...rest, services })] });
  }
  await rewrite<OldHeader, Header>(
    store,
    keys.rollouts,
    async ({ isPartial: _, carried: _carried, ...header }) => {
      const isOpen = current.some(({ revision }) => revision === header.revision);
      const { settings } =
        isOpen && !header.policy.isCorrection
          ? owning(await between(header.from, header.revision, true))
          : header;
      return settings ? { ...header, settings } : header;
    },
  );
}

type Between = (one: number, other: number, withSettings?: boolean) => Promise<readonly string[]>;

/** The services in which two revisions differ. Thousands of targets ask the same. A revision that is gone changes nothing. */
function comparer(store: Store): Between {
  const known = new Map<string, Promise<string[]>>();
  const compare = async (one: number, other: number): Promise<string[]> => {
    for (const revision of [one, other].filter(Boolean))
      if ((await store.get(keys.revision(revision))) === undefined) return [];
    return one === other ? [] : changedIn(store, [one], other);
  };
  return async (one, other, withSettings = false) => {
    const units = await getOrAdd(known, `${one} ${other}`, () => compare(one, other));
    return withSettings ? units : owning(units).services;
  };
}

/** `mover`: the rollout that last moved the base. */
async function convertTarget(
  { node, services: exceptions = {}, onlyChanged: _, attempt = 0, undo = false, ...base }: OldTarget,
  head: OldHead,
  mover: OldHeader | undefined,
  { store, between }: { readonly store: Store; readonly between: Between },
): Promise<Target> {
  const last = Math.max(attempt, ...Object.values(exceptions).map((one) => one.attempt));
  const target = { node, attempt: last, restAttempt: attempt };
  if (base.revision === 0) return { ...target, services: {}, suspended: { good: base.good } };
  const isMoved =
    mover !== undefined && mover.status !== 'succeeded' && (undo || base.revision === mover.revision);
  const turn = isMoved
    ? await getJson<RolloutNode>(store, `${keys.rolloutNodes(mover.revision)}${node}`)
    : undefined;
  const good = base.good || (head.base ?? head.active);
  const entry = {
    ...{ ...base, good, attempt, undo },
    rollout: isMoved ? mover.revision : base.revision,
    before: undo ? base.revision : (turn?.value.previous ?? good),
  };
  const differing = await between(base.revision, head.base ?? head.active);
  const names = [...differing, ...(isMoved ? mover.services : []), ...(base.keepOut ?? [])];
  const own = names.filter((name) => !Object.hasOwn(head.services ?? {}, name)).map((name) => [name, entry]);
  const kept = Object.entries(exceptions).map(([name, { onlyChanged: _flag, ...one }]) => [name, one]);
  return { ...target, services: Object.fromEntries([...own, ...kept]) };
}
