import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { AuditEntry } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';

const host = `${await ownNetwork('127.67')}.1`;
const dataDir = join(t.testdirName, 'data');
const on = (port: number) => ({ listen: `${host}:${port}` });
const cwd = t.testdir({
  'controller.yaml': JSON.stringify({ dataDir, http: on(9897), grpc: on(9898), gossip: on(9896) }),
});
const env = { SHOAL_CREDENTIALS: join(dataDir, 'admin-credentials.json'), HOME: cwd };
const argv = (args: string) => [programFile(), ...args.split(' ')];

function shoal(args: string) {
  const { status, stdout, stderr } = spawnSync(process.execPath, argv(args), { cwd, env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

async function running(args: string, ready: string) {
  const child = spawn(process.execPath, argv(args), { cwd, env, stdio: ['ignore', 'pipe', 'ignore'] });
  const ended = once(child, 'exit');
  const run = { output: '', kill: () => (child.kill('SIGKILL') ? ended : undefined) };
  child.stdout.on('data', (data) => {
    run.output += data;
  });
  t.teardown(run.kill);
  await until(ready, () => run.output.includes(ready));
  return run;
}

const entriesIn = (text: string): AuditEntry[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
const startController = () => running('controller run --config controller.yaml', 'controller started');
let controller = await startController();

const headers = { 'content-type': 'application/json', 'x-shoal-csrf': '1', cookie: '' };
const post = (path: string, input: object) =>
  fetch(`http://${host}:9897/api/v1/${path}`, { method: 'POST', headers, body: JSON.stringify(input) });
const token = /token=([\w-]+)/.exec(controller.output)?.[1];
const first = await post('first-run', { token, name: 'ann', password: 'seven herrings in a row' });
headers.cookie = first.headers.getSetCookie()[0]?.split(';')[0] ?? '';
const setSecret = (name: string) => post(`secrets/${name}`, { value: 'hunter2hunter2' });

t.test('entries are filtered and paged, and control characters stay text', async (t) => {
  await setSecret('evidence');
  await post(`tokens/${encodeURIComponent('a\n\u001b[2J\u009b\u202e')}/revoke`, {});
  const { stdout, stderr } = shoal('audit --user ann --since 1h --until 0s -n 1');
  t.match(stdout, /^\S+ \S+ {2}ann +127\S+ +failed +token.revoke +[ -~]+\\u009b\\u202e[ -~]+\n$/);
  const older = shoal(`audit --json --result ok --operation secret ${/--before \w+/.exec(stderr)?.[0]}`);
  t.match(entriesIn(older.stdout), [{ input: { name: 'evidence' }, credential: { kind: 'session' } }]);
  t.match(shoal('audit --since yesterday'), { status: 2, stderr: /neither a duration/ });
});

t.test('real passwords, tokens, links, keys and licenses stay out of the log', async (t) => {
  const license = await (await TestVendor.create()).issue({ tier: 'premium' });
  const secrets = [
    String(token),
    headers.cookie,
    'seven herrings in a row',
    'hunter2hunter2',
    license.trim(),
  ];
  for (const [path, input] of [
    ['tokens', {}],
    ['api-tokens', { name: 'ci', role: 'viewer' }],
    ['users', { name: 'bob', role: 'viewer' }],
    ['backups/key', {}],
  ] as const) {
    const response = await post(path, input);
    t.equal(response.status, 200, path);
    const output = (await response.json()) as Record<string, string>;
    const secret = String(output['token'] ?? output['url'] ?? output['key']).trim();
    secrets.push(secret);
    await post('spec/apply', { spec: 'services: hunter2hunter2', reason: secret });
  }
  await post('license', { text: license });
  await post('login', { name: 'hunter2hunter2', password: 'seven herrings in a row' });
  await fetch(`http://${host}:9897/api/v1/tokens?token=${token}`, { method: 'POST' });
  const { stdout } = shoal('audit --all --json');
  t.match(stdout, /x-shoal-csrf is missing.*session.login.*"refused".*license.install.*spec.apply/s);
  t.same(
    secrets.filter((secret) => stdout.includes(secret.slice(-14))),
    [],
  );
});

t.test('after kill -9 amid changes, the chain is intact and a follower misses nothing', async (t) => {
  const follower = await running('audit -f --json --operation secret --result ok', 'evidence');
  const requests = Array.from({ length: 60 }, (_, index) => setSecret(`s${index}`).catch(() => undefined));
  await Promise.race(requests);
  await controller.kill();
  const confirmed = (await Promise.all(requests)).filter((response) => response?.ok).length;
  controller = await startController();
  await setSecret('last');
  await until('the last entry', () => follower.output.includes('"last"'));
  await follower.kill();
  const all = entriesIn(shoal('audit --all --json --operation secret --result ok').stdout);
  t.same(entriesIn(follower.output), all.reverse());
  t.ok(all.length >= confirmed + 2);
  t.match(shoal('audit verify'), { status: 0, stdout: /is intact.*head +\d+:[0-9a-f]{32}/s });
});

t.test("an edit of the store's file is reported until it is accepted", async (t) => {
  await controller.kill();
  const file = join(dataDir, 'store', 'data.mdb');
  const text = await readFile(file, 'latin1');
  await writeFile(
    file,
    text.replaceAll('"evidence"},"outcome":"ok"', '"harmless"},"outcome":"ok"'),
    'latin1',
  );
  controller = await startController();
  await until('the check at the start', () => controller.output.includes('audit log failed its check'));
  const authorization = `Bearer ${(await readFile(join(dataDir, 'metrics-token'), 'utf8')).trim()}`;
  const metrics = await fetch(`http://${host}:9897/metrics`, { headers: { authorization } });
  t.match(await metrics.text(), /^shoal_audit_problems 1$/m);
  t.match(shoal('status').stdout, /audit log failed its check/);
  t.match(shoal('audit verify'), { status: 7, stdout: /Entry \d+ was changed/ });
  t.match(shoal('audit accept --reason test --yes'), { status: 0, stdout: /no new problems/ });
});
