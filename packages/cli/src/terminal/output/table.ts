import { eastAsianWidth } from 'get-east-asian-width';

/** A table column. `right`: align the text to the right, for numbers. */
export interface Column<Row> {
  readonly heading: string;
  readonly cell: (row: Row) => string;
  readonly right?: boolean;
}

const gap = '  ';
const escapeSequence = new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g');

/** The width of a text in a terminal, where color codes and accents take no space, and Chinese characters two. */
function width(text: string): number {
  const visible = text.replace(escapeSequence, '').replace(/\p{Mn}/gu, '');
  return [...visible].reduce((sum, character) => sum + eastAsianWidth(character.codePointAt(0) ?? 0), 0);
}

/** The width of the table that `formatTable` makes. */
export function tableWidth<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): number {
  const widths = columns.map((c) => Math.max(width(c.heading), ...rows.map((row) => width(c.cell(row)))));
  return widths.reduce((sum, one) => sum + one + gap.length, -gap.length);
}

/** Formats rows as aligned columns with headings and a final line end; `(none)` if there are no rows. */
export function formatTable<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string {
  if (rows.length === 0) return '(none)\n';
  const cells = [columns.map((c) => c.heading), ...rows.map((row) => columns.map((c) => c.cell(row)))];
  const widths = columns.map((_, i) => Math.max(...cells.map((line) => width(line[i] ?? ''))));
  return cells
    .map((line) =>
      line
        .map((text, i) => {
          const padding = ' '.repeat((widths[i] ?? 0) - width(text));
          return columns[i]?.right === true ? padding + text : text + padding;
        })
        .join(gap)
        .trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join('');
}
