import type { Store } from '../../base/store/store.js';
import { feature } from '../feature/feature.js';
import { Idempotency, type IdempotencyDeps } from './idempotency.js';
import { idempotencyPrefix, KeptRequests } from './kept-requests.js';

const pruneMs = 600_000;

export type FeatureDeps = Omit<IdempotencyDeps, 'kept' | 'signal'> & {
  readonly store: Store;
  readonly isPaused: () => boolean;
};

/** Safe retries. It has no operations: the dispatcher uses it for every write that carries a key. */
export const idempotency = feature({
  name: 'idempotency keys',
  storeKeys: [idempotencyPrefix],
  async open({ store, sealingKey, isPaused, logger, now }: FeatureDeps) {
    const kept = new KeptRequests(store, now);
    await kept.load();
    const stopped = new AbortController();
    const timer = setInterval(() => {
      if (!isPaused())
        kept.prune().catch((err: unknown) => logger.warn({ err }, 'old idempotency keys not removed'));
    }, pruneMs);
    return {
      parts: { idempotency: new Idempotency({ kept, sealingKey, signal: stopped.signal, logger, now }) },
      running: {
        async stop() {
          clearInterval(timer);
          stopped.abort();
          await kept.idle();
        },
      },
    };
  },
});
