import type { StatSeries } from '@shoal/common';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { Segments } from '../../ui/segments.js';
import { Chart } from './chart.js';
import { chartGroups } from './chart-groups.js';
import { usePointerTime } from './pointer.js';
import { ranges, readEveryMs } from './time-ranges.js';

interface Samples {
  readonly series: readonly StatSeries[];
  readonly missing?: readonly string[];
  readonly from: number;
  readonly to: number;
}

/** A node's charts, updated regularly. */
export function ChartPanel({ node }: { node: string }): JSX.Element {
  const [range, setRange] = useState<number>(ranges[0].value);
  const { data: samples, error } = useSamples(node, range);
  const pointer = usePointerTime();
  const groups = useMemo(() => (samples === undefined ? [] : chartGroups(samples.series)), [samples]);
  return (
    <Section
      title="Charts"
      aside={<Segments label="Time range" choices={ranges} value={range} onChange={setRange} />}
    >
      {error !== undefined && samples === undefined && <ErrorNotice error={error} />}
      {error === undefined && samples === undefined && <Loading what="the samples" />}
      <MissingHistory missing={samples?.missing} what="samples" />
      {samples !== undefined && samples.missing === undefined && groups.length === 0 && (
        <p class="muted">
          No samples in this time range. The agent sends them every few seconds while it is connected.
        </p>
      )}
      <div class="charts">
        {samples !== undefined &&
          groups.map((group) => (
            <Chart key={group.title} group={group} from={samples.from} to={samples.to} pointer={pointer} />
          ))}
      </div>
    </Section>
  );
}

function useSamples(node: string, range: number): Poll<Samples> {
  return usePoll(
    async (signal) => {
      const to = Date.now();
      const from = to - range;
      const answer = await call('stat.query', { node, since: from, until: to, points: 240 }, signal);
      return { ...answer, from, to };
    },
    readEveryMs,
    [node, range],
  );
}
