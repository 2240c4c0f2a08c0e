/** Characters that are hashed at each probe. */
const gramLength = 4;
/** The offsets of a gram are the bits of one byte. */
const longestStride = 8;
/** Shorter strings would need a probe at nearly every character, so they are searched one by one. */
const shortestIndexed = 6;

/**
 * Finds out which of many strings a text contains, in a time that hardly depends on their number. The text is only
 * probed at every few characters, so that each occurrence contains one whole probe (q-gram sampling).
 */
export function indexSubstrings(strings: readonly string[]): (text: string) => ReadonlySet<string> {
  const short = strings.filter(({ length }) => length < shortestIndexed);
  const indexed = strings.filter(({ length }) => length >= shortestIndexed);
  const stride = indexed.reduce((most, { length }) => Math.min(most, length - gramLength + 1), longestStride);
  const startLength = stride + gramLength - 1;
  const byStart = new Map<string, string[]>();
  /** By the hash of a gram: the offsets at which a string has it. */
  const offsets = new Uint8Array(2 ** 16);
  for (const string of indexed) {
    const start = string.slice(0, startLength);
    if (byStart.has(start)) byStart.get(start)?.push(string);
    else byStart.set(start, [string]);
    const bytes = lowBytes(start);
    for (let offset = 0; offset < stride; offset += 1) {
      const hash = hashAt(bytes, offset);
      offsets[hash] = (offsets[hash] as number) | (1 << offset);
    }
  }
  return (text) => {
    const found = new Set(short.filter((string) => text.includes(string)));
    const bytes = lowBytes(text);
    for (let probe = 0, last = text.length - gramLength; probe <= last; probe += stride) {
      let bits = offsets[hashAt(bytes, probe)] as number;
      for (let at = probe; bits > 0 && at >= 0; bits >>= 1, at -= 1) {
        if ((bits & 1) === 0) continue;
        for (const string of byStart.get(text.slice(at, at + startLength)) ?? [])
          if (text.startsWith(string, at)) found.add(string);
      }
    }
    return found;
  };
}

/** The low byte of each character. One read of four bytes costs less than one `charCodeAt`. */
function lowBytes(text: string): DataView {
  const { buffer, byteOffset, length } = Buffer.from(text, 'latin1');
  return new DataView(buffer, byteOffset, length);
}

function hashAt(bytes: DataView, at: number): number {
  return Math.imul(bytes.getInt32(at, true), 0x9e3779b1) >>> 16;
}
