import { copyFile, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { type RunningController, startController } from '@shoal/controller';
import { t } from 'tap';
import { loginCode, onLaptop } from '../laptop.js';

const home = t.testdir();
const contextFile = join(home, '.config/shoal/contexts/shoal.json');
const password = 'seven herrings in a row';
const shoal = (line: string, env?: NodeJS.ProcessEnv) => onLaptop(t, home, line, env).ended;

/** A controller whose clock differs from the laptop's, and a browser in which `name` is logged in. */
async function cluster(name: string, offsetMs: number) {
  const clock = { offsetMs };
  const listen = { listen: '127.0.0.1:0' };
  const controller: RunningController = await startController({
    env: {},
    config: { dataDir: join(home, name), http: listen, grpc: listen, gossip: listen },
    logger: createLogger({ name: 'controller', level: 'silent' }),
    now: () => Date.now() + clock.offsetMs,
  });
  t.teardown(() => controller.stop());
  const { origin, searchParams } = new URL(controller.firstRunUrl ?? '');
  let cookie = '';
  const post = async (path: string, body: object) => {
    const headers = { cookie, 'content-type': 'application/json', 'x-shoal-csrf': '1', connection: 'close' };
    const response = await fetch(`${origin}/api/v1/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(await response.text());
    cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
    return (await response.json()) as Record<string, string>;
  };
  await post('first-run', { token: searchParams.get('token'), name, password });
  const logIn = async (line: string) => {
    const login = onLaptop(t, home, line);
    await post('account/cli-login/approve', { code: await login.printed(loginCode) });
    return login.ended;
  };
  return { ...controller, origin, clock, post, logIn };
}

const first = await cluster('Zoë', 120_000);
const second = await cluster('李明', -120_000);

t.test('a laptop whose clock is two minutes off logs in to two clusters and switches', async (t) => {
  const login = await first.logIn(`login ${first.origin}`);
  t.match(login, { code: 0, text: /Name +Zoë\nRole +admin/ });
  t.equal((await stat(contextFile)).mode & 0o777, 0o600);
  t.match(await second.logIn(`login ${second.origin} --context test`), { code: 0, text: '李明' });
  t.match(await shoal('context ls'), { text: /\* +test .*李明 +expires in 1[12]h/ });
  t.match(await shoal('whoami', { SHOAL_CONTEXT: 'shoal' }), { text: 'Zoë' });
  t.same(await shoal('complete -- status --context t'), { code: 0, text: 'test\n' });
  t.match(await shoal('context use shoa'), { code: 4, text: 'did you mean' });
  await shoal('context use shoal');
  t.match(await shoal('doctor'), { text: /ok +certificate +The certificate in .*shoal\.json/ });
  t.match(await shoal(`login ${first.origin} --fingerprint ${'0'.repeat(64)}`), {
    code: 3,
    text: 'expected fingerprint',
  });
});

t.test('a logout ends the session: for open streams, and for copies of the file', async (t) => {
  await copyFile(contextFile, join(home, 'copy.json'));
  const stream = onLaptop(t, home, 'events --follow');
  await stream.printed(/Zoë logged in from the command line/);
  t.match(await shoal('logout'), { code: 0, text: /^Logged out/ });
  t.notMatch(await readFile(contextFile, 'utf8'), 'PRIVATE KEY');
  t.match(await shoal('status'), { code: 3, text: 'shoal login --context shoal' });
  t.match(await shoal('whoami --credentials copy.json'), { code: 3, text: 'has ended' });
  t.match(await stream.ended, { code: 3, text: 'was ended' });
  t.match(await first.logIn('login --context shoal'), { code: 0 });
});

t.test("an API token is only sent to its own cluster's controller", async (t) => {
  const { token } = await first.post('api-tokens', { name: 'ci', role: 'viewer' });
  const whoami = (server?: string) => shoal('whoami', { SHOAL_TOKEN: `${token}\n`, SHOAL_SERVER: server });
  t.match(await whoami(first.addresses.grpc), { code: 0, text: /token:ci\nRole +viewer/ });
  t.match(await whoami(second.addresses.grpc), { code: 3, text: /than the API token\n.*Nothing was sent/ });
  t.match(await whoami(), { code: 2, text: 'SHOAL_SERVER' });
  t.match(await whoami(first.origin), { code: 2, text: 'found a URL' });
});

t.test("the controller's CA is printed with a login, an API token or the host's credentials", async (t) => {
  const { caPem } = JSON.parse(await readFile(first.credentialsFile, 'utf8'));
  const { token } = await first.post('api-tokens', { name: 'reader', role: 'viewer' });
  const byToken = { SHOAL_TOKEN: token, SHOAL_SERVER: first.addresses.grpc };
  for (const env of [{}, byToken, { SHOAL_CREDENTIALS: first.credentialsFile }])
    t.same(await shoal('controller ca', env), { code: 0, text: `${caPem.trim()}\n` });
  t.same(JSON.parse((await shoal('controller ca --json', byToken)).text), {
    pem: `${caPem.trim()}\n`,
    fingerprint: JSON.parse((await shoal('whoami --json')).text).fingerprint,
    serverName: 'controller.shoal',
  });
  const ofOther = await shoal('controller ca', { ...byToken, SHOAL_SERVER: second.addresses.grpc });
  t.equal(ofOther.code, 3, "another cluster's CA is refused");
  t.notMatch(ofOther.text, 'BEGIN CERTIFICATE');
});

t.test('copies of admin-credentials.json find the controller, until they are revoked', async (t) => {
  for (const round of ['original', 'rotated']) {
    const file = JSON.parse(await readFile(first.credentialsFile, 'utf8'));
    await writeFile(
      join(home, round),
      JSON.stringify({ ...file, server: second.addresses.grpc, otherServers: [file.server] }),
    );
    t.match(await shoal(`controller rotate-credentials --yes --credentials ${round}`), { code: 0 });
    t.match(await shoal(`whoami --credentials ${round}`), { code: 3, text: 'was revoked' });
  }
  t.match(await shoal('whoami'), { code: 0 }, "logins aren't affected");
});

t.test('an expired login shows what to type, and can be removed', async (t) => {
  second.clock.offsetMs += 12 * 3_600_000;
  t.match(await shoal('status --context test'), {
    code: 3,
    text: /has expired\nLog in again: shoal login --context test/,
  });
  t.same(await shoal('context rm test'), { code: 0, text: 'Removed the context test.\n' });
});

t.test('without the controller, a logout deletes the key and warns', async (t) => {
  await first.stop();
  t.match(await shoal('logout'), { code: 0, text: "wasn't ended on the controller" });
  t.notMatch(await readFile(contextFile, 'utf8'), 'PRIVATE KEY');
});
