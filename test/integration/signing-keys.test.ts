import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createLogger, isRolloutEnded, type KeySetView } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type Actor, startController } from '@shoal/controller';
import { createLocalJWKSet, type JSONWebKeySet, jwtVerify } from 'jose';
import t from 'tap';
import { Agents } from '../agents.js';
import { shoal, temporaryDirectory } from '../demo.js';

const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };
const [directory, network] = [await temporaryDirectory(t), await ownNetwork('127.121')];
/** While these files exist, the issuers refuse new keys, or leave the next key out of their answers. */
const [refusing, hiding] = [join(directory, 'refusing'), join(directory, 'hiding')];
/** `cacheTime` and `tokenLifetime`. */
const lastsMs = 1000;

/** A server that signs tokens, and reads its keys again on SIGHUP. */
const blueprint = `name: issuer
version: 1.0.0
description: Signs tokens
parameters:
  key: { type: string, description: Its keys }
steps:
  - id: program
    type: file
    path: "{{ service.directory }}/issuer.cjs"
    content: |
      const fs = require('node:fs');
      const read = () => JSON.parse(fs.readFileSync(__dirname + '/keys.json', 'utf8'));
      let held = read();
      process.on('SIGHUP', () => { held = read(); });
      const encoded = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
      require('node:http').createServer(({ url }, response) => {
        const { kid, privateKey: key } = held.set.keys.find(({ state }) => state === 'current');
        const text = encoded({ alg: 'ES256', kid }) + '.' + encoded({ sub: 'ann' });
        const signature = require('node:crypto').sign('sha256', Buffer.from(text), { key, dsaEncoding: 'ieee-p1363' });
        if (url === '/token') return response.end(text + '.' + signature.toString('base64url'));
        if (url === '/jwks') return response.end(fs.existsSync('${hiding}') ? JSON.stringify({ keys: [{ kid }] }) : held.set.jwks);
        response.writeHead(url === '/' + held.digest ? 200 : 404).end();
      }).listen(8080, '{{ node.address }}');
  - id: keys
    type: file
    path: "{{ service.directory }}/keys.json"
    mode: "0600"
    content: '{ "digest": "{{ digest }}", "set": {{ signingKeys[params.key] | json }} }'
    validate: [test, "!", -e, "${refusing}"]
    notify: reload
  - { id: run, type: service }
process: { command: ["{{ nodeBinary }}", "{{ service.directory }}/issuer.cjs"], reloadSignal: SIGHUP }
health: { url: "http://{{ node.address }}:8080/{{ files.keys.digest }}", interval: 50ms, healthyFor: 0s }
publishes: "{{ params.key }} http://{{ node.address }}:8080/jwks"
`;
const [publicFile, privateFile] = [join(directory, 'out/public.json'), join(directory, 'own/private.json')];
const key = { signingKey: 'login' };
const spec = JSON.stringify({
  cluster: 'shoal',
  signingKeys: { login: { algorithm: 'ES256', cacheTime: '1s', tokenLifetime: '1s' } },
  services: {
    issuer: { blueprint: 'issuer', nodes: ['n1', 'n2'], params: { key } },
    signer: {
      blueprint: 'jwks',
      nodes: ['n2'],
      params: { signingKey: key, path: `${privateFile}.pub`, privatePath: privateFile },
    },
    validator: {
      blueprint: 'jwks',
      nodes: ['n3'],
      params: { signingKey: { ...key, public: true }, path: publicFile },
    },
  },
});

await mkdir(join(directory, 'blueprints/issuer'), { recursive: true });
await writeFile(join(directory, 'blueprints/issuer/blueprint.yaml'), blueprint);
const controller = await startController({
  env: {},
  config: {
    dataDir: join(directory, 'controller'),
    blueprints: [join(directory, 'blueprints')],
    http: { listen: `${network}.1:0` },
    grpc: { listen: `${network}.1:0` },
    gossip: { listen: `${network}.1:9896` },
  },
  logger: createLogger({ name: 'controller', destination: { write: () => undefined } }),
});
t.teardown(() => controller.stop());
const { parts } = controller;
const agents = new Agents(t, { directory, network, controller: controller.addresses.grpc });
const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 3, createdBy: 'ann' });
for (const number of [1, 2, 3]) await agents.start(number, token);
await until('all nodes', () => parts.nodes.views().filter(({ connected }) => connected).length === 3);

const run = (line: string) =>
  shoal(
    directory,
    'key',
    ...line.split(' '),
    '--credentials',
    join(directory, 'controller/admin-credentials.json'),
  );
const view = (): KeySetView => parts.signingKeys.get('login');
const holder = (node: string) => view().holders.find((one) => one.node === node);
const ask = async (number: number, path: string): Promise<string> =>
  (await fetch(`http://${network}.1${number}:8080/${path}`)).text();
const settled = () =>
  until(
    'one confirmed key',
    () => view().keys.length === 1 && view().holders.every(({ state }) => state === 'confirmed'),
  );

async function apply(text: string): Promise<void> {
  const { revision } = await parts.specChanges.apply(
    { spec: text, file: 'cluster.yaml', reason: '', confirmed: true },
    admin,
  );
  await until('the rollout', async () => isRolloutEnded((await parts.rollouts.get(revision)).status));
  t.match(await parts.rollouts.get(revision), { status: 'succeeded' });
}

/** Checks each token again and again while it is valid, with a cached set. Returns the kids and the refusals. */
async function validate(fetchSet: () => Promise<string>, signal: AbortSignal) {
  const [kids, refused] = [new Set<unknown>(), [] as unknown[]];
  let tokens: { at: number; text: string }[] = [];
  let cached = { at: 0, text: '' };
  for (let round = 0; !signal.aborted; round += 1) {
    tokens.push({ at: Date.now(), text: await ask(1 + (round % 2), 'token') });
    if (Date.now() - cached.at >= lastsMs) cached = { at: Date.now(), text: await fetchSet() };
    tokens = tokens.filter(({ at }) => Date.now() - at < lastsMs);
    const set = createLocalJWKSet(JSON.parse(cached.text) as JSONWebKeySet);
    for (const { text } of tokens) {
      await jwtVerify(text, set).then(
        ({ protectedHeader }) => kids.add(protectedHeader.kid),
        (error) => refused.push(error),
      );
    }
    await delay(100);
  }
  return { kids: kids.size, refused };
}

await t.test('a plan stores nothing, and apply creates the first key', async (t) => {
  const plan = await parts.planner.plan({ spec, file: 'cluster.yaml', onNodes: true }, admin);
  t.strictSame(
    plan.nodes.map(({ note, differences }) => [
      note,
      differences.length > 0,
      differences.some(({ problem }) => problem),
    ]),
    Array(3).fill(['', true, false]),
  );
  t.strictSame(parts.signingKeys.list(), []);
  t.notOk(existsSync(join(directory, 'n1/certificates/_jwks.login')));
  await apply(spec);
  await settled();
  t.match(view().holders, [{ isFetched: true }, { isFetched: true }, { isFetched: false }, { node: 'n3' }]);
  t.equal((await run('show login --jwks')).stdout, readFileSync(publicFile, 'utf8'));
  t.match(JSON.parse(readFileSync(privateFile, 'utf8')), { keys: [{ kid: view().keys[0]?.kid, d: String }] });
  t.equal(statSync(privateFile).mode & 0o777, 0o600);
});

await t.test('no valid token is refused during ten rotations', async (t) => {
  const ended = new AbortController();
  const sources = [() => ask(1, 'jwks'), async () => readFileSync(publicFile, 'utf8')];
  const validators = Promise.all(sources.map((source) => validate(source, ended.signal)));
  t.match(await run('rotate login'), { code: 0, stdout: /^signing key login: \S{43} signs/ });
  for (let rotation = 2; rotation <= 10; rotation += 1) {
    await parts.signingKeys.rotate({ name: 'login' }, admin);
    await until('the new key to sign', () => view().keys.at(-1)?.state === 'current');
  }
  await settled();
  ended.abort();
  for (const { kids, refused } of await validators) {
    t.comment(`tokens of ${kids} keys were accepted`);
    t.ok(kids > 1);
    t.strictSame(refused, []);
  }
  t.equal(view().history.length, 10);
  await t.rejects(parts.rollouts.get(2), 'none of that was a revision');
  await until(
    'old files to be deleted',
    () => readdirSync(join(directory, 'n3/certificates/_jwks.login')).length === 1,
  );
});

await t.test("a node that is offline, or doesn't serve the new key, holds the rotation up", async (t) => {
  await agents.stop('n3');
  await writeFile(hiding, '');
  await parts.signingKeys.rotate({ name: 'login' }, admin);
  await until(
    'the measurement',
    () => holder('n1')?.state === 'differs' && holder('n3')?.state === 'offline',
  );
  t.match(view(), { waitsFor: ['n1', 'n2', 'n3'], keys: [{}, { state: 'next', dueAt: null }] });
  await rm(hiding);
  t.match(
    (await run('show login')).stdout,
    /next step +waiting for .*n3 to confirm.*n3 +validator +offline.* removed /s,
  );
  await agents.start(3);
  await settled();
});

await t.test('a service that refuses new keys keeps its own', async (t) => {
  const before = await ask(1, 'jwks');
  await writeFile(refusing, '');
  t.match(await run('rotate login'), {
    code: 7,
    stderr: /Service issuer on n\d refused the keys of login: issuer\/keys/,
  });
  t.equal(await ask(1, 'jwks'), before);
  await until('the refusals', () => holder('n1')?.state === 'failed' && holder('n2')?.state === 'failed');
  await rm(refusing);
});

await t.test('a leaked key is replaced at once, and only an unused set can be removed', async (t) => {
  t.match(await run('rotate login --now'), { code: 2, stderr: /will be refused.*--yes/s });
  t.match(await run('rotate login --now --yes'), { code: 0 });
  t.match(view(), { keys: { length: 1 }, history: [{ state: 'revoked' }, { state: 'revoked' }] });
  t.equal(await ask(2, 'jwks'), view().jwks);
  await t.rejects(parts.signingKeys.remove('login', admin), { message: /is used on n1, n2, n3/ });
  await apply('{ cluster: shoal, services: {} }');
  await until('no users', () => view().holders.length === 0);
  t.match(await run('rm login'), { code: 0 });
  t.strictSame(parts.signingKeys.list(), []);
});
