/**
 * Escapes that encoders choose differently. Go's JSON escapes `<`, PHP's `/`, and Python's all that isn't ASCII. So a
 * text is unescaped to search it, instead of escaping the secrets in every possible way.
 */

/** One family of escapes. */
export interface Escapes {
  /** The character that each begins with. */
  readonly mark: string;
  /** Matches one, never across a line end: so many lines can be searched at once. It has the flag `g`. */
  readonly pattern: RegExp;
  /** Matches one that the end of a text may have cut off. */
  readonly cutOff: RegExp;
  decode(sequence: string): string;
}

const controls: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const characterOf = (code: number): string => String.fromCodePoint(code <= 0x10ffff ? code : 0xfffd);

/** Of JSON, and of quoted strings in C, Go, Python, Ruby and nginx. An escaped byte becomes that Latin-1 character. */
const backslashes: Escapes = {
  mark: '\\',
  pattern: /\\(?:u[\da-fA-F]{4}|U[\da-fA-F]{8}|[ux]\{[\da-fA-F]{1,6}\}|x[\da-fA-F]{2}|[0-3][0-7]{2}|[^\n])/g,
  cutOff: /\\(?:[uUx]\{?[\da-fA-F]{0,7}|[0-7]{0,2})$/,
  decode(sequence) {
    const letter = sequence.charAt(1);
    if (sequence.length === 2) return controls[letter] ?? letter;
    const isOctal = letter <= '3';
    return characterOf(Number.parseInt(sequence.replace(/^\\[uUx]?\{?/, ''), isOctal ? 8 : 16));
  },
};

/** Of HTML and XML. */
const characterReferences: Escapes = {
  mark: '&',
  pattern: /&(?:#\d{1,7}|#[xX][\da-fA-F]{1,6}|amp|lt|gt|quot|apos);/g,
  cutOff: /&#?\w{0,7}$/,
  decode: (sequence) => entities[sequence.slice(1, -1)] ?? characterOf(Number(`0${sequence.slice(2, -1)}`)),
};

/** All families. */
export const allEscapes: readonly Escapes[] = [backslashes, characterReferences];

/** The text without one level of these escapes. */
export function unescaped(text: string, { mark, pattern, decode }: Escapes): string {
  return text.includes(mark) ? text.replace(pattern, decode) : text;
}

/** Whether a slash follows each backslash. */
export function escapesOnlySlashes(text: string): boolean {
  let at = text.indexOf('\\');
  while (at >= 0 && text[at + 1] === '/') at = text.indexOf('\\', at + 2);
  return at < 0;
}

/** For each index in the result of `unescaped`, and for its end: the index in `text`. */
export function sourceIndexes(text: string, { pattern, decode }: Escapes): number[] {
  const indexes: number[] = [];
  let at = 0;
  for (const { 0: sequence, index } of text.matchAll(pattern)) {
    while (at < index) indexes.push(at++);
    for (let units = decode(sequence).length; units > 0; units -= 1) indexes.push(index);
    at += sequence.length;
  }
  while (at <= text.length) indexes.push(at++);
  return indexes;
}
