import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createProgram } from '@shoal/cli';
import { sha256 } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { allLines, filesIn, openLogs } from '@shoal/controller/testing/logs';
import { Gossip, Keyring } from '@shoal/gossip';
import { open } from 'lmdb';
import { TOTP } from 'otpauth';
import t from 'tap';
import { Agents } from '../agents.js';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';
import { root } from '../runner/repository.js';
import { type ApiDocument, apiLines, type Schema, schemaLines } from './api-lines.js';
import {
  clientOf,
  clockOf,
  linesOf,
  logger,
  network,
  opened,
  releases,
  textOf,
  unpacked,
} from './released-data.js';

const [first, second, third, fourth] = releases;
const apiToken =
  'shoal_api_J3_qNR9eqGfai3N7TQclYv9atEM7eVZqjChaoHgh1mpK-U_ngnHeeRhCXNu0AZ_XKDvpbe1JZTHMEuLPqutQvtFKWPGAUOJmnPRjabAT2Y8';

const missing = (from: Iterable<string>, present: ReadonlySet<string>): string[] =>
  [...from].filter((line) => !present.has(line));

/** Everything in the store of a data directory, or of a copy, read without the controller's code. */
async function entriesIn(directory: string): Promise<string[]> {
  const store = open({ path: join(directory, 'store'), maxDbs: 4 });
  const entries = ['data', 'meta'].flatMap((name) =>
    [...store.openDB({ name, encoding: 'binary', keyEncoding: 'binary' }).getRange()].map(
      ({ key, value }) => `${String(key)} ${value.toString('latin1')}`,
    ),
  );
  await store.close();
  return entries;
}

t.test('released audit entries are imported into the chain', async (t) => {
  const { auditKeeper } = (await opened(t, first)).parts;
  const { problems, imported } = await auditKeeper.verify();
  t.same(problems, []);
  t.ok(imported >= 3);
});

t.test('released log lines are found by words and fields, also after they were packed', async (t) => {
  const dir = join(await unpacked(t, first), 'logs');
  const written = (await readFile(join(dir, 'node-3/0000000001.seg'), 'utf8'))
    .split('\n')
    .filter((line) => line.startsWith('['))
    .map((line) => JSON.parse(line) as [number, number, string, string, string, Record<string, string>?])
    .filter(([, , , , line, fields]) => line.includes('curl') && fields?.['status'] === '200');
  const storage = await openLogs(t, dir);
  await storage.retain();
  t.same([filesIn(dir, '.pack').length, filesIn(dir, '.seg').length], [3, 0]);
  const lines = await allLines(storage, { node: 'node-3', search: 'curl status=200' });
  t.ok(lines.length > 0);
  t.same(
    lines.map(({ at, service, source, line, fields }) => [at, service, source, line, fields]),
    written.map(([, ...stored]) => stored),
  );
});

t.test('every command and flag still exists', async (t) => {
  const present = new Set<string>();
  const add = (command: ReturnType<typeof createProgram>, path: string): void => {
    present.add(path);
    for (const argument of command.registeredArguments) {
      const name = argument.name();
      present.add(`${path} ${argument.required ? `<${name}>` : `[${name}]`}`);
    }
    for (const alias of command.aliases()) present.add(`${path} (${alias})`);
    for (const { flags } of command.options) present.add(`${path} ${flags}`);
    for (const one of command.commands) add(one, `${path} ${one.name()}`);
  };
  add(createProgram(), 'shoal');
  for (const release of releases) {
    const known = await linesOf(release, 'commands.txt');
    t.ok(known.length > 200);
    t.same(missing(known, present), [], release.commit);
  }
});

for (const release of releases) {
  t.test(`${release.commit}: data is copied and opens; the API has all its fields`, async (t) => {
    const dataDir = await unpacked(t, release);
    const stored = await entriesIn(dataDir);
    const controller = await opened(t, release, dataDir);
    const copies = await readdir(join(dataDir, 'copies'));
    t.match(copies, { length: 1, 0: new RegExp(`-${release.version}-\\d+$`) });
    t.ok(stored.length > 30);
    t.same(
      await entriesIn(join(dataDir, 'copies', copies[0] ?? '')),
      stored,
      'the copy is from before the first write',
    );

    const { get, post, logIn } = clientOf(controller);
    t.equal(await logIn('ann'), 200, 'the user logs in');
    const { revisions } = await get<{ revisions: unknown[] }>('/revisions');
    t.match(revisions, [
      { number: 3, reason: 'third', author: release.author, status: 'active' },
      { number: 2, reason: 'second', status: 'superseded' },
      { number: 1, reason: 'demo', status: 'superseded' },
    ]);
    const { spec } = await get<{ spec: string }>('/revision?number=3');
    t.match(spec, release.note);
    const { blueprints } = await get<{ blueprints: { name: string; version: string }[] }>('/blueprints');
    t.ok(blueprints.some(({ name, version }) => name === 'note' && version === '1.2.3'));
    const note = { name: 'note-text', version: release.secretVersion };
    const { secrets } = await get<{ secrets: unknown[] }>('/secrets');
    t.match(secrets.at(-1), note);
    t.match(await get('/nodes/node-2'), { site: release.site, drainAsked: ['*'], running: { revision: 3 } });
    const logs = await get<unknown>('/logs?node=node-3&limit=100');
    t.match(JSON.stringify(logs), /curl/);
    // This includes decrypting the secret.
    t.match(await post('/spec/plan', { spec }), { nodes: [{}, {}, {}] });

    const empty = `cluster: ${release.cluster}\nservices: {}\n`;
    const removed = await post('/spec/apply', { spec: empty });
    if (release === first)
      t.match(removed, { revision: 4, warnings: [/removes the service/] }, 'pipelines need no confirmation');
    else {
      t.match(removed, { error: { reason: 'apply-unconfirmed' } }, 'pipelines must confirm a removal');
      t.match(await post('/spec/apply', { spec: empty, confirmed: true }), { revision: 4 });
    }

    const document = await get<ApiDocument>('/openapi.json');
    const before = apiLines(JSON.parse(await textOf(release, release.openApi)) as ApiDocument);
    const now = apiLines(document);
    t.ok(before.accepted.size > 100 && before.answered.size > 300);
    t.same(missing(before.accepted, now.accepted), [], 'it still accepts the same input');
    t.same(missing(before.answered, now.answered), [], 'it still returns the same fields');
    const known = [...now.demanded].filter((line) =>
      before.accepted.has(line.split(' ').slice(0, 2).join(' ')),
    );
    // A new object may require its own fields, as long as it isn't required itself.
    const isInNewObject = (line: string): boolean => {
      const parent = line.slice(0, line.lastIndexOf('.'));
      return / \.\w+$/.test(parent) && ![...before.accepted].some((one) => one.startsWith(parent));
    };
    t.same(
      missing(
        known.filter((line) => !isInNewObject(line)),
        before.demanded,
      ),
      [],
      'it requires no additional input',
    );
  });
}

t.test('ef3ba15e: what format 2 added is still there, and works', async (t) => {
  const controller = await opened(t, second);
  const { get, post } = clientOf(controller, {
    cookie: 'shoal_session=jyQ7AfjpdBm7SOYERFQV3b2ZhnzvAM6IQyLilWBgoh8',
  });
  const scope = { sites: ['demo'], services: ['web'] };
  const usedBy = [{ service: 'note', nodes: ['node-1'] }];
  const answers = {
    '/users': {
      users: [
        { name: 'ann', role: 'admin' },
        { name: 'ben', role: 'operator', scope },
        { name: 'cleo', role: 'viewer', hasSecondFactor: true },
        { name: 'dan', state: 'disabled' },
      ],
    },
    '/api-tokens': { tokens: [{ name: 'ci', state: 'active', issuedBy: 'ann', expiresAt: 1806132503314 }] },
    '/tokens': { tokens: [{ id: 'f21db10404', usesLeft: 1, state: 'active' }] },
    '/secrets': { secrets: [{ name: 'db-password', version: '145dcad234160494' }, { usedBy }] },
    '/certificates': {
      certificates: [
        { name: 'internal', source: 'cluster', hosts: ['note.internal'], usedBy },
        { name: 'shop', source: 'imported', chain: [{ serial: '1c369da16d0f37686c19919514b48427500feaa6' }] },
      ],
    },
    '/signing-keys/login': {
      keys: [
        { kid: 'oaWwy1LjhtAEqWZM4eNPrG9_f6an0JKgMUzRhoFcI3A', state: 'current' },
        { kid: 'tw-g9rm12nOBZCE1tiHJ69Anhn3r3TiskiqF73Ve4zs', state: 'next', dueAt: 1798360373325 },
      ],
    },
    '/gossip-keys': { keys: [{ fingerprint: 'cc09d4bedad4cf55', state: 'primary' }] },
    '/bans': { bans: [{ network: '192.0.2.7/32', reason: 'scanner' }, { network: '198.51.100.0/24' }] },
    '/audit/verify': { entries: 39, imported: 0, head: '39:4f40564d0a344baf237838909132e142' },
    [`/timeline?until=${second.stoppedAt}`]: {
      events: [{ kind: 'drain', node: 'node-2', by: 'ann' }, { kind: 'signing-key' }],
    },
    '/services/api': { count: 2, nodes: [{ node: 'node-2', state: 'draining' }, { node: 'node-3' }] },
    '/rollouts': { rollouts: [3, 2, 1].map((revision) => ({ revision, status: 'succeeded', batches: 3 })) },
    '/logs?limit=1': { lines: [{ node: 'node-3', at: 1798356771950, fields: { path: '/curl' } }] },
    '/traffic?by=node': { groups: [3, 2, 1].map((n) => ({ name: `node-${n}`, total: { requests: n + 1 } })) },
    '/stats?node=node-1&metrics=memory.total_bytes&points=1': {
      series: [{ points: [[1798356672280, 25273536512]] }],
    },
  };
  for (const [path, answer] of Object.entries(answers)) t.hasStrict(await get(path), answer, path);
  for (const days of [0.01, 1, 30]) {
    const since = second.stoppedAt - days * 86_400_000;
    const traffic = await get(`/traffic?since=${since}`);
    t.hasStrict(traffic, { groups: [{ name: 'web', total: { requests: 9, errors: 0 } }] });
    t.notMatch(JSON.stringify(traffic), 'statuses', 'it stored no status classes, so they are unknown');
  }
  t.same((await controller.parts.auditKeeper.verify()).problems, [], 'the audit chain is intact');
  t.match(
    await post('/certificates/internal/renew', {}),
    { name: 'internal', version: /^(?!25839b28d4154db4)/ },
    'the CA for services still signs',
  );

  const pipeline = clientOf(controller, { authorization: `Bearer ${apiToken}` });
  t.match(
    await pipeline.get('/services'),
    { services: { length: 1, 0: { name: 'web' } } },
    'a token keeps its scope',
  );
  const { logIn } = clientOf(controller);
  const code = new TOTP({ secret: 'CDDYDHE4S3HX5LF2VIBUYJVZRDOGZIPX' }).generate({
    timestamp: clockOf(second)(),
  });
  t.equal(await logIn('cleo', { code }), 200, 'the authenticator app still works');
});

t.test('46fb25b1: its tasks, Git source, settings and idempotency keys are still there', async (t) => {
  const controller = await opened(t, third);
  const { get, logIn } = clientOf(controller);
  await logIn('ann');
  const run = { id: '243fa560d365', node: 'node-3', result: 'succeeded', startedAt: 1798729012103 };
  const answers = {
    '/tasks': { tasks: [{ service: 'jobs', name: 'greet', schedule: '30 3 1 1 *', lastRun: run }] },
    '/services/jobs/task-runs': { runs: [run] },
    '/git': {
      source: {
        role: 'viewer',
        scope: { services: ['web'] },
        folder: 'deploy',
        hasWebhook: true,
        paused: null,
        running: { commit: { id: '056ee1b8104e5e19c838d711bb0f6c752c022ae3' }, revision: 3 },
        waiting: { commit: { id: '977f392e518930c900330d87b7df2033f8558a08' }, reason: 'review' },
      },
    },
    '/settings/alerts': { settings: { receivers: [{ webhook: { host: '127.0.0.1:9' } }] }, problem: null },
    '/settings/backup': { settings: { folder: 'backups', every: '30d' }, problem: null },
  };
  for (const [path, answer] of Object.entries(answers)) t.hasStrict(await get(path), answer, path);
  t.same((await controller.parts.auditKeeper.verify()).problems, [], 'the audit chain is intact');
  const retry = clientOf(controller, {
    authorization:
      'Bearer shoal_api_mQ65skBXAmV50TJDhmcoXj8wcmSD6QpzxUSqWtKY25uC7gFiUetHNi2PwChvuYSDhYxz7RM3IV8AhnRS38lIZHU77raLN-JgF_JvcHN598or',
    'idempotency-key': 'first-ban',
  });
  t.hasStrict(
    await retry.post('/bans', { networks: ['192.0.2.7'], reason: 'scanner' }),
    { bans: [{ decidedAt: 1798729019160 }] },
    'a retry across the upgrade gets the first answer',
  );
});

t.test('bb5e8e59: logs in blocks are whole, in a pack and in an open segment', async (t) => {
  const dir = join(await unpacked(t, fourth), 'logs');
  t.same([filesIn(dir, '.pack').length, filesIn(dir, '.seg').length], [1, 2]);
  const storage = await openLogs(t, dir);
  const found = async (search: string): Promise<string[]> =>
    (await allLines(storage, { node: 'node-1', search })).map(({ line }) => line);
  const lineOf = (number: number): string => `line ${number} ${sha256(String(number))}`;
  t.strictSame(
    await found(''),
    Array.from({ length: 2700 }, (_, index) => lineOf(index + 1)),
  );
  for (const number of [7, 2600]) t.strictSame(await found(sha256(String(number))), [lineOf(number)]);
});

t.test('every metric still exists, with its type', async (t) => {
  const directory = await temporaryDirectory(t);
  const { addresses, parts } = await controllerFor(t, { directory, network, logger });
  const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await new Agents(t, { directory, network, controller: addresses.grpc }).start(1, token);
  const bearer = (await readFile(join(directory, 'controller/metrics-token'), 'utf8')).trim();
  const pageOf = async (address: string): Promise<string> =>
    (await fetch(`http://${address}/metrics`, { headers: { authorization: `Bearer ${bearer}` } })).text();
  const agent = `${network}.11:9899`;
  await until('the agent to gossip', async () => /^\w+_members_alive 2/m.test(await pageOf(agent)), {
    intervalMs: 200,
  });
  const pages = `${await pageOf(agent)}\n${await pageOf(addresses.http)}`;
  const present = new Set(pages.match(/(?<=^# TYPE ).*/gm));
  for (const release of releases.slice(1))
    t.same(missing(await linesOf(release, 'metrics.txt'), present), [], release.commit);
});

t.test('configuration files still have all their keys', async (t) => {
  for (const release of releases.slice(1)) {
    const schemas: Record<string, Schema> = JSON.parse(await textOf(release, 'schemas.json.gz'));
    t.equal(Object.keys(schemas).length, 4);
    for (const [name, schema] of Object.entries(schemas)) {
      const before = schemaLines(name, schema);
      const now = JSON.parse(await readFile(join(root, 'docs/schemas', name), 'utf8'));
      t.ok(before.size > 20);
      t.same(missing(before, schemaLines(name, now)), [], `${release.commit} ${name}`);
    }
  }
});

t.test('@shoal/gossip still has all its exports, also types and methods', async (t) => {
  const present = new Set<string>();
  for (const entry of ['@shoal/gossip', '@shoal/gossip/sim']) {
    const declared = await readFile(new URL(import.meta.resolve(entry).replace(/js$/, 'd.ts')), 'utf8');
    for (const [name] of declared.matchAll(/\w+(?=,| \})/g)) present.add(`${entry} type ${name}`);
    for (const name of Object.keys(await import(entry))) present.add(`${entry} value ${name}`);
  }
  for (const { name, prototype } of [Gossip, Keyring])
    for (const member of Object.getOwnPropertyNames(prototype)) present.add(`${name}.${member}`);
  for (const release of releases.slice(1))
    t.same(missing(await linesOf(release, 'exports.txt'), present), [], release.commit);
});
