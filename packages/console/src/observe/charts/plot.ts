import uPlot from 'uplot';
import { axisTime, tickTime } from '../../data/lib/time.js';
import type { ChartGroup } from './chart-groups.js';
import type { ChartMark } from './marks.js';

/** Height of a chart with its time axis, pixels. */
export const plotHeight = 132;

const bars = {
  paths: uPlot.paths.bars?.({ size: [0.8] }) ?? (() => null),
  width: 0,
  points: { show: false },
};

/** What a plot shows. Times in ms since the epoch. */
export interface PlotContent {
  readonly group: ChartGroup;
  readonly marks: readonly ChartMark[];
  readonly from: number;
  readonly to: number;
  /** Draws bars instead of lines. */
  readonly hasBars?: boolean;
}

/** Draws a chart in `element`. `content` is called for each drawing. */
export function createPlot(element: HTMLElement, content: () => PlotContent): uPlot {
  const made = new uPlot(options(element, content), [[]], element);
  element.style.color = '';
  return made;
}

/** Draws new values. */
export function updatePlot(plot: uPlot, { group, from, to }: PlotContent): void {
  plot.batch(() => {
    plot.setData(align(group), false);
    plot.setScale('x', { min: from / 1000, max: to / 1000 });
  });
}

/** Aligns the series on a common time axis, in seconds. Missing values are null. */
function align(group: ChartGroup): uPlot.AlignedData {
  const known = group.series.flatMap(({ points }) => points.map(([at]) => at));
  const times = [...new Set([...known, ...(group.times ?? [])])].sort((a, b) => a - b);
  const lines = group.series.map(({ points }) => {
    const values = new Map(points);
    return times.map((at) => values.get(at) ?? null);
  });
  return [times.map((at) => at / 1000), ...lines];
}

function options(element: HTMLElement, content: () => PlotContent): uPlot.Options {
  const style = getComputedStyle(element);
  // A canvas can't use CSS variables: let the browser resolve them.
  const color = (name: string) => {
    element.style.color = `var(${name})`;
    return getComputedStyle(element).color;
  };
  const axis = {
    stroke: color('--chart-text'),
    font: `11px ${style.fontFamily}`,
    ticks: { show: false },
    grid: { stroke: color('--chart-grid'), width: 1 },
  };
  const { group, hasBars = false } = content();
  const tones = { bad: color('--bad'), busy: color('--busy'), warn: color('--warn') };
  return {
    width: Math.max(element.clientWidth, 100),
    height: plotHeight,
    padding: [8, hasBars ? 26 : 18, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: true },
      y: { range: (_, __, max) => [0, Math.max((max ?? 0) * 1.1, content().group.minScale)] },
    },
    axes: [
      {
        ...axis,
        size: 22,
        // Labels of bars over several days have both date and time.
        space: () => (hasBars && content().to - content().from > 2 * 86_400_000 ? 96 : 70),
        grid: { show: false },
        values: (_, splits, __, ___, seconds) => {
          const spanMs = content().to - content().from;
          return splits.map((at) =>
            hasBars ? tickTime(at * 1000, seconds * 1000, spanMs) : axisTime(at * 1000, spanMs),
          );
        },
      },
      { ...axis, size: 62, space: 28, values: (_, splits) => splits.map(group.format) },
    ],
    series: [
      {},
      ...group.series.map(({ label, color: number }, index) => ({
        label,
        stroke: color(`--line-${number ?? index}`),
        width: 1.5,
        spanGaps: group.spanGaps ?? false,
        points: { size: 5, show: hasFewPoints, ...(group.times && { filter: singlePoints }) },
        ...(group.series.length === 1 && (number ?? 0) === 0 ? { fill: color('--fill-0') } : {}),
        ...(hasBars ? { ...bars, fill: color('--line-0') } : {}),
      })),
    ],
    hooks: { draw: [(plot) => drawMarks(plot, content().marks, tones)] },
  };
}

/** A line needs two points. Single ones would be invisible. */
function hasFewPoints({ data }: uPlot, series: number): boolean {
  return (data[series] ?? []).filter((value) => value != null).length < 3;
}

/** The points between two gaps, which no line shows. Null: all points are shown anyway. */
function singlePoints({ data }: uPlot, series: number, isShown: boolean): number[] | null {
  const values = Array.from(data[series] ?? []);
  const isSingle = (index: number) =>
    values[index] != null && values[index - 1] == null && values[index + 1] == null;
  return isShown ? null : [...values.keys()].filter(isSingle);
}

function drawMarks(
  { ctx, bbox, valToPos }: uPlot,
  marks: readonly ChartMark[],
  tones: Readonly<Record<ChartMark['tone'], string>>,
): void {
  const scale = uPlot.pxRatio;
  ctx.save();
  for (const { at, tone } of marks) {
    const x = Math.round(valToPos(at / 1000, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.strokeStyle = tones[tone];
    ctx.fillStyle = tones[tone];
    ctx.lineWidth = scale;
    ctx.setLineDash([3 * scale, 3 * scale]);
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    ctx.beginPath();
    ctx.moveTo(x - 4 * scale, bbox.top - 6 * scale);
    ctx.lineTo(x + 4 * scale, bbox.top - 6 * scale);
    ctx.lineTo(x, bbox.top + scale);
    ctx.fill();
  }
  ctx.restore();
}
