import type { LogLine } from '@shoal/common';
import { escapeInvisible, grpcStatusOf } from '@shoal/common/words';
import { formatNumber } from '../../data/lib/format.js';

/** A collapsed entry shows at most this much. */
const preview = { lines: 3, characters: 600 } as const;

/** The color of a line: by its level, or by its HTTP or gRPC status. */
export function severity(line: LogLine): 'bad' | 'warn' | undefined {
  const level = (line.fields['level'] ?? '').toLowerCase();
  if (/^(emerg|alert|crit|fatal|err)/.test(level)) return 'bad';
  if (level.startsWith('warn')) return 'warn';
  const { grpcStatus = '' } = line.fields;
  const status = /^\d+$/.test(grpcStatus) ? grpcStatusOf(grpcStatus).status : Number(line.fields['status']);
  if (status >= 500) return 'bad';
  return status >= 400 ? 'warn' : undefined;
}

/** The start of a long entry, and the name of what is left out. undefined: it is short enough. */
export function collapsed(text: string): { readonly start: string; readonly rest: string } | undefined {
  const lines = text.split('\n');
  // A button for one line would save no room.
  const kept = lines.length > preview.lines + 1 ? lines.slice(0, preview.lines).join('\n') : text;
  if (kept.length > preview.characters)
    return { start: `${kept.slice(0, preview.characters)}…`, rest: 'all' };
  return kept === text ? undefined : { start: kept, rest: `${lines.length - preview.lines} more lines` };
}

/** Shows control characters as escapes, except line ends and tabs. */
export function visibleText(text: string): string {
  return text.replace(/[^\n\t]+/g, escapeInvisible);
}

/** `1 line`, `1,284 lines`. */
export function lineCount(count: number): string {
  return `${formatNumber(count)} ${count === 1 ? 'line' : 'lines'}`;
}
