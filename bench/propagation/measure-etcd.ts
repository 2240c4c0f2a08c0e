import { setTimeout as delay } from 'node:timers/promises';
import { Etcd } from './etcd.js';
import { now } from './links.js';
import { type Input, type Measured, pauseMs, percentile, settleMs, since } from './measured.js';
import { shareOf, Workers } from './workers.js';

const key = 'manifest';

/** Sends a value of `size` bytes to as many watchers as Shoal has nodes. */
export async function measureEtcd(
  { directory, nodes, commits, progress }: Input,
  size: number,
): Promise<Measured> {
  const etcd = await Etcd.start(directory);
  const workers = new Workers();
  try {
    const before = etcd.sample();
    progress(`${nodes} watchers of etcd ...`);
    const { endpoint, tls } = etcd;
    await workers.ask((worker) => ({
      kind: 'watch',
      endpoint,
      key,
      tls,
      watchers: shareOf(nodes, worker),
    }));
    await delay(settleMs);
    const linked = etcd.sample();
    const arrived: number[] = [];
    let bytes = 0;
    let cpu = 0;
    let clientCpu = 0;
    // The first one isn't counted, as with ours.
    for (let version = 1; version <= commits + 1; version += 1) {
      await delay(pauseMs);
      const bytesBefore = workers.bytesRead();
      const cpuBefore = etcd.sample().cpuSeconds;
      const clientCpuBefore = workers.cpuSeconds();
      const begun = now();
      await etcd.client.put(key, Buffer.alloc(size, `page ${version}`));
      const once = since(await workers.arrivals(version, nodes), begun);
      if (version === 1) continue;
      arrived.push(...once);
      cpu += etcd.sample().cpuSeconds - cpuBefore;
      clientCpu += workers.cpuSeconds() - clientCpuBefore;
      bytes += workers.bytesRead() - bytesBefore;
      progress(`put ${version - 1}: arrived p99 ${percentile(once, 0.99).toFixed(0)} ms`);
    }
    return {
      arrived,
      bytesPerNode: bytes / commits / nodes,
      cpuSecondsPerCommit: cpu / commits,
      clientCpuSecondsPerCommit: clientCpu / commits,
      residentPerConnection: (linked.residentBytes - before.residentBytes) / nodes,
      residentBytes: etcd.sample().residentBytes,
    };
  } finally {
    await workers.stop();
    await etcd.stop();
  }
}
