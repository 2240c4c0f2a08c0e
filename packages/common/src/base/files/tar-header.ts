/** Headers and contents of a tar archive fill whole blocks of this size. */
export const tarBlockBytes = 512;

/** The header of an entry in a tar archive (ustar or GNU). Names are unchecked. */
export interface TarHeader {
  readonly name: string;
  /** The type flag: `0` file, `1` hard link, `2` symbolic link, `5` directory, `x` pax records, `L` long name. */
  readonly type: string;
  /** Infinite if it is invalid, which fits no archive. */
  readonly size: number;
  /** The target of a link. */
  readonly link: string;
}

const decoder = new TextDecoder('utf-8');

/** Parses a block. `end`: it marks the archive's end. Undefined: it isn't a header. */
export function parseTarHeader(block: Uint8Array): TarHeader | 'end' | undefined {
  if (block.every((byte) => byte === 0)) return 'end';
  if (checksumOf(block) !== numberAt(block, 148, 8)) return undefined;
  const prefix = textAt(block, 257, 5) === 'ustar' ? textAt(block, 345, 155) : '';
  return {
    name: (prefix === '' ? '' : `${prefix}/`) + textAt(block, 0, 100),
    type: /^7?$/.test(textAt(block, 156, 1)) ? '0' : textAt(block, 156, 1),
    size: numberAt(block, 124, 12),
    link: textAt(block, 157, 100),
  };
}

/** Whether an entry only describes others: pax records, and long names in GNU format. */
export function isTarExtension({ type }: TarHeader): boolean {
  return 'xgLK'.includes(type);
}

/** What such an entry states about the next one. */
export function parseTarExtension({ type }: TarHeader, data: Uint8Array): Partial<TarHeader> {
  if (type === 'L') return { name: textAt(data, 0, data.length) };
  if (type === 'K') return { link: textAt(data, 0, data.length) };
  const records = type === 'x' ? decoder.decode(data) : '';
  const [name, link, size] = ['path=([^\\n]*)', 'linkpath=([^\\n]*)', 'size=(\\d+)'].map(
    (record) => new RegExp(`(?:^|\\n)\\d+ ${record}\\n`).exec(records)?.[1],
  );
  return { ...(name && { name }), ...(link && { link }), ...(size && { size: Number(size) }) };
}

/** The space that content of this size takes in an archive. */
export function tarPadded(size: number): number {
  return Math.ceil(size / tarBlockBytes) * tarBlockBytes;
}

/** The header of a file with a short name, without owner and time. */
export function tarFileHeader(name: string, size: number): Buffer {
  const block = Buffer.alloc(tarBlockBytes);
  block.write(name, 0, 100);
  block.write('0000444', 100);
  if (size < 8 ** 11) block.write(size.toString(8).padStart(11, '0'), 124);
  else block.fill(0x80, 124, 125).writeBigUInt64BE(BigInt(size), 128);
  block.write('0', 156);
  block.write('ustar  ', 257);
  block.write(checksumOf(block).toString(8).padStart(6, '0'), 148);
  return block;
}

/** The sum of all bytes, in which the checksum itself counts as spaces. */
function checksumOf(block: Uint8Array): number {
  return block.reduce((sum, byte, index) => sum + (index >= 148 && index < 156 ? 32 : byte), 0);
}

/** Octal, or binary for sizes from 8 GiB. */
function numberAt(block: Uint8Array, start: number, length: number): number {
  if (block[start] === 0x80)
    return block.subarray(start + 1, start + length).reduce((sum, byte) => sum * 256 + byte, 0);
  const digits = textAt(block, start, length).trim();
  return /^[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number.POSITIVE_INFINITY;
}

function textAt(bytes: Uint8Array, start: number, length: number): string {
  const field = bytes.subarray(start, start + length);
  const end = field.indexOf(0);
  return decoder.decode(end < 0 ? field : field.subarray(0, end));
}
