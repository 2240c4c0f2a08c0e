import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type StatusView, sha256 } from '@shoal/common';
import { allLines, filesIn, openLogs } from '@shoal/controller/testing/logs';
import { open } from 'lmdb';
import { TOTP } from 'otpauth';
import t from 'tap';
import { checkContents, checkSpecApplies } from './released-contents.js';
import { clientOf, clockOf, opened, releases, unpacked } from './released-data.js';

// This version opens the data directory of each release.

const [first, second, third, fourth, fifth] = releases;
const apiToken =
  'shoal_api_J3_qNR9eqGfai3N7TQclYv9atEM7eVZqjChaoHgh1mpK-U_ngnHeeRhCXNu0AZ_XKDvpbe1JZTHMEuLPqutQvtFKWPGAUOJmnPRjabAT2Y8';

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

for (const release of releases) {
  t.test(`${release.commit}: its data is copied, opens whole, and its spec applies`, async (t) => {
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

    const client = await checkContents(t, release, controller);
    const { get, post } = client;
    t.match(JSON.stringify(await get('/logs?node=node-3&limit=100')), /curl/);
    await checkSpecApplies(t, client);

    const empty = `cluster: ${release.cluster}\nservices: {}\n`;
    const removed = await post('/spec/apply', { spec: empty });
    t.match(removed, { error: { reason: 'apply-unconfirmed' } }, 'pipelines must confirm a removal');
    t.match(await post('/spec/apply', { spec: empty, confirmed: true }), { revision: 5 });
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

t.test('bc860c9f: its pins and the state of its off-site backups are still there', async (t) => {
  const { get, logIn } = clientOf(await opened(t, fifth));
  await logIn('ann');
  const { backup, dataBackups, notices } = await get<StatusView>('/status');
  t.hasStrict(backup, {
    destination: 'https://127.63.0.1:8443/backups/controller',
    lastGoodAt: 1799162734908,
    leftHostAt: 1799162734908,
  });
  t.hasStrict(dataBackups, [
    { service: 'shop', state: 'ok', leftHostAt: 1799162717000 },
    { service: 'blog', state: 'unmanaged' },
  ]);
  t.match(
    notices.find(({ code, subject }) => code === 'blueprint-faulty' && subject?.name === 'blog-edge'),
    { text: 'haproxy@1.4.0' },
  );
  t.match(await get('/services/blog'), { blueprint: 'app@1.1.0' });
});
