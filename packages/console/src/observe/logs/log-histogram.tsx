import type { OperationOutput } from '@shoal/common';
import { filterOfView, type LogView } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { duration } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { BarChart } from '../charts/bar-chart.js';
import type { ChangeView } from './log-filters.js';
import { lineCount } from './log-looks.js';

interface LogHistogramProps {
  readonly view: LogView;
  /** Changes with each new search. */
  readonly searchId: object;
  readonly onChange: ChangeView;
  /** The list shows an error, which is most likely the same. */
  readonly hidesError: boolean;
}

const dayMs = 86_400_000;
/** A live histogram is counted again this often in its time range, but not faster than `fastestMs`. */
const updatesPerRange = 240;
const fastestMs = 5_000;

async function countLines(view: LogView, signal: AbortSignal): Promise<OperationOutput<'log.histogram'>> {
  const filter = filterOfView(view, Date.now());
  const { search: _search, grep: _grep, ...stored } = filter;
  const oldest = async () =>
    (await call('log.search', { ...stored, oldest: true, limit: 1 }, signal)).lines[0]?.at;
  const since = filter.since ?? (await oldest());
  const points = window.innerWidth > 860 ? 130 : 65;
  return call('log.histogram', { ...filter, ...(since === undefined ? {} : { since }), points }, signal);
}

/** The number of matching lines over time. Selecting bars narrows the time range. */
export function LogHistogram({ view, searchId, onChange, hidesError }: LogHistogramProps): JSX.Element {
  const everyMs = useMemo(() => {
    const { since = 0, until } = filterOfView(view, Date.now());
    const rangeMs = Math.min(Date.now() - since, dayMs);
    return until === undefined ? Math.max(fastestMs, rangeMs / updatesPerRange) : dayMs;
  }, [searchId]);
  const load = async (signal: AbortSignal) => ({ ...(await countLines(view, signal)), searchId });
  const { data, error } = usePoll(load, everyMs, [searchId]);
  const isCurrent = data?.searchId === searchId;
  const zoom = (from: number, to: number): void =>
    onChange({ since: new Date(Math.max(0, from)).toISOString(), until: new Date(to - 1).toISOString() });
  const zoomOut = (): void => {
    if (data === undefined) return;
    const spanMs = data.stepMs * data.counts.length;
    const [from, to] = [Math.max(0, data.since - spanMs), data.since + 2 * spanMs];
    if (to < Date.now()) zoom(from, to);
    else onChange({ since: new Date(from).toISOString(), until: '' });
  };
  return (
    <div class={isCurrent ? 'log-histogram' : 'log-histogram outdated'}>
      <p class="log-histogram-head">
        {isCurrent && <Total {...data} />}
        {!isCurrent && error === undefined && <span class="muted">Counting…</span>}
        {error !== undefined && !hidesError && (
          <span class="hint error">Counting failed: {error.message}</span>
        )}
        <button type="button" class="button small quiet" onClick={zoomOut}>
          Zoom out
        </button>
      </p>
      {data === undefined ? (
        <div class="chart-frame" />
      ) : (
        <BarChart label="Matching lines over time" bars={data} describe={lineCount} onSelect={zoom} />
      )}
    </div>
  );
}

function Total({ counts, stepMs, truncated }: OperationOutput<'log.histogram'>): JSX.Element {
  const total = lineCount(counts.reduce((sum, count) => sum + count, 0));
  return (
    <span>
      <strong>{truncated ? `At least ${total}` : total}</strong>{' '}
      <span class="hint">
        {truncated ? 'Counting took too long, so older lines are missing.' : `${duration(stepMs)} per bar.`}
      </span>{' '}
      <span class="hint log-zoom-hint">Click or drag to zoom.</span>
    </span>
  );
}
