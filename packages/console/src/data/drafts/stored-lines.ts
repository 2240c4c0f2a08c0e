import { isSecretName, looksSecret } from './secret-text.js';

/** A line of an edited text, or its index in the original. */
export type StoredLine = string | number;

/** No YAML value may start with `@`, so a plan points to it. */
const placeholder = '@enter-this-again';

const lineStart = /^(\s*(?:- +)*)(?:["']?([\w./-]+)["']?:(?: +|$))?/;
const noValue = /^([|>][+-]?|\{ *(secret|certificate|signingKey): *[\w.-]+ *\})?\s*$/;

/**
 * An edited spec without its secrets. Lines of the original aren't copied. Any other value is replaced if it looks like
 * a secret, or if a key above it has the name of one.
 */
export function storedLines(original: string, text: string): { lines: StoredLine[]; isPartial: boolean } {
  const known = new Map(original.split('\n').map((line, index) => [line, index]));
  /** Lines that are indented further than this belong to a secret. */
  let secretDepth = Number.POSITIVE_INFINITY;
  let isInKey = false;
  const typed = text.split('\n');
  const lines = typed.map((line, index) => {
    const [start = '', indent = '', key = ''] = lineStart.exec(line) ?? [];
    if (key !== '' && indent.length <= secretDepth)
      secretDepth = isSecretName(key) ? indent.length : Number.POSITIVE_INFINITY;
    if (line.includes('PRIVATE KEY')) isInKey = !line.includes('-END');
    const same = known.get(line);
    if (same !== undefined) return same;
    const value = line.slice(start.length);
    if (looksSecret(key)) return indent + placeholder;
    const flag = /--[\w-]+\W*$/.exec(typed[index - 1]?.slice(-100) ?? '')?.[0] ?? '';
    const isSecret = isInKey || Number.isFinite(secretDepth) || isSecretName(flag) || looksSecret(line);
    return isSecret && !noValue.test(value) ? start + placeholder : line;
  });
  return { lines, isPartial: lines.some((line, index) => typeof line === 'string' && line !== typed[index]) };
}

/** The text of `storedLines`. */
export function restoredText(original: string, lines: readonly StoredLine[]): string {
  const known = original.split('\n');
  return lines.map((line) => (typeof line === 'number' ? known[line] : line)).join('\n');
}
