import type { ClientDuplexStream } from '@grpc/grpc-js';
import type {
  AgentMessage,
  ControllerMessage__Output,
  Hello,
  LinkClient,
  NodeReport,
  Welcome__Output,
} from '@shoal/common';
import { fromServiceError, ShoalError } from '@shoal/common';
import type { Outbox } from './outbox.js';

/** How long to wait for the controller's welcome, milliseconds. */
const welcomeMs = 15_000;

/** Why a stream ended. */
export interface StreamEnd {
  readonly error: ShoalError;
  /** Wait requested by the controller, milliseconds; 0: none. */
  readonly retryAfterMs: number;
  readonly welcomed: boolean;
}

/** What a stream needs from its owner. */
export interface ControlStreamOptions {
  readonly client: LinkClient;
  readonly outbox: Outbox;
  readonly hello: Hello;
  /** How long to wait for the controller's welcome, milliseconds. Default 15000. */
  readonly welcomeMs?: number;
  report(): NodeReport;
  /** Checks the claim in the first message, and later ones. An error closes the stream. */
  checkClaim(claim: string | undefined): ShoalError | undefined;
  welcomed(welcome: Welcome__Output): void;
  /** A message in its order; the welcome was already handled. */
  received(message: ControllerMessage__Output): void;
}

/** A control stream from start to end. */
export class ControlStream {
  readonly #options: ControlStreamOptions;
  readonly #call: ClientDuplexStream<AgentMessage, ControllerMessage__Output>;
  readonly #ended: Promise<StreamEnd>;
  #end: (end: { error: ShoalError; retryAfterMs: number }) => void = () => undefined;
  #received = 0;
  #welcomed = false;
  #writable = true;
  #flushing = false;
  #over = false;
  #heartbeat: NodeJS.Timeout | undefined;

  /** Opens the stream and sends the hello. */
  constructor(options: ControlStreamOptions) {
    this.#options = options;
    const welcomeTimer = setTimeout(
      () => this.close(new ShoalError('controller-silent', 'the controller did not answer in time')),
      options.welcomeMs ?? welcomeMs,
    );
    this.#ended = new Promise((resolve) => {
      this.#end = (end) => {
        if (this.#over) return;
        this.#over = true;
        clearTimeout(welcomeTimer);
        clearInterval(this.#heartbeat);
        resolve({ ...end, welcomed: this.#welcomed });
      };
    });
    options.outbox.open(options.hello, options.report());
    this.#call = options.client.control();
    this.#call.on('data', (message: ControllerMessage__Output) => {
      if (message.welcome !== null) clearTimeout(welcomeTimer);
      this.#receive(message);
    });
    this.#call.on('drain', () => {
      this.#writable = true;
      this.#write();
    });
    this.#call.on('error', (thrown) => this.#failed(thrown));
    this.#call.on('end', () =>
      this.close(new ShoalError('controller-closed-stream', 'the controller closed the connection')),
    );
    this.#write();
  }

  /** Resolves with the reason when the stream has ended. */
  get ended(): Promise<StreamEnd> {
    return this.#ended;
  }

  /** The outbox has something to send. Messages from the same turn of the event loop are sent together. */
  flush(): void {
    if (this.#flushing || this.#over) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#write();
    });
  }

  /** Closes the stream. */
  close(error: ShoalError): void {
    if (this.#over) return;
    this.#end({ error, retryAfterMs: 0 });
    this.#call.end();
    this.#call.cancel();
  }

  #write(): void {
    while (this.#writable && !this.#over) {
      const message = this.#options.outbox.take();
      if (message === undefined) return;
      this.#writable = this.#call.write(message);
    }
  }

  #receive(message: ControllerMessage__Output): void {
    if (this.#over) return;
    this.#received += 1;
    if (message.sequence !== this.#received) {
      // A message was lost. A new stream starts with everything that is in force.
      this.close(
        new ShoalError(
          'controller-message-lost',
          `message ${this.#received} from the controller is missing, received ${message.sequence}`,
        ),
      );
      return;
    }
    const isChecked = this.#received === 1 || message.claim !== undefined;
    const refusal = isChecked ? this.#options.checkClaim(message.claim) : undefined;
    if (refusal !== undefined) {
      this.close(refusal);
      return;
    }
    if (message.welcome !== null) this.#welcome(message.welcome);
    if (message.reportFullState) {
      this.#options.outbox.report(this.#options.report());
      this.flush();
    }
    if (!this.#over) this.#options.received(message);
  }

  #welcome(welcome: Welcome__Output): void {
    this.#welcomed = true;
    const everyMs = Math.max(welcome.reportIntervalS, 5) * 1000;
    this.#heartbeat = setInterval(() => {
      this.#options.outbox.report(this.#options.report());
      this.flush();
    }, everyMs);
    this.#heartbeat.unref();
    this.#options.outbox.welcomed();
    this.flush();
    this.#options.welcomed(welcome);
  }

  #failed(thrown: unknown): void {
    const metadata = (thrown as { metadata?: { get(key: string): unknown[] } }).metadata;
    const requested = Number(metadata?.get('retry-after-ms')[0] ?? 0);
    this.#end({
      error: fromServiceError(thrown),
      retryAfterMs: Number.isFinite(requested) ? Math.min(Math.max(requested, 0), 300_000) : 0,
    });
  }
}
