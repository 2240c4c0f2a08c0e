/** What a handler gets besides its input. */
export interface PeerContext {
  /** The name of the calling controller. */
  readonly from: string;
  /** Aborts when the caller cancels or disconnects. */
  readonly signal: AbortSignal;
}

export interface PeerCallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Counted once the connection is open. Default: 10 s for calls, no limit for streams. */
  readonly timeoutMs?: number;
}

/**
 * Named calls and streams between controllers. Inputs and outputs are JSON of at most 16 MiB each. Callers get the
 * ShoalError of the handler, or `controller-unreachable` within seconds if the controller is dead or frozen.
 */
export interface Peers {
  /** Returns the function that removes the handler. */
  handle<I, O>(name: string, handler: (input: I, context: PeerContext) => Promise<O>): () => void;
  /** Like `handle`. Outputs are requested only as fast as the caller reads them. */
  handleStream<I, O>(name: string, handler: (input: I, context: PeerContext) => AsyncIterable<O>): () => void;
  call<O>(controller: string, name: string, input: unknown, options?: PeerCallOptions): Promise<O>;
  /** Ends without an error when the signal aborts. */
  stream<O>(controller: string, name: string, input: unknown, options?: PeerCallOptions): AsyncIterable<O>;
}
