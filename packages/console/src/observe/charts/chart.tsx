import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type uPlot from 'uplot';
import { useStore } from '../../data/state/store.js';
import { theme } from '../../data/state/theme.js';
import type { ChartGroup } from './chart-groups.js';
import { ChartReading } from './chart-reading.js';
import { ChartTable } from './chart-table.js';
import type { ChartMark } from './marks.js';
import { createPlot, type PlotContent, plotHeight, updatePlot } from './plot.js';
import { followPointer, type PointerTime } from './pointer.js';
import { valueAt } from './points.js';

interface ChartProps {
  readonly group: ChartGroup;
  readonly from: number;
  readonly to: number;
  readonly pointer: PointerTime;
  readonly marks?: readonly ChartMark[];
}

const noMarks: readonly ChartMark[] = [];
/** Older values aren't shown as the current ones. */
const newestMs = 60_000;

/** A chart over time, with the last values as text, and all values under the pointer and in a table. */
export function Chart({ group, from, to, pointer, marks = noMarks }: ChartProps): JSX.Element {
  const content: PlotContent = { group, from, to, marks };
  const { frame, plot } = usePlot(content, pointer);
  return (
    <div class="chart">
      <figure>
        <figcaption>
          <span class="chart-title">{group.title}</span>
          <span class="chart-values">
            {group.series.length <= (group.mostValues ?? 3) &&
              group.series.map(({ label, points, color }, index) => (
                <span key={label} class={`chart-value line-${color ?? index}`}>
                  {group.series.length > 1 && <span class="chart-label">{label}</span>}{' '}
                  {last(points, content)}
                </span>
              ))}
          </span>
        </figcaption>
        <div class="chart-plot" aria-hidden="true">
          <div ref={frame} class="chart-frame" />
          <ChartReading content={content} pointer={pointer} plot={plot} />
        </div>
      </figure>
      <ChartTable content={content} />
    </div>
  );
}

/** The newest value. A node that is down has none. */
function last(points: ChartGroup['series'][number]['points'], { group, from, to }: PlotContent): string {
  const value = valueAt(points, to, Math.max(newestMs, (to - from) / 30));
  return value === undefined ? '–' : group.format(value);
}

/** The plot of a chart. It is created again for other lines or another theme. */
export function usePlot(content: PlotContent, pointer?: PointerTime) {
  const frame = useRef<HTMLDivElement>(null);
  const latest = useRef(content);
  latest.current = content;
  const plot = useRef<uPlot>(null);
  const shownTheme = useStore(theme);
  const { group, from, to, marks } = content;
  const lines = group.series.map(({ label, color }) => `${label} ${color}`).join('\n');
  useEffect(() => {
    const element = frame.current;
    if (element === null) return;
    const made = createPlot(element, () => latest.current);
    const stopFollowing = pointer && followPointer(element, made, pointer);
    const observer = new ResizeObserver(() =>
      made.setSize({ width: element.clientWidth, height: plotHeight }),
    );
    observer.observe(element);
    plot.current = made;
    return () => {
      stopFollowing?.();
      observer.disconnect();
      made.destroy();
    };
  }, [lines, shownTheme, pointer]);
  useEffect(() => {
    if (plot.current !== null) updatePlot(plot.current, latest.current);
  }, [group, from, to, marks, lines, shownTheme]);
  return { frame, plot };
}
