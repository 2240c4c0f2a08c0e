import { once } from 'node:events';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { MemberView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { startEtcd, type TestEtcd } from '@shoal/controller/testing/etcd';
import t from 'tap';
import { Agents } from '../agents.js';
import { run, shoal, temporaryDirectory } from '../demo.js';

t.setTimeout(600_000);
const directory = await temporaryDirectory(t);
const network = await ownNetwork('127.83');
const skip = needs('etcd');
let etcd: TestEtcd;
let store: { etcd: ReturnType<TestEtcd['settings']> };
const hostOf = (name: string) => `${network}.${name.slice(1)}`;
const otherThan = (name: string) => (name === 'c1' ? 'c2' : 'c1');
const running = new Map<string, ReturnType<typeof run>>();
const patiently = { retryErrors: true, intervalMs: 500 };

async function start(name: string, line = 'controller started'): Promise<void> {
  const file = join(directory, `${name}.yaml`);
  const [gossip, http, grpc] = [9896, 9897, 9898].map((port) => ({ listen: `${hostOf(name)}:${port}` }));
  await writeFile(file, JSON.stringify({ name, dataDir: join(directory, name), store, gossip, http, grpc }));
  const started = run(t, directory, 'controller', 'run', '--config', file);
  t.teardown(() => void started.child.kill('SIGKILL'));
  running.set(name, started);
  await until(`${name}: ${line}`, () => started.output().includes(line));
}

function command(name: string, line: string) {
  return shoal(
    directory,
    '--credentials',
    join(directory, name, 'admin-credentials.json'),
    ...line.split(' '),
  );
}

const json = async (name: string, line: string) => JSON.parse((await command(name, `${line} --json`)).stdout);
const leader = (): Promise<string> =>
  until('a leader', async () => (await json('c1', 'controller show')).leader, patiently);
const processOf = (name: string) => running.get(name) as ReturnType<typeof run>;

/** Sends a signal to the leader, and waits until the other controller leads. Returns the former leader. */
async function hit(what: string, signal: NodeJS.Signals, alongside?: () => void): Promise<string> {
  const name = await leader();
  const { output } = processOf(otherThan(name));
  const begunAt = performance.now();
  processOf(name).child.kill(signal);
  alongside?.();
  await until('the next leader', () =>
    output()
      .match(/this controller leads|stopped leading|stepping down/g)
      ?.at(-1)
      ?.endsWith('leads'),
  );
  t.comment(`${what}: a new leader after ${((performance.now() - begunAt) / 1000).toFixed(1)} s`);
  return name;
}

async function seenInGossip(next: string): Promise<void> {
  const isNext = ({ name, address, state }: MemberView) =>
    name === 'controller' && address === `${hostOf(next)}:9896` && state === 'alive';
  await until(
    'the node to see it',
    async () => (await json(next, 'members --node n1')).some(isNext),
    patiently,
  );
}

let agents: Agents;
if (!skip) {
  etcd = await startEtcd(t, { members: 3 });
  store = { etcd: etcd.settings() };
  await start('c1');
  await cp(join(directory, 'c1', 'secrets.key'), join(directory, 'c2', 'secrets.key'));
  await start('c2');
  agents = new Agents(t, { directory, network, controller: `${hostOf('c1')}:9898` });
  await agents.start(1, (await json('c1', 'token create')).token);
}

await t.test('shoal controller step-down', { skip }, async (t) => {
  const next = otherThan(await leader());
  t.match(await command('c1', 'controller step-down'), { code: 0, stdout: `${next} leads now\n` });
  t.match(await command('c1', `controller step-down --to ${next}`), { code: 0, stdout: 'already leads' });
  t.match(await command('c1', 'controller step-down --to c9'), {
    code: 4,
    stderr: 'The controllers are c1, c2',
  });
});

await t.test(
  'after kill -9, the next leader gets the gossip name, and the killed one returns',
  { skip },
  async (t) => {
    const killed = await hit('kill -9', 'SIGKILL');
    await seenInGossip(otherThan(killed));
    await t.resolves(start(killed));
  },
);

await t.test(
  "a leader that freezes together with etcd's leader follows when it wakes up",
  { skip },
  async (t) => {
    const lines = (await etcd.ctl('endpoint', 'status')).split('\n');
    const member = etcd.members[lines.findIndex((line) => line.includes('true'))];
    const frozen = await hit("frozen with etcd's leader", 'SIGSTOP', () => member?.freeze());
    await seenInGossip(otherThan(frozen));
    member?.thaw();
    processOf(frozen).child.kill('SIGCONT');
    await until('it notices', () => processOf(frozen).output().includes('stopped leading'));
    await t.resolves(
      until('a change through it', async () => (await json(frozen, 'token create')).token, patiently),
    );
  },
);

await t.test('SIGTERM hands over, and also ends a start that waits for etcd', { skip }, async (t) => {
  const name = await hit('SIGTERM', 'SIGTERM');
  await until('its end', () => processOf(name).child.exitCode === 0);
  for (const member of etcd.members) await member.kill();
  await start(name, 'waiting for etcd');
  for (const { child } of running.values()) {
    child.kill('SIGTERM');
    t.same(await once(child, 'exit'), [0, null]);
  }
});
