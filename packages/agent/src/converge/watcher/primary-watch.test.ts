import { spawn } from 'node:child_process';
import { version } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { cutOffTag } from '../../membership/cut-off-tag.js';
import { noPrimary } from '../proxy/local-proxy.js';
import { PrimaryWatch, type PrimaryWatchDeps } from './primary-watch.js';

const proxied = { localProxies: [{ service: 'db', status: '127.0.0.1:1', checkPort: 8009 }] };

/** Instances of `shop` that hear each other's tags at once, in virtual time. */
function cluster(names: string[], service: object = proxied, manifest?: object) {
  let now = 0;
  const nodes = names.map((name) => {
    const node = { name, hasPrimary: true, ver: version as string, isOffline: false, isDrained: false };
    const state = { current: { manifest, services: [{ name: 'shop', drain: {}, ...service }] } };
    const probe = async () => ({ healthy: node.hasPrimary, detail: noPrimary });
    const watch = new PrimaryWatch({
      host: { probe, clock: { elapsed: () => now }, state },
      facts: () => ({ node, members: members() }),
      isChanging: () => false,
      changed: () => {},
    } as unknown as PrimaryWatchDeps);
    return Object.assign(node, { watch });
  });
  const members = (): object[] =>
    nodes.map(({ name, ver, isOffline, isDrained, watch }) => {
      const drain = isDrained ? 'shop' : watch.drained.join();
      return { name, isOffline, tags: { ver, svc: 'shop:h', drain, ...cutOffTag(watch.cutOff) } };
    });
  /** Who is out during these seconds. Repetitions are left out. */
  const run = async (seconds: number, stepMs = 1000): Promise<string[]> => {
    const seen: string[] = [];
    for (const end = now + seconds * 1000; now < end; now += stepMs) {
      for (const { watch } of nodes) await watch.look();
      seen.push(nodes.flatMap(({ name, watch }) => (watch.drained.length > 0 ? name : [])).join());
    }
    return seen.filter((out, at) => out !== seen[at - 1]);
  };
  const [a, b] = nodes as [(typeof nodes)[number], (typeof nodes)[number]];
  return { a, b, run };
}

t.test('an instance that alone reaches no primary leaves, says why, and returns', async (t) => {
  const { a, run } = cluster(['a', 'b']);
  a.hasPrimary = false;
  t.same(await run(20), ['', 'a']);
  t.match(a.watch.statusOf('shop'), { cutOff: true, warning: /drained .* finds no primary of db/ });
  a.hasPrimary = true;
  t.same(await run(40), ['a', '']);
  t.same(a.watch.statusOf('shop'), {});
});

t.test('nobody leaves in a failover, although the nodes notice it at different times', async (t) => {
  const { a, b, run } = cluster(['a', 'b']);
  a.hasPrimary = false;
  t.same(await run(10), ['']);
  b.hasPrimary = false;
  t.same(await run(120), ['']);
  t.match(a.watch.statusOf('shop'), { warning: /^its proxy finds no primary/ });
  b.hasPrimary = true;
  t.same(await run(10), ['']);
  a.hasPrimary = true;
  t.same(await run(60), ['']);
});

t.test('neither a link that comes and goes nor a failover brings an instance back', async (t) => {
  const { a, b, run } = cluster(['a', 'b']);
  a.hasPrimary = false;
  await run(20);
  for (const hasPrimary of [true, false, true, false]) {
    a.hasPrimary = hasPrimary;
    t.same(await run(20), ['a']);
  }
  b.hasPrimary = false;
  t.same(await run(60), ['a']);
  a.hasPrimary = true;
  t.same(await run(1), [''], 'unless it is the only one that reaches the new primary');
});

t.test('an instance stays if no other is known to serve better', async (t) => {
  for (const other of [{ isDrained: true }, { isOffline: true }, { ver: '0.4.0' }]) {
    const { a, b, run } = cluster(['a', 'b']);
    Object.assign(b, other);
    a.hasPrimary = false;
    t.same(await run(60), [''], JSON.stringify(other));
  }
});

t.test('a Redis server must answer at the tunnel', { skip: needs('redis-server') }, async (t) => {
  const port = 18_497;
  const options = `--bind 127.0.0.1 --port ${port} --requirepass secret --dir ${t.testdir()}`;
  const redis = spawn('redis-server', options.split(' '), { stdio: 'ignore' });
  t.teardown(() => void redis.kill('SIGKILL'));
  const services = [
    { name: 'shop', tunnels: ['client', 'elsewhere'], params: {} },
    { name: 'client', blueprint: 'redis-client', params: { service: 'cache', tunnelPort: port } },
  ];
  const { a, run } = cluster(['a'], {}, { services });
  await until('an answer', () => run(1).then(() => a.watch.cutOff.length === 0));
  redis.kill('SIGSTOP');
  await run(60, 30_000);
  t.match(a.watch.statusOf('shop'), { warning: /^no primary of cache answers at 127.0.0.1:18497/ });
  redis.kill('SIGCONT');
  await t.resolves(until('an answer', () => run(1).then(() => a.watch.cutOff.length === 0)));
});
