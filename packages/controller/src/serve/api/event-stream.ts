import type { ServerResponse } from 'node:http';
import { ShoalError, whenWritable } from '@shoal/common';
import { publicError } from './error-reply.js';

/** A client that reads nothing for this long is disconnected, ms. */
const stalledMs = 60_000;

export interface EventStreamOptions {
  /**
   * Aborts the source of the stream: when the client disconnects, when someone else ends the stream (the
   * reason is sent to the client), and at its end.
   */
  readonly abort: AbortController;
  /** Time between comment lines that keep the stream alive. */
  readonly heartbeatMs: number;
  /** Checked at each heartbeat; false ends the stream. */
  readonly stillAllowed: () => Promise<boolean>;
  readonly headers: Readonly<Record<string, string>>;
}

/**
 * Writes outputs as server-sent events (HTML standard, 9.2) until they end or fail, or the client
 * disconnects.
 */
export async function sendEvents(
  response: ServerResponse,
  outputs: AsyncIterable<unknown>,
  options: EventStreamOptions,
): Promise<void> {
  const { abort } = options;
  response.on('error', () => abort.abort());
  response.writeHead(200, {
    ...options.headers,
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
  });
  response.write('retry: 2000\n\n');
  const heartbeat = setInterval(() => {
    response.write(':\n\n');
    options.stillAllowed().then(
      (allowed) => {
        if (!allowed) abort.abort(new ShoalError('session-ended', 'The session has ended'));
      },
      () => abort.abort(),
    );
  }, options.heartbeatMs);
  try {
    for await (const output of outputs) {
      if (abort.signal.aborted) break;
      if (!response.write(`data: ${JSON.stringify(output)}\n\n`)) await caughtUp(response, abort.signal);
    }
  } catch (thrown) {
    if (!abort.signal.aborted) writeError(response, thrown);
  } finally {
    clearInterval(heartbeat);
    if (ShoalError.is(abort.signal.reason)) writeError(response, abort.signal.reason);
    abort.abort();
    response.end();
  }
}

function writeError(response: ServerResponse, thrown: unknown): void {
  if (response.destroyed) return;
  response.write(`event: error\ndata: ${JSON.stringify({ error: publicError(thrown).toJSON() })}\n\n`);
}

/** Waits until the client has read what was written. One that reads nothing for a minute is disconnected. */
export async function caughtUp(response: ServerResponse, signal: AbortSignal): Promise<void> {
  const stalled = setTimeout(() => response.destroy(), stalledMs);
  await whenWritable(response, signal);
  clearTimeout(stalled);
}
