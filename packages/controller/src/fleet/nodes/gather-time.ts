/** Each node adds this to the time, ms. Looking at a node takes a few microseconds. */
const perNodeMs = 0.2;

/**
 * How long to collect changes of nodes before looking at all of them, ms. More nodes change more often, so a
 * fixed time would make the work grow with the square of their number.
 */
export function gatherTime(shortestMs: number, nodes: number): number {
  return Math.max(shortestMs, nodes * perNodeMs);
}
