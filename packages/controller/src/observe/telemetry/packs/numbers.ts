/** Encodes safe integers in seven bits a byte, lowest first. The first byte has six, and the sign. */
export function encodeNumbers(numbers: Float64Array): Buffer {
  const bytes = Buffer.allocUnsafe(numbers.length * 8);
  let length = 0;
  for (let index = 0; index < numbers.length; index += 1) {
    const number = numbers[index] as number;
    const size = Math.abs(number);
    // Unlike `%`, `&` is fast. It keeps the lowest bits of any safe integer.
    let byte = (size & 63) * 2 + (number < 0 ? 1 : 0);
    for (let rest = Math.floor(size / 64); rest > 0; rest = Math.floor(rest / 128)) {
      bytes[length++] = byte | 128;
      byte = rest & 127;
    }
    bytes[length++] = byte;
  }
  return bytes.subarray(0, length);
}

/** Reads `count` numbers that `encodeNumbers` wrote. */
export function decodeNumbers(bytes: Uint8Array, count: number): Float64Array {
  const numbers = new Float64Array(count);
  for (let index = 0, position = 0; index < count; index += 1) {
    const first = bytes[position++] ?? 0;
    let size = (first & 127) >> 1;
    for (let byte = first, factor = 64; byte >= 128; factor *= 128) {
      byte = bytes[position++] ?? 0;
      size += (byte & 127) * factor;
    }
    numbers[index] = (first & 1) === 1 ? -size : size;
  }
  return numbers;
}
