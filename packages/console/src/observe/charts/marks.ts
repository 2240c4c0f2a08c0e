/** Something that happened, drawn as a vertical line. */
export interface ChartMark {
  /** ms since the epoch. */
  readonly at: number;
  readonly tone: 'bad' | 'busy' | 'warn';
  readonly text: string;
}

/** The marks near a time, oldest first. `spanMs`: what the chart covers. */
export function marksNear(marks: readonly ChartMark[], at: number, spanMs: number): readonly ChartMark[] {
  return marks.filter((mark) => Math.abs(mark.at - at) <= spanMs / 60).sort((a, b) => a.at - b.at);
}
