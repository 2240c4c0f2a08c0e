import { type ContainerMetric, containerMetric, type LatestSample } from '@shoal/common';
import t from 'tap';
import { startOneNode } from './containers-one-node.js';

// A container's metrics against a known load, through out-of-memory kills and restarts.

const mebibyte = 2 ** 20;
const slow = { timeoutMs: 120_000 };
const { cluster, node, apply, answer } = await startOneNode(t);
const { lab } = cluster;

await node.exec('echo "stats: { interval: 1s }" >> /etc/shoal/agent.yaml; systemctl restart shoal-agent');
const connected = async (): Promise<boolean> => (await cluster.node(node)).connected;
await lab.waitFor(connected, { what: 'the agent', ...slow });
t.has(await apply({ port: 8080, memory: '100MiB', cpus: 0.1, pids: 64 }), { code: 0 });

/** Waits until the controller's newest sample has such a value. */
async function sampled(
  name: ContainerMetric,
  matches: (value: number) => boolean = () => true,
): Promise<number> {
  const read = async (): Promise<{ value: number }> => {
    const [sample] = await cluster.ask<LatestSample[]>('stats');
    const value = sample?.values[containerMetric('web', name)];
    if (value === undefined || !matches(value)) throw new Error(`it is ${value}`);
    return { value };
  };
  return (await lab.waitFor(read, { what: name, ...slow })).value;
}

async function request(path: string): Promise<void> {
  await answer();
  await node.exec(['curl', `http://127.0.0.1:8080${path}`], { check: false, ...slow });
}

t.test('the metrics match the limits and a known load', async (t) => {
  t.equal(await sampled('cpu_limit_cores'), 0.1);
  t.equal(await sampled('memory_limit_bytes'), 100 * mebibyte);
  t.equal(await sampled('processes_limit'), 64);
  await request('/eat?40');
  const memory = await sampled('memory_bytes', (bytes) => bytes >= 40 * mebibyte);
  t.ok(memory < 60 * mebibyte);
  const before = await sampled('cpu_seconds_total');
  await request('/burn?500');
  const used = (await sampled('cpu_seconds_total', (seconds) => seconds >= before + 0.5)) - before;
  t.ok(used < 1);
  t.comment(`0.5 s of CPU time: ${used.toFixed(3)} s`);
  const stats = await node.exec(
    ['podman', 'stats', '--no-stream', '--format={{.MemUsageBytes}}, {{.PIDs}} processes'],
    slow,
  );
  t.comment(
    `40 MiB: ${(memory / mebibyte).toFixed(1)} MiB, ${await sampled('processes')} processes; podman: ${stats.stdout.trim()}`,
  );
  t.match(
    (await cluster.shoal(['stats', '--service', 'web'])).stdout,
    /^node .* of 0\.10 .* MiB of 100\.0 MiB +\d+ of 64 +0 /m,
  );
});

t.test('out-of-memory kills count, of the main process and of others', async (t) => {
  const cpu = await sampled('cpu_seconds_total');
  await node.exec('podman exec shoal-web web -listen :8081 -mode eat', { check: false, ...slow });
  t.equal(await sampled('oom_kills_total', (kills) => kills > 0), 1);
  await request('/eat?200');
  t.equal(await sampled('oom_kills_total', (kills) => kills > 1), 2);
  await sampled('memory_bytes', (bytes) => bytes < 40 * mebibyte);
  t.ok((await sampled('cpu_seconds_total')) > cpu, 'the totals go on after the restart');
  await request('/eat?200');
  t.equal(await sampled('oom_kills_total', (kills) => kills > 2), 3);
  const scrape =
    'curl -fsH "Authorization: Bearer $(cat /var/lib/shoal/controller/metrics-token)" localhost:9897/metrics/nodes/node';
  t.match(
    (await cluster.controller.exec(scrape)).stdout,
    'shoal_agent_sample{metric="service.web.container.oom_kills_total"} 3\n',
  );
});

t.test('a container that wants more than its CPU limit is throttled', async (t) => {
  await answer();
  await node.exec('curl --max-time 1 http://127.0.0.1:8080/burn?600000', { check: false });
  const throttled = await sampled('cpu_throttled', (share) => share > 0.5);
  t.comment(
    `at a limit of 0.1 cores: ${(await sampled('cpu_cores')).toFixed(3)} cores, ${Math.round(throttled * 100)} % throttled`,
  );
});
