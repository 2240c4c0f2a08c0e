/** Inline code. */
export const code = (text) => `\`${text}\``;

/** Plain text as Markdown. What is in backticks stays code. */
export const escaped = (text) =>
  text.replaceAll(/`[^`]*`|[<*[\\]/g, (found) => (found.length > 1 ? found : `\\${found}`));

/** A table. Cells are Markdown. */
export function table(head, rows) {
  const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

/** Links to the headings with these names, four to a line. */
export const contents = (names) =>
  names
    .map((name, index) => `${index % 4 === 0 ? '\n' : ' '}[${name}](#${name.replaceAll(' ', '-')})`)
    .join(',')
    .trim();
