import type { Readable, Writable } from 'node:stream';

/** The ends of a stream between a caller and a command, as the command gets them. */
export interface StreamEnds {
  readonly input: Readable;
  readonly output: Writable;
  /** The caller has cancelled, or is gone. Its input isn't closed then, or it would look complete. */
  readonly signal: AbortSignal;
}
