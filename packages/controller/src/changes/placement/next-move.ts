import type { Placement, PlanPlacement } from '@shoal/common';
import type { Shortage, SpecPlacement } from './placer.js';

/** What the controller can change by itself in one revision. */
export interface NextMove {
  readonly placement: Placement;
  /** The services that change. Empty: there is nothing to do now. */
  readonly moves: readonly PlanPlacement[];
  /** The services that should change, now or later. */
  readonly wanted: readonly string[];
  readonly shortages: readonly Shortage[];
}

/**
 * Leaves services as they are until the rest can move without a loss. `place`: the placement if these services
 * don't change. `waiting`: those that may not. `serves`: whether instances on a node may still get traffic.
 */
export async function nextMove(
  place: (frozen: ReadonlySet<string>) => Promise<SpecPlacement>,
  waiting: Pick<ReadonlySet<string>, 'has'>,
  serves: (node: string) => boolean,
): Promise<NextMove> {
  const frozen = new Set<string>();
  const first = await place(frozen);
  const wanted = changing(first).map(({ service }) => service);
  for (let found = first; ; found = await place(frozen)) {
    const moves = changing(found);
    const held = [
      // Only an operator's change may stop an instance that has no replacement.
      ...found.shortages.filter(({ isNew }) => isNew),
      ...moves.filter(({ service }) => waiting.has(service)),
    ];
    if (held.length === 0) held.push(...outOfOrder(moves, serves));
    if (held.length === 0) return { placement: found.placement, moves, wanted, shortages: first.shortages };
    for (const { service } of held) frozen.add(service);
  }
}

/** The nodes on which instances start, or stop. */
export function nodesThat(action: 'start' | 'stop', moves: readonly PlanPlacement[]): string[] {
  return moves.flatMap(({ changes }) =>
    changes.filter((one) => one.action === action).map(({ node }) => node),
  );
}

function changing({ views }: SpecPlacement): PlanPlacement[] {
  return views.filter(({ changes }) => changes.length > 0);
}

/**
 * A rollout changes the nodes that lose an instance last. An instance that starts on one of them could therefore come
 * after the stop that it should precede. Returns the first such service.
 */
function outOfOrder(moves: readonly PlanPlacement[], serves: (node: string) => boolean): PlanPlacement[] {
  const losing = new Set(nodesThat('stop', moves));
  const isLate = (move: PlanPlacement): boolean =>
    nodesThat('stop', [move]).some(serves) && nodesThat('start', [move]).some((node) => losing.has(node));
  return moves.filter(isLate).slice(0, 1);
}
