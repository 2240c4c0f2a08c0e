import type { StatSeries } from '@shoal/common';
import type { ChartGroup } from './chart-groups.js';

type Points = StatSeries['points'];

/** The value at a time. undefined: the nearest one is further away than `toleranceMs`. */
export function valueAt(points: Points, at: number, toleranceMs: number): number | undefined {
  let low = 0;
  let high = points.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((points[middle]?.[0] ?? 0) < at) low = middle + 1;
    else high = middle;
  }
  const near = [points[low - 1], points[low]].flatMap((point) => (point === undefined ? [] : [point]));
  const [nearest] = near.sort((a, b) => Math.abs(a[0] - at) - Math.abs(b[0] - at));
  return nearest !== undefined && Math.abs(nearest[0] - at) <= toleranceMs ? nearest[1] : undefined;
}

/** One row of a chart's table: a time, and the value of each series. */
export interface ChartRow {
  readonly at: number;
  readonly values: readonly (number | undefined)[];
}

const minute = 60_000;
const distances = [1, 2, 5, 10, 30, 60, 120, 360, 720, 1440, 4320, 10_080].map((minutes) => minutes * minute);

/**
 * A chart's values at up to `most` regular times. The times don't depend on when the chart ends, so that rows
 * stay while new ones follow.
 */
export function chartRows(
  { series }: Pick<ChartGroup, 'series'>,
  from: number,
  to: number,
  most = 16,
): readonly ChartRow[] {
  const distance = distances.find((ms) => (to - from) / ms < most) ?? (to - from) / most;
  const rows: ChartRow[] = [];
  for (let at = Math.ceil(from / distance) * distance; at <= to; at += distance) {
    const values = series.map(({ points }) => valueAt(points, at, distance / 2));
    if (values.some((value) => value !== undefined)) rows.push({ at, values });
  }
  return rows;
}
