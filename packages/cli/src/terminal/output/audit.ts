import { type AuditCheck, type AuditEntry, escapeInvisible } from '@shoal/common';
import { localTime, type Palette } from './text.js';

/** An entry as one line for the terminal, with a line end. */
export function auditLine(entry: AuditEntry, paint: Palette): string {
  const { at, actor, address, door, operation, input, outcome, count, result } = entry;
  const color =
    { ok: paint.good, failed: paint.bad, refused: paint.warn, started: paint.bold }[result] ?? paint.dim;
  const json = JSON.stringify(input ?? {});
  const details = [
    count === undefined ? '' : `(${count}×)`,
    json === '{}' ? '' : json,
    outcome === result ? '' : outcome,
  ].filter((part) => part !== '');
  const cell = (text: string | undefined, width: number) =>
    escapeInvisible(String(text || '-')).padEnd(width);
  const line = [
    paint.dim(localTime(at)),
    cell(actor, 12),
    cell(address ?? door, 15),
    color(cell(result, 7)),
    cell(operation, 18),
    escapeInvisible(details.join(' ')),
  ];
  return `${line.join('  ').trimEnd()}\n`;
}

/** An entry as a line of JSON that is also safe on a terminal. */
export const auditJsonLine = (entry: AuditEntry): string => `${escapeInvisible(JSON.stringify(entry))}\n`;

/** The result of a check, with line ends. */
export function auditCheckText(
  { entries, imported, accepted, head, problems }: AuditCheck,
  paint: Palette,
): string {
  const verdict = accepted === 0 ? 'The audit log is intact.' : 'The audit log has no new problems.';
  const lines = [
    ...(problems.length === 0 ? [paint.good(verdict)] : problems.map(({ text }) => paint.bad(`${text}.`))),
    `entries   ${entries}${imported === 0 ? '' : ` (${imported} imported)`}`,
    ...(accepted === 0 ? [] : [`accepted  ${accepted} (shoal audit --operation audit.damage)`]),
    `head      ${head}`,
    ...(problems.length === 0
      ? [paint.dim('Keep the head elsewhere, and check it later: shoal audit verify --head HEAD')]
      : []),
  ];
  return `${lines.join('\n')}\n`;
}
