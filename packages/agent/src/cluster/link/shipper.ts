import type { ClientDuplexStream } from '@grpc/grpc-js';
import { Backoff, type BatchAck__Output, fromServiceError, type Logger, ShoalError } from '@shoal/common';
import { retryFields } from '../../host/retry-fields.js';
import type { SpoolRecord } from '../../observe/spool/entry.js';
import type { Spool } from '../../observe/spool/spool.js';

/** What to send, and how to open a stream for it. */
export interface ShipperOptions<T, B> {
  readonly spool: Spool<T>;
  /** Opens a stream on the current connection; undefined if there is none. */
  open(): ClientDuplexStream<B, BatchAck__Output> | undefined;
  /** `firstNew`: records from this sequence number on were never sent before. */
  batch(spoolId: string, records: readonly SpoolRecord<T>[], firstNew: number): B;
  readonly logger: Logger;
  /** Name in logs: `logs`, `stats`. */
  readonly what: string;
  /** Most records sent without an acknowledgment. Default 4000. */
  readonly window?: number;
  /** A stream without any acknowledgment for this time is reopened, milliseconds. Default 30000. */
  readonly ackTimeoutMs?: number;
  readonly backoff?: Backoff;
}

/**
 * Sends a spool's records in order, from the first unacknowledged one. A broken stream is reopened and
 * unacknowledged records are sent again; the controller drops those that it already has.
 */
export class Shipper<T, B> {
  readonly #options: ShipperOptions<T, B>;
  readonly #backoff: Backoff;
  readonly #stopListening: () => void;
  #stream: ClientDuplexStream<B, BatchAck__Output> | undefined;
  #sent = 0;
  /** The highest sequence number that any stream may have carried, also before a restart. */
  #everSent: number;
  #pumping = false;
  #retry: NodeJS.Timeout | undefined;
  #ackTimer: NodeJS.Timeout | undefined;
  #active = false;
  #stopped = false;

  constructor(options: ShipperOptions<T, B>) {
    this.#options = options;
    this.#everSent = options.spool.durable;
    this.#backoff = options.backoff ?? new Backoff({ first: 500, longest: 15_000 });
    this.#stopListening = options.spool.onDurable(() => this.#pump());
  }

  /** The connection is open: starts to send. */
  resume(): void {
    this.#active = true;
    this.#open();
  }

  /** The connection is closed: waits for `resume`. */
  pause(): void {
    this.#active = false;
    this.#drop();
  }

  stop(): void {
    this.#stopped = true;
    this.pause();
    this.#stopListening();
  }

  #open(): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    if (!this.#active || this.#stopped || this.#stream !== undefined) return;
    if (this.#options.spool.durable <= this.#options.spool.acked) return; // opened when there is something
    const stream = this.#options.open();
    if (stream === undefined) return;
    this.#stream = stream;
    this.#sent = this.#options.spool.acked;
    stream.on('data', (ack: BatchAck__Output) => this.#acknowledged(stream, ack));
    stream.on('drain', () => this.#pump());
    stream.on('error', (thrown) => this.#broken(stream, fromServiceError(thrown)));
    stream.on('end', () =>
      this.#broken(stream, new ShoalError('controller-closed-stream', 'the controller closed the stream')),
    );
    this.#pump();
  }

  #drop(): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    clearTimeout(this.#ackTimer);
    this.#ackTimer = undefined;
    const stream = this.#stream;
    this.#stream = undefined;
    stream?.cancel();
  }

  #broken(stream: ClientDuplexStream<B, BatchAck__Output>, error: ShoalError): void {
    if (stream !== this.#stream) return;
    this.#drop();
    if (!this.#active || this.#stopped) return;
    const waitMs = this.#backoff.next();
    this.#options.logger.warn(
      retryFields(error, waitMs),
      `sending ${this.#options.what} was interrupted; retrying`,
    );
    this.#retry = setTimeout(() => this.#open(), waitMs);
    this.#retry.unref();
  }

  #acknowledged(stream: ClientDuplexStream<B, BatchAck__Output>, ack: BatchAck__Output): void {
    const { spool } = this.#options;
    if (stream !== this.#stream || spool.lastOf(ack.spoolId) === 0) return;
    this.#backoff.reset();
    // After a restore from an older copy, the controller has more of an id than the spool.
    spool.acknowledge(Math.min(ack.sequence, spool.lastOf(ack.spoolId)));
    clearTimeout(this.#ackTimer);
    this.#ackTimer = undefined;
    this.#pump();
  }

  #pump(): void {
    if (this.#stream === undefined) {
      if (this.#retry === undefined) this.#open();
      return;
    }
    if (this.#pumping) return;
    this.#pumping = true;
    void this.#send(this.#stream)
      .catch((error: unknown) => {
        this.#options.logger.error({ err: error }, `reading the spool of ${this.#options.what} failed`);
        if (this.#stream !== undefined) this.#broken(this.#stream, ShoalError.from(error));
      })
      .finally(() => {
        this.#pumping = false;
      });
  }

  async #send(stream: ClientDuplexStream<B, BatchAck__Output>): Promise<void> {
    const { spool, window = 4000 } = this.#options;
    while (stream === this.#stream && this.#sent - spool.acked < window) {
      const records = await spool.read(this.#sent);
      const last = records.at(-1);
      if (last === undefined) break;
      if (stream !== this.#stream) return;
      this.#sent = last.sequence;
      const hasRoom = stream.write(
        this.#options.batch(spool.idOf(last.sequence), records, this.#everSent + 1),
      );
      this.#everSent = Math.max(this.#everSent, this.#sent);
      if (!hasRoom) break;
    }
    if (stream === this.#stream && this.#sent > spool.acked) this.#expectAck(stream);
  }

  #expectAck(stream: ClientDuplexStream<B, BatchAck__Output>): void {
    this.#ackTimer ??= setTimeout(() => {
      this.#broken(stream, new ShoalError('controller-silent', 'the controller did not confirm any records'));
    }, this.#options.ackTimeoutMs ?? 30_000);
    this.#ackTimer.unref();
  }
}
