import type { ServerDuplexStream } from '@grpc/grpc-js';
import { type BatchAck, type Logger, ShoalError, toServiceError, whenWritable } from '@shoal/common';
import { onAbort } from './on-abort.js';

/** A batch of a bulk stream: logs or stats. */
interface Batch {
  readonly spoolId: string;
  readonly records: readonly unknown[];
  readonly blocks?: readonly unknown[];
}

/**
 * Serves a bulk stream: stores each batch, then acknowledges it. The stream isn't read while a batch is being
 * stored, so that a slow disk slows the sender down instead of filling memory. If storing fails, the stream
 * ends, and the sender keeps what wasn't acknowledged. `stopping` also ends it.
 */
export async function serveBulk<M, B extends Batch>(
  call: ServerDuplexStream<M, BatchAck>,
  batchOf: (message: M) => B,
  append: (batch: B) => Promise<number>,
  logger: Logger,
  stopping: AbortSignal,
): Promise<void> {
  const gone = new AbortController();
  const leave = (): void => gone.abort();
  call.once('cancelled', leave);
  call.once('close', leave);
  const stop = (): void => {
    gone.abort();
    call.emit('error', toServiceError(new ShoalError('controller-stopping', 'The controller is stopping')));
  };
  const unsubscribe = onAbort(stopping, stop);
  try {
    // By default the iterator destroys the stream at its end, and no status would be sent.
    for await (const message of call.iterator({ destroyOnReturn: false })) {
      const batch = batchOf(message as M);
      const { spoolId, records, blocks = [] } = batch;
      if (records.length + blocks.length === 0) continue;
      const sequence = await append(batch);
      if (gone.signal.aborted) return;
      if (!call.write({ spoolId, sequence })) await whenWritable(call, gone.signal);
    }
    call.end();
  } catch (error) {
    if (gone.signal.aborted) return;
    logger.warn({ err: error }, 'records not stored; stream closed');
    call.emit('error', toServiceError(error));
  } finally {
    unsubscribe();
  }
}
