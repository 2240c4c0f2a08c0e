/** A long text in parts that end with a line. V8 gets new memory for each string over 128 KB, which is slow. */
export type TextParts = readonly string[];

const partBytes = 48 * 1024;

/** Decodes UTF-8. */
export function textParts(text: Buffer): TextParts {
  const parts: string[] = [];
  for (let start = 0; start < text.length; ) {
    const end = text.indexOf(0x0a, start + partBytes) + 1 || text.length;
    parts.push(text.toString('utf8', start, end));
    start = end;
  }
  return parts;
}

/** Each call of the result returns the next `length` characters, and skips the line end after them. */
export function lineReader(parts: TextParts): (length: number) => string {
  let [index, start] = [0, 0];
  return (length) => {
    let line = '';
    for (let part = parts[index]; part !== undefined; part = parts[++index]) {
      const end = start + length - line.length;
      line += part.slice(start, end);
      start = end < part.length ? end + 1 : 0;
      if (end < part.length) break;
    }
    return line;
  };
}
