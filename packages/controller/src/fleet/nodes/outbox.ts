import type { ControllerMessage, RequestName } from '@shoal/common';
import type { LeadershipGuard } from '../../base/roster/leadership.js';

/** The destination of an outbox: the writable side of a grpc-js stream. */
export interface MessageSink {
  /** False: wait for `drain` before the next. */
  write(message: ControllerMessage): boolean;
  once(event: 'drain', listener: () => void): unknown;
  /** Messages wait while it isn't held. */
  readonly permit?: LeadershipGuard;
}

/** Parts of which only the latest is sent. */
type State = Omit<ControllerMessage, 'sequence' | keyof Request>;
/** Parts that must all arrive, one per message. */
export type Request = Pick<ControllerMessage, RequestName | 'hostNames' | 'nodeList'>;

/**
 * Messages to one agent. While the stream is blocked, pending parts are merged into one message with the
 * latest of each, so a slow agent only gets the current state. Sequence numbers are assigned on sending.
 */
export class Outbox {
  readonly #sink: MessageSink;
  #state: State | undefined;
  readonly #requests: Request[] = [];
  #sequence = 0;
  #scheduled = false;
  #blocked = false;
  #closed = false;
  readonly #unsubscribe: (() => void) | undefined;

  constructor(sink: MessageSink) {
    this.#sink = sink;
    this.#unsubscribe = sink.permit?.onChange(() => this.#schedule());
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Merges these parts into the next message. */
  put(parts: State): void {
    this.#state = Object.assign(this.#state ?? {}, parts);
    this.#schedule();
  }

  /** Queues a request. */
  request(request: Request): void {
    this.#requests.push(request);
    this.#schedule();
  }

  /** Sends pending messages until the stream is blocked. */
  flush(): void {
    this.#scheduled = false;
    while (!this.#blocked && !this.#closed && (this.#state !== undefined || this.#requests.length > 0)) {
      if (this.#sink.permit?.isHeld() === false) return;
      this.#sequence += 1;
      const message = { sequence: this.#sequence, ...this.#state, ...this.#requests.shift() };
      this.#state = undefined;
      if (!this.#sink.write(message)) this.#wait();
    }
  }

  /** Stops sending. */
  close(): void {
    this.#closed = true;
    this.#unsubscribe?.();
  }

  #wait(): void {
    this.#blocked = true;
    this.#sink.once('drain', () => {
      this.#blocked = false;
      this.flush();
    });
  }

  #schedule(): void {
    if (this.#scheduled || this.#blocked || this.#closed) return;
    this.#scheduled = true;
    queueMicrotask(() => this.flush());
  }
}
