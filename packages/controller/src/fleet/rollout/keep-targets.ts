import { ShoalError } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Target, TargetChange, Targets } from '../nodes/targets.js';
import { desiredManifest } from '../nodes/targets.js';
import type { RolloutState } from './state.js';

export interface TargetSources {
  readonly nodes: Pick<Nodes, 'place' | 'measured'>;
  readonly targets: Targets;
  readonly manifests: Pick<Manifests, 'mixed'>;
}

/** Targets for nodes that have none because they enrolled recently: the active revision. */
export function adoptions(
  names: Iterable<string>,
  { nodes, targets }: TargetSources,
  active: number,
): TargetChange[] {
  if (active === 0) return [];
  const changes: TargetChange[] = [];
  for (const node of names) {
    if (nodes.place(node) === undefined || targets.get(node) !== undefined) continue;
    changes.push({ node, revision: active, good: 0, attempt: 1, undo: false });
  }
  return changes;
}

/** Marks targets as good once nodes run them. Nodes that the rollout is changing are left to the rollout. */
export function proofs(
  names: Iterable<string>,
  { nodes, targets, manifests }: TargetSources,
  rollout: RolloutState | undefined,
): Target[] {
  const unproven = [...names].filter((name) => {
    const target = targets.get(name);
    return target !== undefined && target.good !== target.revision;
  });
  if (unproven.length === 0) return [];
  const inProgress = new Set(
    (rollout?.nodes ?? []).filter(({ status }) => status === 'offered').map(({ node }) => node),
  );
  const changes: Target[] = [];
  for (const node of unproven) {
    const target = targets.get(node);
    const place = nodes.place(node);
    if (target === undefined || place === undefined || inProgress.has(node)) continue;
    const compiled = desiredManifest(place, { targets, manifests });
    if (compiled === undefined || ShoalError.is(compiled)) continue;
    if (nodes.measured(node)?.runningHash !== compiled.hash) continue;
    const { revision, attempt, undo = false, services } = target;
    changes.push({ node, revision, good: revision, attempt, undo, ...(services && { services }) });
  }
  return changes;
}
