import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from './client.js';
import { hasReason } from './errors.js';
import type { KeyValue } from './key-space.js';

/** Receives the state of some keys. */
export interface Observer {
  readonly signal: AbortSignal;
  /** Gets all keys: at the start, after changes, and after an error. Quick changes may arrive as one. */
  onChange(all: KeyValue[]): void;
}

/** A watch on a member that hangs is silent, so none is trusted for longer than this. */
const watchMs = 2000;
const retryMs = 250;

/**
 * Follows a few keys until the signal aborts or the client closes. A watch only triggers the next read, so
 * outages and compaction can't hide a change.
 */
export async function observe(client: EtcdClient, prefix: string, observer: Observer): Promise<void> {
  const { signal } = observer;
  const span = client.keys.under(prefix);
  let reported: string | undefined;
  while (!signal.aborted) {
    const start = performance.now();
    try {
      const { pairs, header } = await client.read(span, 0, { signal, timeoutMs: 5000 });
      const state = pairs.map(({ key, modRevision }) => `${key}@${modRevision}`).join();
      const hasChanged = state !== reported;
      reported = state;
      if (hasChanged) observer.onChange(pairs.flatMap((pair) => client.keys.tryOpen(pair) ?? []));
      if (signal.aborted) return;
      await client.connection.current.changed({ ...span, revision: header.revision + 1 }, watchMs, signal);
      if (hasChanged) continue;
    } catch (thrown) {
      if (signal.aborted || hasReason(thrown, 'store-closed')) return;
      reported = undefined;
    }
    if (!signal.aborted) await pause(Math.max(0, start + retryMs - performance.now()));
  }
}
