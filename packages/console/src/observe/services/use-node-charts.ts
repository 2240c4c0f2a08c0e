import type { StatSeries } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';
import type { ChartGroup } from '../charts/chart-groups.js';
import { readEveryMs } from '../charts/time-ranges.js';

interface Query {
  readonly nodes: readonly string[];
  /** Names in samples. */
  readonly metrics: readonly string[];
  /** Milliseconds up to now. */
  readonly range: number;
}

interface Charts {
  readonly groups: readonly ChartGroup[];
  readonly missing: readonly string[] | undefined;
  readonly from: number;
  readonly to: number;
}

/** Reads metrics of several nodes regularly, and makes charts of them. */
export function useNodeCharts(
  { nodes, metrics, range }: Query,
  charts: (series: readonly StatSeries[]) => readonly ChartGroup[],
): Poll<Charts> {
  return usePoll(
    async (signal) => {
      const to = Date.now();
      const from = to - range;
      // Without names, the answer would have all metrics.
      const asked = metrics.length === 0 ? [] : nodes;
      const answers = await Promise.all(
        asked.map((node) =>
          call('stat.query', { node, metrics: [...metrics], since: from, until: to, points: 240 }, signal),
        ),
      );
      const groups = charts(answers.flatMap((answer) => answer.series));
      return { groups, missing: answers.find(({ missing }) => missing !== undefined)?.missing, from, to };
    },
    readEveryMs,
    [nodes.join(), metrics.join(), range],
  );
}
