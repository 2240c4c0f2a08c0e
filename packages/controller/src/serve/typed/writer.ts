/**
 * Writes protobuf's wire format into one buffer. protobufjs's writer keeps an object for each value until the end,
 * which makes long answers slower than JSON.
 */
export class Writer {
  #bytes = Buffer.allocUnsafe(1024);
  #length = 0;
  /** Where the contents of the open messages begin. */
  readonly #starts: number[] = [];

  /** A varint. Negative numbers take ten bytes. */
  integer(value: number): this {
    this.#reserve(10);
    if (value >= 0 && value < 2 ** 31) return this.#small(value | 0);
    let rest = BigInt.asUintN(64, BigInt(Math.trunc(value) || 0));
    for (; rest >= 2n ** 31n; rest >>= 7n) this.#bytes[this.#length++] = Number(rest & 127n) | 128;
    return this.#small(Number(rest));
  }

  double(value: number): this {
    this.#reserve(8);
    this.#length = this.#bytes.writeDoubleLE(value, this.#length);
    return this;
  }

  /** With its length. Half of a character becomes U+FFFD, or clients would refuse the whole message. */
  text(value: string, encoding: 'utf8' | 'base64' = 'utf8'): this {
    this.open().#reserve(3 * value.length);
    this.#length += this.#bytes.write(value, this.#length, encoding);
    return this.close();
  }

  /** Begins something that is preceded by its length. */
  open(): this {
    this.#reserve(1);
    this.#length += 1;
    this.#starts.push(this.#length);
    return this;
  }

  /** Ends it. A length above 127 needs more than the one byte that was left for it. */
  close(): this {
    const start = this.#starts.pop() ?? 1;
    const size = this.#length - start;
    const more = size < 128 ? 0 : Math.floor((31 - Math.clz32(size)) / 7);
    this.#reserve(more);
    if (more > 0) this.#bytes.copyWithin(start + more, start, this.#length);
    this.#length = start - 1;
    this.#small(size).#length += size;
    return this;
  }

  finish(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  #small(value: number): this {
    let rest = value;
    for (; rest > 127; rest >>>= 7) this.#bytes[this.#length++] = (rest & 127) | 128;
    this.#bytes[this.#length++] = rest;
    return this;
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#bytes.length, this.#length + count));
    this.#bytes.copy(larger, 0, 0, this.#length);
    this.#bytes = larger;
  }
}
