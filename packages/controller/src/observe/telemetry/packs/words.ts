/** Words consist of ASCII letters and digits. The index ignores their case. */
const isWordByte = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(/[a-z0-9]/i.test(String.fromCharCode(byte))),
);

// FNV-1a, 32 bits. Stored packs depend on it.
const basis = 0x811c9dc5 | 0;
const prime = 0x01000193;
const lowerCase = 0x20;
const backslash = 0x5c;
const bracket = 0x5b;
const semicolon = 0x3b;

/** Writes the hash of each word into `hashes`, which must be as long as the text. Returns their number. */
export function hashWords(text: Uint8Array, hashes: Int32Array): number {
  const { length } = text;
  const table = isWordByte;
  let count = 0;
  let before = 0;
  for (let index = 0; index < length; index += 1) {
    let byte = text[index] as number;
    if (table[byte] === 1) {
      const start = index;
      let hash = basis;
      do {
        hash = Math.imul(hash ^ (byte | lowerCase), prime);
        index += 1;
        byte = index < length ? (text[index] as number) : 0;
      } while (table[byte] === 1);
      hashes[count++] = hash;
      const inner =
        before === backslash || before === bracket || before === semicolon ? innerStart(text, start) : 0;
      if (inner > 0 && inner < index) hashes[count++] = hashOf(text, inner, index);
    }
    before = byte;
  }
  return count;
}

/** Where a word begins after an escape or a color, as in `wordPattern`; 0: nowhere. */
function innerStart(text: Uint8Array, start: number): number {
  if (text[start - 1] === backslash) {
    const letter = String.fromCharCode((text[start] ?? 0) | lowerCase);
    return letter === 'u' ? start + 5 : 'nrt'.includes(letter) ? start + 1 : 0;
  }
  let end = start;
  while (end < start + 3 && (text[end] ?? 0) >= 0x30 && (text[end] ?? 0) <= 0x39) end += 1;
  return ((text[end] ?? 0) | lowerCase) === 0x6d ? end + 1 : 0;
}

function hashOf(text: Uint8Array, start: number, end: number): number {
  let hash = basis;
  for (let index = start; index < end; index += 1)
    hash = Math.imul(hash ^ ((text[index] ?? 0) | lowerCase), prime);
  return hash;
}

/** The hashes of the words that a user searches for. */
export function hashesOf(text: string): number[] {
  return (text.match(/[A-Za-z0-9]+/g) ?? []).map((word) => hashOf(Buffer.from(word), 0, word.length));
}
