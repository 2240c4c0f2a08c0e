import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../errors/message-of.js';
import { isDiskFull } from '../files/disk-space.js';

/** How to wait for disk space. */
export interface SpaceWait {
  /** Resolves when the process should stop. */
  readonly stopped: Promise<void>;
  /** Called once, when the wait begins. */
  readonly report: (text: string) => void;
  /** Default: 10000. */
  readonly retryMs?: number;
}

/** Repeats `start` while it fails because of a full disk. Undefined if the process was stopped meanwhile. */
export async function startWithSpace<T>(
  start: () => Promise<T>,
  { stopped, report, retryMs = 10_000 }: SpaceWait,
): Promise<T | undefined> {
  const stop = new AbortController();
  void stopped.then(() => stop.abort());
  for (let isFirst = true; !stop.signal.aborted; isFirst = false) {
    try {
      return await start();
    } catch (thrown) {
      if (!isDiskFull(thrown)) throw thrown;
      if (isFirst)
        report(`${messageOf(thrown)}. Free some space on that disk. The start will then continue.`);
    }
    await delay(retryMs, undefined, { signal: stop.signal }).catch(() => undefined);
  }
  return undefined;
}
