import { createHash } from 'node:crypto';
import { createServer } from 'node:net';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';

/**
 * Waits until no other process holds the lock `name`, takes it, and returns the function that releases it. The lock is
 * an abstract socket, so it ends with its process. Only Linux has those; elsewhere nothing is locked.
 * `onWait` is called once if it has to wait. If `signal` aborts the wait, it returns without the lock.
 */
export async function lock(name, { onWait, signal } = {}) {
  const address = `\0shoal-lock-${createHash('sha256').update(name).digest('hex')}`;
  for (let tries = 0; process.platform === 'linux' && !signal?.aborted; tries++) {
    const server = createServer().unref();
    const error = await new Promise((resolve) => server.once('error', resolve).listen(address, resolve));
    if (error === undefined) return () => void server.close();
    if (error.code !== 'EADDRINUSE') throw error;
    if (tries === 0) onWait?.();
    await delay(200);
  }
  return () => {};
}
