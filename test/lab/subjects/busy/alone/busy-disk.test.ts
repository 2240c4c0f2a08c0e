import { setTimeout as pause } from 'node:timers/promises';
import { formatBytes, type LogShipping, rehearsalAddress, type TrafficView } from '@shoal/common';
import t from 'tap';
import { busySpec, connections, createBusyGateway, runBusyLoad } from '../../../cluster/busy-gateway.js';
import type { Cluster } from '../../../cluster/cluster.js';
import { noticeAppears } from '../../../cluster/notices.js';
import type { Host } from '../../../machine/host.js';
import { keepControllerDown, killController, startController } from '../../../machine/outage.js';

// Full load through HAProxy to nginx on small disks, with the controller away for half of the time.
// SHOAL_LAB_SECONDS sets the length of the load.

const seconds = Number(process.env['SHOAL_LAB_SECONDS'] ?? 600);
const logDiskBytes = 128 * 2 ** 20;
const dataDiskBytes = 32 * 2 ** 20;
const gateways = [
  { node: 'lb', service: 'edge', logs: '/var/log/haproxy' },
  { node: 'web', service: 'shop', logs: '/var/log/nginx' },
] as const;
type Gateway = (typeof gateways)[number];

interface Usage {
  readonly logBytes: number;
  readonly dataBytes: number;
  readonly memoryBytes: number;
  readonly lagSeconds: number;
}

let cluster: Cluster;
const until = <T>(what: string, condition: () => Promise<T>) =>
  cluster.lab.waitFor(condition, { what, timeoutMs: 120_000, intervalMs: 2000 });
const highest = (samples: readonly Usage[], key: keyof Usage) => Math.max(...samples.map((one) => one[key]));

async function mountSmallDisks(host: Host): Promise<void> {
  const logs = gateways.find(({ node }) => node === host.name)?.logs;
  if (logs === undefined) return;
  for (const [path, size] of Object.entries({ [logs]: logDiskBytes, '/var/lib/shoal': dataDiskBytes }))
    await host.exec(`mkdir -p ${path} && mount -t tmpfs -o size=${size},mode=755 tmpfs ${path}`);
}

async function shipping({ node }: Gateway): Promise<LogShipping> {
  const ask = 'curl -sSf --unix-socket /var/lib/shoal/agent/agent.sock http://agent/status';
  return JSON.parse((await cluster.lab.host(node).exec(ask)).stdout).logs;
}

/** Unlike `du`, this includes deleted files that are still open. */
async function usedBytes(host: Host, path: string): Promise<number> {
  return Number((await host.exec(`df -B1 --output=used ${path} | tail -1`)).stdout);
}

async function usage(gateway: Gateway, pid: number): Promise<Usage> {
  const host = cluster.lab.host(gateway.node);
  const { stdout } = await host.exec(`awk '/^VmRSS/ { print $2 }' /proc/${pid}/status`);
  return {
    logBytes: await usedBytes(host, gateway.logs),
    dataBytes: await usedBytes(host, '/var/lib/shoal'),
    memoryBytes: Number(stdout) * 1024,
    lagSeconds: (await shipping(gateway)).lagSeconds,
  };
}

/** Fails if the agent is restarted. */
async function watchUsage(gateway: Gateway): Promise<Usage[]> {
  const pid = await cluster.lab.host(gateway.node).mainPid('shoal-agent');
  const samples: Usage[] = [];
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await pause(2000))
    samples.push(await usage(gateway, pid));
  return samples;
}

/** The controller is away for the middle half, and HAProxy is reloaded meanwhile. */
async function outage(): Promise<void> {
  const quarter = () => pause(seconds * 250);
  await keepControllerDown(cluster.controller);
  await quarter();
  await cluster.controller.exec(killController);
  await quarter();
  await cluster.lab.host('lb').exec('systemctl reload haproxy');
  await quarter();
  await startController(cluster.controller);
}

async function accounts(gateway: Gateway): Promise<{ counted: number; stored: number; dropped: number }> {
  const filter = ['--service', gateway.service, '--since', '1h'];
  const lines = async (...search: string[]) => {
    const args = ['logs', 'source=access', ...search, ...filter, '--histogram', '--json'];
    const { counts }: { counts: number[] } = JSON.parse((await cluster.shoal(args, { check: false })).stdout);
    return counts.reduce((sum, count) => sum + count, 0);
  };
  const { groups } = await cluster.ask<TrafficView>('traffic', ...filter);
  return {
    counted: groups.find(({ name }) => name === gateway.service)?.total.requests ?? 0,
    stored: (await lines()) - (await lines('dropped', 'shoal_lost_lines>0')),
    dropped: (await shipping(gateway)).droppedLines,
  };
}

/** Reads the log beside the agent. The function that it returns ends that. Rehearsals and messages aren't requests. */
async function startWitness({
  node,
  logs,
}: Gateway): Promise<() => Promise<{ lines: number; requests: number }>> {
  const host = cluster.lab.host(node);
  const follow = `tail -c +1 -F ---disable-inotify -s 0.05 ${logs}/access.log & echo $! > /run/witness.pid`;
  const count = `awk '/"status":"?[1-5]/ && !/${rehearsalAddress}"/ { requests++ } END { printf "[%d,%d]", NR, requests }'`;
  await host.write('/run/witness.sh', `(${follow}) | ${count} > /run/witness.json`);
  await host.exec('systemd-run sh /run/witness.sh');
  return async () => {
    const pid = (await host.exec('cat /run/witness.pid')).stdout.trim();
    await until('the witness to reach the end', () =>
      host.exec(`grep -qx "pos:.$(stat -c %s ${logs}/access.log)" /proc/${pid}/fdinfo/*`),
    );
    await host.exec(`kill ${pid}`);
    const [lines, requests] = await until('its count', async () =>
      JSON.parse((await host.exec('cat /run/witness.json')).stdout),
    );
    return { lines, requests };
  };
}

t.before(async () => {
  cluster = await createBusyGateway({ prepare: mountSmallDisks });
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test('full load through an outage of the controller', async (t) => {
  const witnesses = await Promise.all(gateways.map(startWitness));
  const [load, usages] = await Promise.all([
    runBusyLoad(cluster, seconds),
    Promise.all(gateways.map(watchUsage)),
    outage(),
  ]);
  t.comment(`${load.requests} requests in ${seconds} s, p99 ${load.p99Ms} ms`);
  t.equal(load.failed, 0, 'no request failed');
  for (const [index, gateway] of gateways.entries()) {
    const samples = usages[index] ?? [];
    const [logBytes, dataBytes] = [highest(samples, 'logBytes'), highest(samples, 'dataBytes')];
    const early = highest(samples.slice(0, samples.length / 2), 'memoryBytes');
    const late = highest(samples.slice(samples.length / 2), 'memoryBytes');
    t.comment(
      `${gateway.node}: at most ${formatBytes(logBytes)} of logs, ${formatBytes(dataBytes)} of data, ${highest(samples, 'lagSeconds')} s behind`,
    );
    t.comment(
      `${gateway.node}: memory ${formatBytes(early)} in the first half, ${formatBytes(late)} in the second`,
    );
    t.ok(logBytes < logDiskBytes / 2 && dataBytes < dataDiskBytes / 2, 'the disks stayed half empty');
    t.ok(late < early * 1.25, "the agent's memory is flat");
    t.ok(highest(samples, 'lagSeconds') >= seconds / 4, 'the lag showed');

    const written = await witnesses[index]?.();
    const { counted, stored, dropped } = await until('each request to be stored or dropped', async () => {
      const found = await accounts(gateway);
      if (found.counted === written?.requests && found.stored + found.dropped === written.lines) return found;
      throw new Error(JSON.stringify({ ...found, written }));
    });
    t.comment(`${gateway.service}: ${counted} requests counted, ${stored} lines stored, ${dropped} dropped`);
    // HAProxy leaves out a line if another of its threads is writing for too long.
    if (gateway.service === 'shop')
      t.ok(
        counted >= load.requests && counted <= load.requests + connections,
        "the count is wrk's, plus the requests that it left open",
      );
    if (dropped > 0) t.comment(await noticeAppears(cluster, /unsent logs were dropped/));
  }
});

t.test('a bad change is still caught', async (t) => {
  let isOver = false;
  const clients = (async () => {
    while (!isOver) await runBusyLoad(cluster, 5, 200);
  })();
  const bad = busySpec(cluster).replace('try_files /index.html =404', 'return 500');
  const { code, stdout, stderr } = await cluster.apply(bad, 'a bad change', { check: false });
  isOver = true;
  await clients;
  t.equal(code, 7);
  t.match(stdout + stderr, /500|5xx|requests failed/);
  t.comment((stdout + stderr).trim().split('\n').slice(-4).join('\n'));
  await until('good answers', async () => (await runBusyLoad(cluster, 1, 200)).failed === 0);
});

t.test('logs are trimmed while the agent is stopped', async (t) => {
  const [gateway] = gateways;
  const host = cluster.lab.host(gateway.node);
  const length = async () => Number((await host.exec(`stat -c %s ${gateway.logs}/access.log`)).stdout);
  const [before, { droppedLines }] = [await length(), await shipping(gateway)];
  await host.exec('systemctl stop shoal-agent');
  while ((await length()) - before < logDiskBytes / 10) await runBusyLoad(cluster, 2);
  await until('the timer to trim', async () => (await usedBytes(host, gateway.logs)) <= logDiskBytes / 20);
  await host.exec('systemctl start shoal-agent');
  t.ok(
    (await until('the agent', () => shipping(gateway))).droppedLines > droppedLines,
    'the loss is reported',
  );
  await until('the timer to stop', () => host.exec('! systemctl is-active shoal-trim-logs.timer'));
});
