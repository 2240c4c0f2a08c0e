/** What became of the items of one request. Those that are neither dropped nor retried were accepted. */
export interface Outcome<T> {
  /** How many were rejected permanently. */
  readonly dropped?: number;
  /** Those to send again. */
  readonly retry?: readonly T[];
  /** How long the server asked to wait, ms. */
  readonly retryAfterMs?: number;
  /** The request was too large, and nothing was accepted. */
  readonly isTooLarge?: boolean;
  /** The server failed with a 5xx, which some also do for a request that is too large. */
  readonly isServerError?: boolean;
  /** Why items weren't accepted. Contains no secrets. */
  readonly reason?: string;
}

/** Sends items in one request. If it rejects, all are sent again. */
export type Destination<T> = (items: readonly T[], signal: AbortSignal) => Promise<Outcome<T>>;

/** Who exports. */
export interface Origin {
  readonly cluster: { readonly id: string; readonly name: string };
  readonly controller: string;
}

/** A server's answer. */
export interface Answer {
  readonly status: number;
  readonly retryAfter: string | undefined;
  readonly body: Buffer;
  /** Removes the request's secrets from a text. Servers can repeat them in errors. */
  readonly redact: (text: string) => string;
}
