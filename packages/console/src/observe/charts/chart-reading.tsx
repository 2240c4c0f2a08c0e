import type { JSX } from 'preact';
import type uPlot from 'uplot';
import { momentInChart } from '../../data/lib/time.js';
import { useStore } from '../../data/state/store.js';
import { marksNear } from './marks.js';
import type { PlotContent } from './plot.js';
import type { PointerTime } from './pointer.js';
import { valueAt } from './points.js';

interface ChartReadingProps {
  readonly content: PlotContent;
  readonly pointer: PointerTime;
  readonly plot: { readonly current: uPlot | null };
}

/** Time and values under the pointer, and what happened then. */
export function ChartReading({ content, pointer, plot }: ChartReadingProps): JSX.Element | null {
  const at = useStore(pointer);
  const { group, marks, from, to } = content;
  const drawn = plot.current;
  if (at === undefined || drawn === null || at < from || at > to) return null;
  const left = drawn.over.offsetLeft + drawn.valToPos(at / 1000, 'x');
  const isRight = at > (from + to) / 2;
  const values = group.series.map(({ label, points, color }, index) => ({
    label,
    value: valueAt(points, at, (to - from) / 60),
    color: color ?? index,
  }));
  return (
    <div class="chart-pointer" style={{ left: `${left}px` }}>
      <div class={isRight ? 'chart-reading before' : 'chart-reading'}>
        <strong>{momentInChart(at, to - from)}</strong>
        {values.map(({ label, value, color }) => (
          <span key={color} class={`chart-read line-${color}`}>
            <span class="chart-label">{label}</span> {value === undefined ? '–' : group.format(value)}
          </span>
        ))}
        {marksNear(marks, at, to - from).map((mark) => (
          <span key={`${mark.at}${mark.text}`} class={`chart-event tone-${mark.tone}`}>
            {mark.text}
          </span>
        ))}
      </div>
    </div>
  );
}
