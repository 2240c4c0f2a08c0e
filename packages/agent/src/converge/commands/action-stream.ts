import { EventEmitter, once } from 'node:events';
import { PassThrough, Writable } from 'node:stream';
import type { ActionResult, StreamPart__Output } from '@shoal/common';

const partBytes = 512 * 1024;
/** How long a part waits for progress, ms. */
const pollMs = 10_000;
/** Enough for a restart of the controller, ms. */
const defaultIdleMs = 60_000;

/** The ends of a stream that its command gets. */
export interface StreamEnds {
  readonly input: PassThrough;
  readonly output: Writable;
  /** The caller has cancelled, or is gone. Its input isn't closed then, or it would look complete. */
  readonly signal: AbortSignal;
}

/** A running action's standard input and output, which a caller exchanges in parts. It holds about 2 MiB at most. */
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

  /** Resolves as soon as input was taken, output is there, or the action has ended. */
  async exchange(part: StreamPart__Output): Promise<ActionResult> {
    this.#idle.refresh();
    if (part.cancel) this.#abort();
    this.#confirm(part.outputOffset);
    const signal = AbortSignal.timeout(pollMs);
    while (!this.#take(part) && this.#unconfirmed.length === 0 && !this.#result && !signal.aborted)
      await once(this.#changes, 'change', { signal }).catch(() => {});
    if (this.#result && this.#unconfirmed.length === 0) return this.#result;
    const isExpected = part.outputOffset === this.#outputOffset;
    const output = this.#unconfirmed.subarray(0, isExpected ? partBytes : 0);
    return { progress: { inputOffset: this.#inputOffset, output } };
  }

  /** Returns whether the caller should send another part of the input. */
  #take({ input, inputOffset, inputEnds }: StreamPart__Output): boolean {
    if (inputOffset !== this.#inputOffset) return true;
    if (this.#input.writableEnded || (input.length > 0 && this.#input.writableNeedDrain)) return false;
    this.#inputOffset += input.length;
    if (input.length > 0) this.#input.write(input);
    if (inputEnds) this.#input.end();
    return input.length > 0;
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
