/** Marks a line of a redacted diff in which only the value of a secret changed. */
const note = ' (secret changed)';

/**
 * In a redacted diff, a line with a changed secret is removed and added without a visible difference. This
 * adds a note to the added line. Other text stays unchanged.
 */
export function noteSecretChanges(text: string): string {
  if (!/^@@ /m.test(text)) return text;
  let removed: string[] = [];
  return text
    .split('\n')
    .map((line) => {
      if (line.startsWith('-')) removed.push(line.slice(1));
      else if (line.startsWith('+')) {
        const at = line.includes('[secret ') ? removed.indexOf(line.slice(1)) : -1;
        if (at === -1) return line;
        removed.splice(at, 1);
        return `${line}${note}`;
      } else if (!line.startsWith('\\')) removed = [];
      return line;
    })
    .join('\n');
}
