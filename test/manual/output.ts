/** What differs between two runs, and the word that stands for it. */
const variable: readonly (readonly [RegExp, string])[] = [
  [/\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z?)?|\b\d\d:\d\d:\d\d(?:\.\d+)?/g, 'TIME'],
  [/\d{8}T\d{6}(?:\.\d+)?Z/g, 'TIME'],
  [/\b\d+\.\d+\.\d+\.\d+\b/g, 'ADDRESS'],
  [/\b(?:[\da-f]{2}:){7,}[\da-f]{2}\b|\b[\da-f]{8}-[\da-f-]{27}\b|\b[\da-f]{7,}\b/gi, 'ID'],
  [/\b(?:shoal1|age1)\S+|(?=[\w+-]*[A-Z\d])[\w+-]{22,}=*/g, 'ID'],
  [/\b(?:\d+(?:\.\d+)? ?(?:ms|s|min|m|h|d|(?:second|minute|hour|day)s?)(?![a-z]) ?)+/g, 'DURATION '],
  [/\b\d+(?:\.\d+)? ?(?:[kKMG]i?B|B|bytes)\b/g, 'SIZE'],
  [/\b(pid|PID) \d+|^(Done on) \S+/g, '$1$2'],
  [/\b\d+\.\d+\.\d+\b/g, 'VERSION'],
  [/@@ .* @@/g, 'LINES'],
  [/\s+/g, ' '],
];

function normalized(line: string): string {
  return variable.reduce((text, [pattern, word]) => text.replaceAll(pattern, word), line).trim();
}

/** Without empty lines, and without the answers to questions. */
function linesOf(text: string): string[] {
  return text
    .replaceAll(/(?<=\[y\/N\]) *(y\b|yes\b)?/g, '\n')
    .split('\n')
    .filter((line) => line.trim() !== '');
}

/**
 * How a command's output differs from what a page shows; undefined if it doesn't. On the page, a line `...` stands for
 * any lines, and `...` within a line for any text. Times, sizes, hashes, addresses and spacing may differ.
 */
export function difference(shown: string, printed: string): string | undefined {
  const lines = linesOf(printed);
  // Each number of printed lines that the page's lines so far can stand for, ascending.
  let ends = [0];
  for (const line of linesOf(shown)) {
    const [first = 0] = ends;
    if (line.trim() === '...') ends = [...lines.keys(), lines.length].slice(first);
    else ends = ends.filter((end) => matches(line, lines[end])).map((end) => end + 1);
    if (ends.length === 0) return `the page has a line that isn't printed there: ${line}`;
  }
  return ends.includes(lines.length) ? undefined : `the page lacks a line: ${lines[ends.at(-1) ?? 0]}`;
}

function matches(shown: string, printed: string | undefined): boolean {
  // A word that is cut short, such as `sha256:5f0c...`, is random.
  const parts = shown
    .split(/[\w-]*(?:\.\.\.|…)/)
    .map((part) => normalized(part).replaceAll(/[^\w\s]/g, '\\$&'));
  return printed !== undefined && new RegExp(`^${parts.join('.*')}$`).test(normalized(printed));
}
