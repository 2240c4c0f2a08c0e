import type { FileHandle } from 'node:fs/promises';

/** A trimmed file keeps its first lines, up to so many bytes, because it is recognized by them. */
export const keptHeadBytes: number = 64 * 1024;
/** A hole is only ever cut out of a file in multiples of this size, so that readers can work out their new offset. */
export const collapseBytes: number = 4 * 2 ** 30;

const zeros = Buffer.alloc(8);
const holeAfterLine = Buffer.concat([Buffer.from('\n'), zeros]);

/** Where an offset is now, if a hole before it was cut out. Unchanged if the file got shorter in another way. */
export function offsetAfterCollapse(offset: number, size: number): number {
  if (offset <= size) return offset;
  const moved = offset - Math.ceil((offset - size) / collapseBytes) * collapseBytes;
  return moved > 0 && size - moved < 0.75 * collapseBytes ? moved : offset;
}

/** Whether the bytes begin within a hole. */
export function startsWithHole(bytes: Buffer): boolean {
  return zeros.equals(bytes.subarray(0, zeros.length));
}

/** The bytes from `offset`, without a hole that follows the file's first lines. */
export function beforeHole(bytes: Buffer, offset: number): Buffer {
  const lineEnd = offset < keptHeadBytes ? bytes.indexOf(holeAfterLine) : -1;
  return lineEnd < 0 ? bytes : bytes.subarray(0, lineEnd + 1);
}

/** The offset of the first line after the hole at `offset`. It can be gigabytes long, so the steps double and halve. */
export async function endOfHole(file: FileHandle, offset: number): Promise<number> {
  const byteAt = async (at: number): Promise<number | undefined> =>
    (await file.read(Buffer.alloc(1, 1), 0, 1, at)).buffer[0];
  let [inside, after] = [offset, offset + 1];
  while ((await byteAt(after)) === 0) [inside, after] = [after, 2 * after - offset];
  while (after - inside > 1) {
    const middle = Math.floor((inside + after) / 2);
    if ((await byteAt(middle)) === 0) inside = middle;
    else after = middle;
  }
  return (await byteAt(after)) === 0x0a ? after + 1 : after;
}
