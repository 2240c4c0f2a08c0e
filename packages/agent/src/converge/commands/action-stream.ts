import { EventEmitter, once } from 'node:events';
import { PassThrough, Writable } from 'node:stream';
import type { ActionResult, StreamPart__Output } from '@shoal/common';
import type { StreamEnds } from '../model/stream-ends.js';

const partBytes = 512 * 1024;
/** How long a part waits for progress, ms. */
const pollMs = 10_000;
/** Enough for a restart of the controller, ms. */
const defaultIdleMs = 60_000;

/** A running command's standard input and output, which a caller exchanges in parts. It holds about 2 MiB at most. */
export class ActionStream {
  /** Resolves when the caller has been silent for too long, also after the action's end. */
  readonly expired: Promise<void>;
  readonly #input = new PassThrough({ highWaterMark: partBytes });
  readonly #cancel = new AbortController();
  readonly #changes = new EventEmitter();
  readonly #idle: NodeJS.Timeout;
  #inputOffset = 0;
  /** Output from `#outputOffset` on. It stays until the caller asks for what follows it. */
  #unconfirmed: Buffer = Buffer.alloc(0);
  #outputOffset = 0;
  #resumeOutput: (() => void) | undefined;
  #result: ActionResult | undefined;

  /** `run` must not reject. */
  constructor(run: (ends: StreamEnds) => Promise<ActionResult>, idleMs: number = defaultIdleMs) {
    this.expired = once(this.#changes, 'idle').then(() => this.#abort());
    this.#idle = setTimeout(() => this.#changes.emit('idle'), idleMs).unref();
    this.#input.on('drain', () => this.#changes.emit('change'));
    const output = new Writable({ write: (chunk: Buffer, _, done) => this.#receive(chunk, done) });
    void run({ input: this.#input, output, signal: this.#cancel.signal }).then(async (result) => {
      await new Promise((resolve) => output.end(resolve));
      this.#result = result;
      this.#changes.emit('change');
    });
  }

  /** Resolves as soon as input was taken. For a caller that asks for output: also if some is there, or at the end. */
  async exchange(part: StreamPart__Output): Promise<ActionResult> {
    const { outputOffset = part.cancel ? 0 : undefined } = part;
    this.#idle.refresh();
    if (part.cancel) this.#abort();
    this.#confirm(outputOffset ?? 0);
    const hasNews = () => outputOffset !== undefined && (this.#unconfirmed.length > 0 || !!this.#result);
    const signal = AbortSignal.timeout(pollMs);
    while (!this.#take(part) && !hasNews() && !signal.aborted)
      await once(this.#changes, 'change', { signal }).catch(() => {});
    if (outputOffset !== undefined && this.#result && this.#unconfirmed.length === 0) return this.#result;
    const output = this.#unconfirmed.subarray(0, outputOffset === this.#outputOffset ? partBytes : 0);
    return { progress: { inputOffset: this.#inputOffset, output } };
  }

  /** Returns whether the caller can go on with its input. */
  #take({ input, inputOffset, inputEnds, outputOffset }: StreamPart__Output): boolean {
    const hasData = input.length > 0;
    if (inputOffset !== this.#inputOffset) return hasData || inputEnds;
    if (hasData && (this.#input.writableEnded || this.#input.writableNeedDrain)) return false;
    this.#inputOffset += input.length;
    if (hasData) this.#input.write(input);
    if (inputEnds && !this.#cancel.signal.aborted) this.#input.end();
    return hasData || (inputEnds && outputOffset === undefined);
  }

  #receive(chunk: Buffer, done: () => void): void {
    if (!this.#cancel.signal.aborted) this.#unconfirmed = Buffer.concat([this.#unconfirmed, chunk]);
    if (this.#unconfirmed.length < 2 * partBytes) done();
    else this.#resumeOutput = done;
    this.#changes.emit('change');
  }

  #confirm(offset: number): void {
    const bytes = offset - this.#outputOffset;
    if (bytes <= 0 || bytes > this.#unconfirmed.length) return;
    this.#outputOffset = offset;
    this.#unconfirmed = this.#unconfirmed.subarray(bytes);
    const resume = this.#resumeOutput;
    this.#resumeOutput = undefined;
    resume?.();
  }

  #abort(): void {
    this.#cancel.abort();
    this.#confirm(this.#outputOffset + this.#unconfirmed.length);
  }
}
