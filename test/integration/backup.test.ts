import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { needs } from '@shoal/common/testing/needs';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';

const listen = { listen: '127.61.7.1:0' };
const dataDir = join(t.testdirName, 'data');
const cwd = t.testdir({
  'controller.yaml': JSON.stringify({ dataDir, http: listen, grpc: listen, gossip: listen }),
});
const credentials = join(dataDir, 'admin-credentials.json');
const restore = 'restore cluster.age --key key --config controller.yaml';

function shoal(args: string, input = '') {
  const env = { SHOAL_CREDENTIALS: credentials, USER: 'ann' };
  const { status, stdout, stderr } = spawnSync(process.execPath, [programFile(), ...args.split(' ')], {
    cwd,
    env,
    input,
    encoding: 'utf8',
  });
  return { status, stdout, stderr };
}

/** Returns the function that stops it. */
async function runController(): Promise<() => Promise<unknown>> {
  const args = [programFile(), 'controller', 'run', '--config', 'controller.yaml'];
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(child, 'exit');
  await until('the controller', () => existsSync(credentials));
  return () => {
    child.kill();
    return ended;
  };
}

const secrets = (): string[] =>
  JSON.parse(shoal('secret ls --json').stdout).map(({ name }: { name: string }) => name);

let stop = await runController();
t.teardown(() => stop());

t.test('a backup is saved, checked and shown in the status', async (t) => {
  shoal('secret set first', 'hunter2hunter2');
  t.match(shoal('backup --output cluster.age'), { status: 0, stdout: /Saved and checked: cluster.age/ });
  t.equal((await stat(join(cwd, 'cluster.age'))).mode & 0o777, 0o600);
  t.match(
    shoal('status').stdout,
    /backup +controller: last good one .*, next (now|in .*), only on its host; not restored yet\n.*key was never exported/s,
  );
  await writeFile(join(cwd, 'key'), shoal('backup key').stdout);
  t.notMatch(shoal('status').stdout, /never exported/);
  t.match(shoal('backup verify cluster.age --key key'), { status: 0, stdout: /secrets +1\n/ });
  t.match(shoal('backup').stdout, /Saved and checked: shoal-backup-\d{8}T\d{6}Z.age/);
});

t.test('the age program opens it', { skip: needs('age') }, async (t) => {
  const { stdout } = spawnSync('age', ['-d', '-i', 'key', 'cluster.age'], { cwd });
  t.match(gunzipSync(stdout).toString(), /^\{"type":"shoal-backup".*"cluster\/identity"/s);
});

t.test('mistakes leave no file behind', async (t) => {
  const before = await readdir(cwd);
  t.match(shoal('backup --output no/such.age'), { status: 5, stderr: /no\/such.age can't be written/ });
  t.match(shoal('backup --output -'), { status: 2 });
  t.match(shoal('backup lst'), { status: 2 });
  t.match(shoal(restore), { status: 2, stderr: /--yes/ });
  t.same(await readdir(cwd), before);
});

t.test('a running controller restarts with the restored data, and that can be undone', async (t) => {
  shoal('secret set second', 'hunter3hunter3');
  const { running, replaced, configuration } = JSON.parse(shoal(`${restore} --yes --json`).stdout);
  t.equal(running, true);
  t.same(secrets(), ['first']);
  t.same(await readFile(configuration), await readFile(join(cwd, 'controller.yaml')));
  await until('the event', () => /was restored to its state of/.test(shoal('events').stdout));
  t.match(shoal(`restore ${replaced} --config controller.yaml --yes`), { status: 0 });
  t.same(secrets(), ['first', 'second']);
});

t.test('a damaged store is replaced, even without credentials', async (t) => {
  await stop();
  const store = join(dataDir, 'store/data.mdb');
  for (const damage of [() => truncate(store, 8192), () => writeFile(store, Buffer.alloc(50_000, 7))]) {
    await damage();
    t.match(shoal(`${restore} --yes`), { status: 0, stdout: /isn't running/ });
  }
  stop = await runController();
  t.same(secrets(), ['first']);
});

t.test("a new installation's empty cluster is replaced while it runs", async (t) => {
  await stop();
  await rm(dataDir, { recursive: true });
  stop = await runController();
  t.match(shoal(`${restore} --yes`), { status: 0, stdout: /is running/ });
  t.same(secrets(), ['first']);
  t.match(JSON.parse(shoal('status --json').stdout), {
    backup: { lastGoodAt: Number },
    notices: { length: 0 },
  });
});

t.test("a restore doesn't revive a revoked API token", async (t) => {
  const [kept, revoked] = ['kept', 'revoked'].map((name) => shoal(`api-token create ${name}`).stdout.trim());
  const whoIs = (token = '') => {
    const env = { SHOAL_TOKEN: token, SHOAL_SERVER: JSON.parse(readFileSync(credentials, 'utf8')).server };
    return spawnSync(process.execPath, [programFile(), 'whoami'], { env, encoding: 'utf8' });
  };
  shoal('backup --output tokens.age');
  await writeFile(join(cwd, 'key'), shoal('backup key').stdout);
  shoal('api-token revoke revoked');
  t.match(
    shoal('restore tokens.age --key key --config controller.yaml --yes').stdout,
    'API tokens are suspended',
  );
  t.match(shoal('status').stdout, 'API tokens from a backup are suspended: kept, revoked');
  t.equal(shoal('api-token resume kept').stdout, 'kept is active\n');
  await stop();
  await rm(credentials);
  stop = await runController();
  t.match(whoIs(kept), { status: 0, stdout: 'token:kept' });
  t.match(whoIs(revoked).stderr, 'The API token revoked is suspended, because a backup was restored');
});
