import type { JSX } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { formatNumber } from '../../data/lib/format.js';
import { momentInChart } from '../../data/lib/time.js';
import { usePlot } from './chart.js';
import type { PlotContent } from './plot.js';

/** Counts in equal steps. Times in ms; `since` is the start of the first step. */
export interface Bars {
  readonly since: number;
  readonly stepMs: number;
  readonly counts: readonly number[];
}

interface BarChartProps {
  readonly label: string;
  readonly bars: Bars;
  readonly describe: (count: number) => string;
  /** `to` is the end of the last selected step. */
  readonly onSelect: (from: number, to: number) => void;
}

/** The bar under the pointer or the keyboard, and the bar at which a selection began. */
interface Selection {
  readonly index: number;
  readonly anchor?: number;
}

function contentOf({ since, stepMs, counts }: Bars, label: string): PlotContent {
  const points = counts.map((count, index) => [since + (index + 0.5) * stepMs, count] as const);
  const group = { title: label, series: [{ label, points }], format: formatNumber, minScale: 4 };
  return { group, marks: [], from: since, to: since + counts.length * stepMs, hasBars: true };
}

/** Bars over time, of which some can be selected: by click, by dragging, or with the arrow keys, Shift and Enter. */
export function BarChart({ label, bars, describe, onSelect }: BarChartProps): JSX.Element {
  const { since, stepMs, counts } = bars;
  const content = useMemo(() => contentOf(bars, label), [bars, label]);
  const { frame, plot } = usePlot(content);
  const hint = useId();
  const [selection, setSelection] = useState<Selection>();
  const within = (index: number): number => Math.min(Math.max(index, 0), counts.length - 1);
  const index = within(selection?.index ?? counts.length);
  const anchor = within(selection?.anchor ?? index);
  const [first, end] = [Math.min(index, anchor), Math.max(index, anchor) + 1];
  const time = (step: number): string => momentInChart(since + step * stepMs, content.to - content.from);
  const period = `${time(first)} to ${time(end)}`;
  const amount = describe(counts.slice(first, end).reduce((sum, count) => sum + count, 0));
  const select = (a: number, b: number): void => {
    setSelection(undefined);
    onSelect(since + Math.min(a, b) * stepMs, since + (Math.max(a, b) + 1) * stepMs);
  };
  const under = ({ clientX }: PointerEvent): number => {
    const { left = 0, width = 1 } = plot.current?.over.getBoundingClientRect() ?? {};
    return within(Math.floor(((clientX - left) / width) * counts.length));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const moves: Record<string, number> = {
      ArrowLeft: index - 1,
      ArrowRight: index + 1,
      Home: 0,
      End: counts.length,
    };
    const moved = moves[event.key];
    if (moved !== undefined) setSelection({ index: within(moved), ...(event.shiftKey ? { anchor } : {}) });
    else if (event.key === 'Enter') select(index, anchor);
    else if (event.key === 'Escape') setSelection(undefined);
    else return;
    event.preventDefault();
  };
  const { offsetLeft = 0, offsetWidth = 0 } = plot.current?.over ?? {};
  const barWidth = offsetWidth / counts.length;
  return (
    <div
      class="chart-plot"
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-describedby={hint}
      aria-valuemin={0}
      aria-valuemax={counts.length - 1}
      aria-valuenow={index}
      aria-valuetext={`${period}: ${amount}`}
      onKeyDown={onKeyDown}
      onFocus={() => setSelection((old) => old ?? { index })}
      onBlur={() => setSelection(undefined)}
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        setSelection({ index: under(event), anchor: under(event) });
      }}
      onPointerMove={(event) => setSelection((old) => ({ ...old, index: under(event) }))}
      onPointerUp={(event) => selection?.anchor !== undefined && select(under(event), anchor)}
      onPointerLeave={() => setSelection(undefined)}
    >
      <div ref={frame} class="chart-frame" />
      <span id={hint} hidden>
        Arrow keys move, Shift selects several bars, Enter zooms in.
      </span>
      {selection !== undefined && (
        <div
          class="chart-selection"
          style={{ left: `${offsetLeft + first * barWidth}px`, width: `${(end - first) * barWidth}px` }}
        >
          <div class={first > counts.length / 3 ? 'chart-reading before' : 'chart-reading'}>
            <strong>{amount}</strong>
            {period}
          </div>
        </div>
      )}
    </div>
  );
}
