import { fits, type GroundTruth, takes } from './truth.js';
import type { SimNode, SimService } from './world.js';

/** Larger worlds take too long. */
export const mostNodes = 8;

function subsets<T>(all: readonly T[], size: number): T[][] {
  if (size === 0) return [[]];
  return all.flatMap((first, at) => subsets(all.slice(at + 1), size - 1).map((rest) => [first, ...rest]));
}

/**
 * Tries all sets of as many nodes for one service, and returns one that keeps the promises with fewer starts, and so
 * with fewer stops. It leaves alone the places that other services have before or after. A lower count may cost
 * any instance that doesn't serve.
 */
export function withFewerMoves(truth: GroundTruth): SimNode[] | undefined {
  const { world, service, before, live, count } = truth;
  const starts = (nodes: readonly SimNode[]): number => nodes.filter((node) => !before.includes(node)).length;
  if (starts(live) === 0) return undefined;
  const isUsable = (node: SimNode): boolean => {
    if (!before.includes(node)) return takes(service, node, truth.ever(node)) && truth.isSettled(node);
    const isSpent = truth.isGone(node) || (before.length > count && !truth.serves(node));
    return !isSpent && fits(service, node, truth.ever(node));
  };
  const usable = world.nodes.filter((node) => live.includes(node) || isUsable(node));
  return subsets(usable, live.length).find((nodes) => starts(nodes) < starts(live) && truth.isEven(nodes));
}

/** Whether other nodes for the new instances would give this service one more, and no service fewer. */
export function hasRoomFor(short: GroundTruth, all: readonly GroundTruth[]): boolean {
  const added = new Map<SimNode, SimService[]>(short.world.nodes.map((node) => [node, []]));
  const search = ([truth, ...rest]: readonly GroundTruth[]): boolean => {
    if (truth === undefined) return true;
    const kept = truth.after.filter((node) => truth.before.includes(node));
    const free = truth.free(kept, (node) => [...truth.always(node), ...(added.get(node) ?? [])]);
    const settled = free.filter(
      (node) => truth === short || truth.after.includes(node) || truth.isSettled(node),
    );
    return subsets(settled, truth.after.length - kept.length + Number(truth === short)).some((nodes) => {
      for (const node of nodes) added.get(node)?.push(truth.service);
      const isFound = search(rest);
      for (const node of nodes) added.get(node)?.pop();
      return isFound;
    });
  };
  return search([short, ...all.filter((truth) => truth !== short)]);
}
