const secondMs = 1000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Lengths of steps that people can read on a chart. Each is a multiple of all periods that are stored. */
const readable: readonly number[] = [
  ...[10, 20, 30].map((seconds) => seconds * secondMs),
  ...[1, 2, 3, 5, 10, 15, 20, 30].map((minutes) => minutes * minuteMs),
  ...[1, 2, 3, 4, 6, 8, 12].map((hours) => hours * hourMs),
  ...[1, 2, 7, 14, 28].map((days) => days * dayMs),
];

/** The shortest readable step that divides a range into at most `points` steps, ms. */
export function stepFor(rangeMs: number, points: number): number {
  const least = rangeMs / points;
  return readable.find((ms) => ms >= least) ?? Math.ceil(least / dayMs) * dayMs;
}

/** Equal parts of a range. */
export interface Steps {
  /** Start of the first step, ms since the epoch. */
  readonly since: number;
  /** End of the last step. */
  readonly until: number;
  readonly stepMs: number;
}

export function stepCount({ since, until, stepMs }: Steps): number {
  return Math.round((until - since) / stepMs);
}

/** A step that has just begun would show too little. It is left out until it has lasted this long, ms. */
const leastMs = 2000;

/**
 * Whole steps in a range, at least one. A part of a step at the beginning is left out, and one at the end is
 * included.
 *
 * @param known - the time up to which nodes have sent their requests
 */
export function stepsIn(since: number, until: number, stepMs: number, known: number): Steps {
  const end = Math.ceil(Math.min(until, known - leastMs) / stepMs) * stepMs;
  return { since: Math.min(Math.ceil(since / stepMs) * stepMs, end - stepMs), until: end, stepMs };
}
