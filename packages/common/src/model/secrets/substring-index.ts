/** Characters that a probe spans. */
const gramLength = 5;
/** Texts are probed at every so many characters. */
const stride = 8;
/** From this length on, each occurrence of a string contains a whole probe. */
const shortestIndexed = gramLength + stride - 1;

/**
 * Finds out which of many strings a text may contain, in a time that hardly depends on their number (q-gram sampling).
 * Short strings aren't indexed, so they are always candidates.
 */
export function indexSubstrings(strings: readonly string[]): (text: string) => readonly string[] {
  const short = strings.filter(({ length }) => length < shortestIndexed);
  const byStart = new Map<string, string[]>();
  /** By the hash of a gram, as bits: the offsets at which a string has it. */
  const offsets = new Uint8Array(2 ** 16);
  for (const string of strings) {
    if (string.length < shortestIndexed) continue;
    const start = string.slice(0, shortestIndexed);
    if (byStart.has(start)) byStart.get(start)?.push(string);
    else byStart.set(start, [string]);
    for (let offset = 0; offset < stride; offset += 1) {
      const hash = hashAt(string, offset);
      offsets[hash] = (offsets[hash] as number) | (1 << offset);
    }
  }
  return (text) => {
    const found = new Set<string>();
    for (let probe = 0; probe + gramLength <= text.length; probe += stride) {
      for (
        let bits = offsets[hashAt(text, probe)] as number, at = probe;
        bits > 0 && at >= 0;
        bits >>= 1, at -= 1
      ) {
        if ((bits & 1) === 0) continue;
        for (const string of byStart.get(text.slice(at, at + shortestIndexed)) ?? [])
          if (text.startsWith(string, at)) found.add(string);
      }
    }
    return found.size === 0 ? short : [...short, ...found];
  };
}

/** Three of the gram's characters are enough to rule out nearly all places. */
function hashAt(text: string, at: number): number {
  const characters = text.charCodeAt(at) | (text.charCodeAt(at + 2) << 8) | (text.charCodeAt(at + 4) << 16);
  return Math.imul(characters, 0x9e3779b1) >>> 16;
}
