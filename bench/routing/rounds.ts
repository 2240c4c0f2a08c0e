import { type Figure, median } from '../shared/report.js';
import type { Round } from './contender.js';

/** Runs each measurement once per round, forwards and backwards in turn. Returns the rounds of each. */
export async function interleaved<T>(
  measurements: readonly (() => Promise<T>)[],
  rounds: number,
): Promise<T[][]> {
  const all = measurements.map((measurement) => ({ measurement, results: [] as T[] }));
  for (let round = 0; round < rounds; round++) {
    for (const { measurement, results } of round % 2 === 0 ? all : all.toReversed())
      results.push(await measurement());
  }
  return all.map(({ results }) => results);
}

/**
 * Medians, beside those of each peer, by its name. A ratio is the median of the rounds' ratios, because neighboring runs
 * meet the same disturbances.
 */
export function figuresOf(
  what: string,
  ours: readonly Round[],
  peers: Readonly<Record<string, readonly Round[]>>,
): Figure[] {
  const figures = (name: string, key: keyof Round, unit: string) =>
    Object.entries(peers).map(([to, theirs]) => ({
      name: `${what}: ${name}`,
      value: median(ours.map((round) => round[key])),
      unit,
      ratio: {
        to,
        value: median(ours.map((round, at) => round[key] / (theirs[at]?.[key] ?? Number.NaN))),
        peer: median(theirs.map((round) => round[key])),
      },
    }));
  return [
    ...figures('requests/s', 'requestsPerSecond', ''),
    ...figures('processor time per request', 'microseconds', 'µs'),
  ];
}
