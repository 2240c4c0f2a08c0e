import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type Actor, startController } from '@shoal/controller';
import { Gossip } from '@shoal/gossip';
import t from 'tap';
import { Agents } from '../agents.js';
import { temporaryDirectory } from '../demo.js';

const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };
const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.138')];
const blueprint = `name: pool
version: 1.0.0
description: writes the pool that a load balancer would use
parameters: {}
steps:
  - id: pool
    type: file
    path: "${directory}/{{ node.name }}.{{ service.name }}"
    content: "{% assign pool = members | serving: 'web' %}{% for one in pool %}{{ one.name }}@{{ one.host }} {% endfor %}"
  - { id: run, type: service }
process: { command: [/bin/sleep, "3600"] }
`;
await mkdir(join(directory, 'blueprints/pool'), { recursive: true });
await writeFile(join(directory, 'blueprints/pool/blueprint.yaml'), blueprint);

const start = () =>
  startController({
    env: {},
    config: {
      dataDir: join(directory, 'controller'),
      blueprints: [join(directory, 'blueprints')],
      http: { listen: `${network}.1:0` },
      grpc: { listen: `${network}.1:9898` },
      gossip: { listen: `${network}.1:9896` },
    },
    logger: createLogger({ name: 'controller', level: 'silent' }),
  });
let controller = await start();
t.teardown(() => controller.stop());
const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
const { token } = await controller.parts.tokens.create({ ttlMs: 600_000, uses: 4, createdBy: 'ann' });
for (const number of [1, 2, 3]) await agents.start(number, token);
await until(
  'the agents',
  () => controller.parts.nodes.views().filter(({ connected }) => connected).length === 3,
);
const services = {
  lb: { blueprint: 'pool', nodes: ['n1'] },
  web: { blueprint: 'pool', nodes: ['n2', 'n3'] },
};
await controller.parts.specChanges.apply(
  { spec: JSON.stringify({ cluster: 'shoal', services }), file: 'cluster.yaml', reason: 'test' },
  admin,
);

const pool = async () => (await readFile(join(directory, 'n1.lb'), 'utf8')).trim();
const patiently = { retryErrors: true, timeoutMs: 60_000 };
/** Waits until the pool on n1 has exactly these nodes, each at its own address. */
const poolIs = (...numbers: number[]) => {
  const expected = numbers.map((number) => `n${number}@${network}.1${number}`).join(' ');
  return until(`the pool ${expected}`, async () => (await pool()) === expected, patiently);
};
await poolIs(2, 3);
await until(
  'the rollout',
  () => controller.parts.rollouts.list(1).then(([one]) => one?.status === 'succeeded'),
  patiently,
);

/** A member with the gossip key that says it runs the service. Resolves when n1 has accepted it into the gossip. */
async function member(name: string, number: number): Promise<Gossip> {
  const gossip = await Gossip.start({
    name,
    bind: { host: `${network}.${number}`, port: 9896 },
    keys: (await agents.secrets('n1')).map((key) => Buffer.from(key, 'base64')),
    tags: { role: 'agent', site: 'default', svc: 'web:h' },
  });
  t.teardown(() => gossip.stop());
  await seen(gossip);
  return gossip;
}

async function seen(gossip: Gossip): Promise<void> {
  const { name, address } = gossip.self;
  const isSeen = async () => {
    await gossip.join([`${network}.11:9896`]);
    const members = await agents.members('n1');
    return members.some(
      (one) => one.name === name && one.address === `${address}:9896` && one.state === 'alive',
    );
  };
  await until(`n1 to see ${name}`, isSeen, patiently);
}

// Each case ends with a change of the pool, which shows that it was rendered after the member was seen.
const stranger = await member('stranger', 66);

await t.test('a member that never enrolled stays out of the pool', async (t) => {
  await agents.stop('n3');
  await t.resolves(poolIs(2));
  const { notices } = await controller.parts.status.view();
  t.notOk(notices.some(({ code }) => code === 'node-list-missing'));
});

await t.test("also without the controller, and after the balancer's restart", async (t) => {
  await controller.stop();
  await agents.stop('n1');
  await agents.start(1);
  await seen(stranger);
  await agents.start(3);
  await t.resolves(poolIs(2, 3));
});

await t.test("a member with an offline node's name at another address stays out", async (t) => {
  await agents.stop('n3');
  await poolIs(2);
  const namesake = await member('n3', 67);
  controller = await start();
  await until('n2 to reconnect', () => controller.parts.nodes.view('n2').connected, patiently);
  await seen(namesake);
  await controller.parts.nodeNames.rename('n2', 'n9', admin);
  await t.resolves(until('the new name', async () => (await pool()) === `n9@${network}.12`, patiently));
});

await t.test('a removed node leaves the pool, also as its last member', async (t) => {
  await controller.parts.nodeChanges.remove('n9', admin, { keepGossipKey: true });
  await t.resolves(poolIs());
});
