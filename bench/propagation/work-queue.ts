import { fileURLToPath } from 'node:url';

// Thousands of agents share a worker's thread. If it verified all their manifests, or dialed for all of them,
// before it read its sockets again, pings would time out, which wouldn't happen on hosts of their own.
const agent = fileURLToPath(new URL('../../../packages/agent/dist', import.meta.url));
const { Offers } = (await import(
  `${agent}/cluster/link/offers.js`
)) as typeof import('../../packages/agent/src/cluster/link/offers.js');

const waiting: (() => void)[] = [];

/** Runs `work` after earlier work, each in its own turn of the event loop. */
export function enqueue(work: () => void): void {
  if (waiting.push(work) === 1) setImmediate(runNext);
}

function runNext(): void {
  waiting[0]?.();
  waiting.shift();
  if (waiting.length > 0) setImmediate(runNext);
}

/** From now on, all links of this process verify their offers one at a time. The verification is unchanged. */
export function queueVerifications(): void {
  const { receive } = Offers.prototype;
  Offers.prototype.receive = function (...offer) {
    enqueue(() => receive.apply(this, offer));
  };
}
