import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { startTraffic } from '../../cluster/traffic.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';

// Applications that leak memory and spin, beside a shop, its load balancer and a database. The option `containers`
// limits each host to 2 GiB, so no leak reaches this machine. `box` has podman; on `node`, no container's unit
// enables a cgroup controller as a side effect.

t.setTimeout(900_000);
const layers = { node: await ensurePostgresqlLayers(), box: (await ensureContainersLayers()).installed };
const cluster = await createCluster({ nodes: ['node', 'box'], containers: true, layers });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const [node, box] = [lab.host('node'), lab.host('box')];
const patiently = { check: false, timeoutMs: 400_000 };

const program = readFileSync(join(import.meta.dirname, '../../../../lab/subjects/apps/neighbor.py'), 'utf8');
const python = (...args: string[]) => ['python3', '-c', program, ...args];
const app = (port: number, params: object = {}, nodes = ['node']) => ({
  blueprint: 'app',
  nodes,
  params: { package: 'python3', command: python(), port, ...params },
});
const services: Record<string, object> = {
  db: {
    blueprint: 'postgresql',
    nodes: ['node'],
    params: { certificate: { certificate: 'db' }, databases: { app: { password: { secret: 'app' } } } },
  },
  lb: { blueprint: 'haproxy', nodes: ['node'], params: { service: 'shop' } },
  // By far the largest process of each host.
  shop: app(8100, { environment: { HOLD: '400' } }, ['node', 'box']),
  leaks: { ...app(8101), tasks: { report: { command: python('leak') } } },
  spins: app(8102),
  limited: app(8103, { cpus: 0.2 }),
};

/** Returns `EXIT CODE: OUTPUT`, in one line. */
async function shoal(command: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await cluster.shoal(command.split(' '), { ...patiently, input });
  return `${code}: ${stderr}${stdout}`.replace(/\s+/g, ' ');
}

function apply(changed: object = {}): Promise<string> {
  const rollout = { strategy: 'all-at-once', nodeDeadline: '10m', gate: { observe: '0s' } };
  return shoal(
    'apply - --yes',
    JSON.stringify({ cluster: 'shoal', rollout, services: { ...services, ...changed } }),
  );
}

const get = async (host: Host, port: number, path: string) =>
  (await host.exec(['curl', '-sm', '60', `http://127.0.0.1:${port}${path}`], patiently)).stdout;
const spin = async (port: number, seconds: number, processes: number) =>
  Number(await get(node, port, `/spin/${seconds}/${processes}`));

/** The main processes of all that must keep running, and when the database started. */
async function survivors(): Promise<string> {
  const units = 'shoal-agent shoal-app-shop shoal-app-spins haproxy postgresql-db postgresql-db-etcd';
  const pids = `systemctl show -p Id -p MainPID ${units}`;
  const started = "runuser -u postgres -- psql -qAtc 'select pg_postmaster_start_time()'";
  return (await node.exec(`${pids}; ${started}`)).stdout + (await box.exec(pids)).stdout;
}

/** Asserts that the shop and the database don't notice the work. */
async function unnoticed(t: Test, work: () => Promise<unknown>): Promise<void> {
  const before = await survivors();
  const url = `http://${node.address}/`;
  const traffic = startTraffic(lab, [url]);
  try {
    await work();
  } finally {
    const { requests = 0, failures } = (await traffic.stop())[url] ?? {};
    t.comment(`${requests} requests to the shop`);
    t.ok(requests > 0);
    t.same(failures, []);
    t.equal(await survivors(), before);
  }
}

function reported(command: string, pattern: RegExp): Promise<string> {
  const find = async () => {
    const text = await shoal(command);
    return pattern.exec(text)?.[0] ?? Promise.reject(new Error(text));
  };
  return lab.waitFor(find, { what: `${pattern} in shoal ${command}`, timeoutMs: 60_000, intervalMs: 2000 });
}

const why = String.raw`the node ran out of memory, and it had grown most, to 1\.\d GiB\. Look for a leak`;

t.test('the services start', { bail: true }, async (t) => {
  const limit = 'cd /sys/fs/cgroup; cat memory.max 2> /dev/null || cat memory/memory.limit_in_bytes';
  for (const host of [node, box]) t.equal(Number((await host.exec(limit)).stdout), 2 * 1024 ** 3);
  const { username, password, ca, push } = await startRegistry(box);
  const { name: image } = await push(await buildImage({ version: '1' }), 'web:1');
  await shoal('secret set registry', password);
  await shoal('secret set app', 'a password of the database');
  await shoal('certificate add db --cluster --host postgresql.internal');
  const registry = { username, password: { secret: 'registry' }, ca };
  services['boxed'] = { blueprint: 'container', nodes: ['box'], params: { image, registry, port: 8080 } };
  t.match(await apply(), /^0: /);
});

t.test('a service with one process gets as much of the processor as one with nine', async (t) => {
  const [few, many] = await Promise.all([spin(8100, 3, 1), spin(8102, 3, 9)]);
  t.comment(`one process: ${few.toFixed(2)} cores; nine: ${many.toFixed(2)}`);
  t.ok(few > many / 2);
});

t.test('cpus limits an application', async (t) => {
  const cores = await spin(8103, 3, 4);
  t.comment(`with cpus: 0.2, ${cores.toFixed(2)} cores`);
  t.ok(cores > 0 && cores < 0.25);
});

t.test('while one application leaks and another spins, only the first is stopped', async (t) => {
  const pid = await node.mainPid('shoal-app-leaks');
  await unnoticed(t, () => Promise.all([get(node, 8101, '/leak'), spin(8102, 12, 9)]));
  t.not(await node.mainPid('shoal-app-leaks'), pid);
  t.comment(await reported('status', new RegExp(`leaks on node: it was killed: ${why}`)));
  t.comment(await reported('events', new RegExp(`leaks on node: it was killed: ${why}`)));
  await lab.waitFor(async () => (await get(node, 8101, '/')) === 'ok', { what: 'its restart' });
});

t.test('a container that takes memory at full speed is stopped, and restarts', async (t) => {
  await unnoticed(t, () => get(box, 8080, '/eat?4000'));
  t.comment(await reported('status', /boxed on box: it was killed: [^.]*out of memory[^.]*/));
  await lab.waitFor(async () => (await get(box, 8080, '/')) !== '', { what: 'its restart' });
});

t.test('a task or a build that leaks is stopped, and not its application', async (t) => {
  const pid = await node.mainPid('shoal-app-leaks');
  await unnoticed(t, async () => {
    t.match(await shoal('task run leaks report'), /^7: .*out of memory/);
    const release = { url: `http://${node.address}/`, sha256: sha256('ok'), prepare: python('leak') };
    t.match(await apply({ leaks: app(8101, release) }), new RegExp(`^7: .*${why}`));
  });
  t.equal(await node.mainPid('shoal-app-leaks'), pid);
});

t.test('if the agent is too late, the kernel also chooses the application that grew', async (t) => {
  const before = await survivors();
  const [agent, leaks] = [await node.mainPid('shoal-agent'), await node.mainPid('shoal-app-leaks')];
  const number = async (command: string) => Number((await node.exec(command, patiently)).stdout);
  const kills = () => number(`awk '/^oom_kill / { print $2 }' /proc/vmstat`);
  const killsBefore = await kills();
  const leaking = get(node, 8101, '/leak');
  await lab.waitFor(async () => (await number(`cat /proc/${leaks}/oom_score_adj`)) > 0, { what: 'the mark' });
  await node.freeze(agent);
  await lab.waitFor(async () => (await kills()) > killsBefore, { what: 'a kill', timeoutMs: 60_000 });
  await node.thaw(agent);
  await node.exec('systemctl stop shoal-app-leaks', patiently);
  await leaking;
  t.equal(await survivors(), before);
});
