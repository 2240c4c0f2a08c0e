import type { LogLine } from '@shoal/common';
import { type Highlights, markHits, noHighlights, shownText } from '@shoal/common/log-search';
import { localTime, type Palette, printable } from './text.js';

/**
 * A log line for the terminal, with its hits highlighted and a line end. Further lines of an entry are indented,
 * so that they can't pass for other entries. `raw`: JSON access logs aren't shortened.
 */
export function logLineText(
  log: LogLine,
  paint: Palette,
  raw: boolean,
  highlights: Highlights = noHighlights,
): string {
  const text = markHits(shownText(log, raw, highlights), log, highlights)
    .map((part) => (part.isHit ? paint.bold(paint.warn(printable(part.text))) : printable(part.text)))
    .join('');
  const origin = `${paint.bold(log.node)} ${log.service}/${log.source}`;
  return `${paint.dim(localTime(log.at))} ${origin} ${text.replaceAll('\n', '\n    ')}\n`;
}
