import { X509Certificate } from 'node:crypto';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { caExpiry, createLogger, isRolloutEnded } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { untilOldWorkersStop } from '@shoal/common/testing/old-workers';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type Actor, startController } from '@shoal/controller';
import t, { type Test } from 'tap';
import { Agents } from '../agents.js';
import { shoal, temporaryDirectory } from '../demo.js';
import { guardedBlueprint } from './guarded-blueprint.js';

t.setTimeout(600_000);
const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };
const dayMs = 86_400_000;
const skip = needs('nginx');
const eventually = <T>(what: string, find: () => T | Promise<T>) =>
  until(what, find, { retryErrors: true, intervalMs: 100 });

/** A controller that was first started `ageDays` ago, and has been off since. */
async function createCluster(t: Test, ageDays = 0) {
  const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.119')];
  const dataDir = join(directory, 'controller');
  await mkdir(join(directory, 'blueprints/guarded'), { recursive: true });
  await writeFile(join(directory, 'blueprints/guarded/blueprint.yaml'), `${guardedBlueprint}peers: {}\n`);
  const start = (now = Date.now) =>
    startController({
      env: {},
      now,
      config: {
        dataDir,
        blueprints: [join(directory, 'blueprints')],
        http: { listen: `${network}.1:0` },
        grpc: { listen: `${network}.1:9898` },
        gossip: { listen: `${network}.1:9896` },
      },
      logger: createLogger({ name: 'controller', level: 'silent' }),
    });
  let controller = await start(() => Date.now() - ageDays * dayMs);
  t.teardown(() => controller.stop());
  await controller.parts.certificates.issue({ name: 'inner', hosts: ['web.internal'] }, admin);
  const ca = await controller.parts.certificateDelivery.authorityPem();
  const firstCa = controller.parts.cluster.authority.certificatePem;
  const restart = async (meanwhile?: () => Promise<unknown>) => {
    await controller.stop();
    await meanwhile?.();
    controller = await start();
  };
  await restart();
  const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
  const { token } = await controller.parts.tokens.create({ ttlMs: 600_000, uses: 9, createdBy: 'ann' });
  const credentials = join(dataDir, 'admin-credentials.json');
  const command = (words: string, file = credentials) =>
    shoal(directory, ...words.split(' '), '--credentials', file);
  return {
    ...{ directory, dataDir, credentials, firstCa, agents, restart, command },
    parts: () => controller.parts,
    status: async () => (await command('status')).stdout.replace(/\s+/g, ' '),
    identityFile: (node: string) => join(directory, node, 'identity.json'),
    async join(...numbers: number[]) {
      for (const number of numbers) {
        await agents.start(number, token);
        await eventually(`n${number}`, () => controller.parts.nodes.view(`n${number}`).connected);
      }
    },
    async apply(...nodes: string[]) {
      const { specChanges, rollouts } = controller.parts;
      const web = { blueprint: 'guarded', nodes, params: { certificate: { certificate: 'inner' } } };
      const spec = JSON.stringify({ cluster: 'shoal', services: { web } });
      const { revision } = await specChanges.apply(
        { spec, file: 'cluster.yaml', reason: '', confirmed: true },
        admin,
      );
      await eventually('the rollout', async () => isRolloutEnded((await rollouts.get(revision)).status));
      t.match(await rollouts.get(revision), { status: 'succeeded' });
    },
    /** The certificate of a node's service, with its key. */
    async keyOf(node: string) {
      const folder = join(directory, node, 'certificates/inner');
      return readFile(join(folder, (await readdir(folder))[0] ?? ''), 'utf8');
    },
    /** The status with which n1 answers a client that has this key, and knows only the first CA. */
    async ask(key: string) {
      await untilOldWorkersStop();
      const socket = connect({ host: `${network}.11`, port: 8443, servername: 'n1', ca, cert: key, key });
      socket.write('GET / HTTP/1.0\r\n\r\n');
      return Number((await socket.toArray()).join('').split(' ')[1]);
    },
  };
}

const readJson = async (path: string) => JSON.parse(await readFile(path, 'utf8'));
const lastsYears = (caPem: string) => caExpiry(caPem) > Date.now() + 3600 * dayMs;

t.test("nginx refuses a removed node's keys once it is no peer", { skip }, async (t) => {
  const { parts, ask, keyOf, ...cluster } = await createCluster(t);
  await cluster.join(1, 2, 3);
  await cluster.apply('n1', 'n2', 'n3');
  const earlier = await keyOf('n2');
  t.ok(Date.parse(new X509Certificate(earlier).validTo) > Date.now() + (20 + 365) * dayMs);
  await parts().certificates.renew({ name: 'inner' }, admin);
  await eventually('the renewal', async () =>
    (await parts().certificates.get('inner')).nodes.every(({ state }) => state === 'current'),
  );
  await eventually('the old key to be deleted', async () => (await keyOf('n2')) !== earlier);
  const [second, third] = [await keyOf('n2'), await keyOf('n3')];
  for (const node of ['n2', 'n3']) await cluster.command(`node rm ${node} --keep-gossip-key`);
  t.match(await cluster.status(), 'n2 was removed, but its certificates stay valid while the spec lists it');

  await cluster.agents.stop('n3');
  await cluster.agents.start(
    3,
    (await parts().tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' })).token,
  );
  await eventually(
    'the former key of a host that has enrolled again',
    async () => (await ask(third)) === 400,
  );
  await eventually('its new key', async () => (await ask(await keyOf('n3'))) === 200);
  t.equal(await ask(second), 200, 'the other one is still a peer');

  await cluster.restart();
  await cluster.apply('n1', 'n3');
  await eventually('the refusal', async () => (await ask(second)) === 400);
  t.strictSame([await ask(earlier), await ask(third), await ask(await keyOf('n3'))], [400, 400, 200]);
  t.notMatch(await cluster.status(), 'stay valid');
});

t.test('a restored controller renews certificates while it holds rollouts', { skip }, async (t) => {
  const { parts, keyOf, dataDir, ...cluster } = await createCluster(t);
  await parts().certificates.issue({ name: 'inner', hosts: [], days: 15_000 / dayMs }, admin);
  await cluster.join(1, 2);
  await cluster.apply('n1');
  await cluster.restart(() => cp(dataDir, `${dataDir}.backup`, { recursive: true }));
  await eventually('the nodes', () => parts().nodes.sessions().length === 2);
  await cluster.apply('n1', 'n2');
  await cluster.restart(async () => {
    await rm(dataDir, { recursive: true });
    await cp(`${dataDir}.backup`, dataDir, { recursive: true });
  });
  await eventually('the hold', () => parts().holds.isHeld);
  const since = Date.now();
  await eventually(
    'the renewal',
    async () => Date.parse(new X509Certificate(await keyOf('n1')).validTo) > since + 15_000,
  );
  t.ok(parts().holds.isHeld);
});

t.test(
  'the CAs are renewed while running, and what knows the old ones keeps working',
  { skip },
  async (t) => {
    const { parts, ask, keyOf, ...cluster } = await createCluster(t, 3650 - 366);
    await cluster.join(1, 2);
    await cluster.apply('n1', 'n2');
    t.match(await cluster.status(), /The cluster's CA expires on .*shoal certificate renew-ca/);
    const [copy, key] = [`${cluster.credentials}.copy`, await keyOf('n2')];
    await cp(cluster.credentials, copy);
    await cluster.agents.stop('n2');
    t.match(await cluster.command('certificate renew-ca --yes'), { code: 0, stdout: 'valid until' });
    t.notMatch(await cluster.status(), 'renew-ca');
    t.ok(lastsYears((await readJson(cluster.credentials)).caPem));
    t.match(await cluster.command('node ls', copy), { code: 0 });
    // One returns, and one has a token from before.
    await cluster.join(2, 3);
    for (const node of ['n2', 'n3'])
      await eventually(`the CA on ${node}`, async () =>
        lastsYears((await readJson(cluster.identityFile(node))).caPem),
      );
    for (const node of ['n1', 'n2'])
      await eventually(`the CA for services on ${node}`, async () =>
        lastsYears(await readFile(join(cluster.directory, node, 'certificates/_ca.pem'), 'utf8')),
      );
    await eventually('the services', async () =>
      (await parts().certificates.get('inner')).nodes.every(({ state }) => state === 'current'),
    );
    t.strictSame([await ask(key), await ask(await keyOf('n2'))], [200, 200]);
    await cluster.restart();
    t.notMatch(await cluster.status(), 'renew-ca');
  },
);

t.test('the command and new nodes reach a controller that was off for a year', async (t) => {
  const cluster = await createCluster(t, 365);
  await cluster.join(1);
  t.match(await cluster.command('node ls'), { code: 0, stdout: 'n1' });
});

t.test('a node that knows only the expired CA returns', async (t) => {
  const cluster = await createCluster(t, 3651);
  t.match(await cluster.status(), 'The CA for services expired on');
  await cluster.join(1);
  await cluster.agents.stop('n1');
  await eventually('its absence', () => !cluster.parts().nodes.view('n1').connected);
  const file = cluster.identityFile('n1');
  await writeFile(file, JSON.stringify({ ...(await readJson(file)), caPem: cluster.firstCa }));
  await cluster.join(1);
  t.ok(lastsYears((await readJson(file)).caPem));
});
