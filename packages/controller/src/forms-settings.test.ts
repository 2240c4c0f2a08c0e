import { readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority, type SettingsName, type SettingsView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type RunningController, startController } from './controller.js';
import { admin, fixture, options, start } from './controller.test.support.js';
import { startControllers } from './controllers.test.support.js';
import { restoreBackup } from './host-commands.js';
import { startWebServer } from './observe/alerts/delivery/servers.test.support.js';
import { startOidcProvider } from './people/sso/oidc-provider.test.support.js';
import { publicUrl, Visitor } from './people/sso.test.support.js';

const ca = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
const { certificatePem: cert, keyPem: key } = await ca.issueServer({ hosts: ['127.0.0.1'], days: 1 });
const { signal } = new AbortController();
const call = <T>({ parts }: RunningController, operation: string, input: object = {}) =>
  parts.operations().call(operation, input, admin, signal) as Promise<T>;
const get = (controller: RunningController, name: SettingsName) =>
  call<SettingsView>(controller, 'setting.get', { name });
const set = (controller: RunningController, name: SettingsName, settings: object, more = {}) =>
  call<SettingsView>(controller, 'setting.set', { name, settings, ...more });

const refused = (reason: string) => ({ reason, message: /./ });

async function everythingStored({ parts }: RunningController): Promise<string> {
  let text = '';
  for await (const { value } of parts.store.snapshot()) text += Buffer.from(value).toString();
  return text;
}

/** A receiver whose address and token are secret. `test` returns what a test message brought to it. */
async function webhook(t: Test) {
  const server = await startWebServer(t);
  const settings = {
    receivers: [{ webhook: `http://${server.address}/PLANTED-path`, token: 'PLANTED-token' }],
  };
  const test = async (controller: RunningController) => {
    await call(controller, 'alert.test');
    const last = server.requests.at(-1);
    return [last?.path, last?.headers.authorization];
  };
  return { server, settings, test, expected: ['/PLANTED-path', 'Bearer PLANTED-token'] };
}

t.test('a receiver that is set at run time gets an alert, and its secrets stay sealed', async (t) => {
  const controller = await start(t, fixture(t));
  const { server, settings, test, expected } = await webhook(t);
  const view = await set(controller, 'alerts', { ...settings, after: '1s' });
  const files = [{ name: 'expiring.pem', content: btoa(`${cert}\n${key}\n${ca.certificatePem}`) }];
  await call(controller, 'certificate.add', { name: 'shop', files });
  await until('an alert', () =>
    /"status":"active".*certificate-expiring/.test(JSON.stringify(server.requests)),
  );
  await set(controller, 'alerts', { ...view.settings, repeat: '2h' }, { basedOn: view.version });
  t.same(await test(controller), expected, 'a reference keeps the secret');
  await t.rejects(set(controller, 'alerts', settings, { basedOn: view.version }), refused('setting-changed'));
  await t.rejects(set(controller, 'alerts', { ...settings, repeat: '1s' }), { message: /at least 1m/ });
  const stored = await everythingStored(controller);
  t.match(stored, /setting\.set.*"repeat":"2h"/);
  t.notMatch(stored + JSON.stringify([view, await get(controller, 'alerts')]), /PLANTED/);
  await set(controller, 'alerts', {});
  await t.rejects(test(controller), refused('alert-receivers-none'));
});

t.test("settings have the checks of controller.yaml, and can't name paths of the host", async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [url, file] = ['http://127.0.0.1:9/x', join(directory, 'file')];
  const paths: [SettingsName, object][] = [
    ['alerts', { receivers: [{ webhookFile: file }] }],
    ['alerts', { receivers: [{ webhook: url, tokenFile: file }] }],
    ['backup', { folder: directory }],
    ['backup', { folder: 'backups/../store' }],
    ['backup', { s3: { url, accessKeyId: 'a', secretKeyFile: file } }],
    ['sso', { issuer: url, clientId: 'a', defaultRole: 'viewer', caFile: file }],
  ];
  for (const [name, settings] of paths)
    await t.rejects(set(controller, name, settings), refused('setting-names-path'));
  const mistakes: [SettingsName, object, RegExp][] = [
    ['alerts', { receivers: [{ webhook: 'PLANTED' }] }, /^(?!.*PLANTED).*https:/],
    ['alerts', { receivers: [{ webhook: { sealed: 'constructor' } }] }, /webhook: expected text/],
    ['alerts', { receivers: [{ webhook: url, token: 'a\nb' }] }, /token: expected one line/],
    ['backup', { s3: { url, accessKeyId: 'a' } }, /secretKey\b/],
    ['backup', { kep: 3 }, /kep/],
    ['sso', { issuer: url, clientId: 'a' }, /nobody can log in/],
  ];
  for (const [name, settings, message] of mistakes)
    await t.rejects(set(controller, name, settings), { message });
  t.has(await get(controller, 'backup'), { version: 0 });
});

t.test('a mistake in the settings has the path of its stored key', async (t) => {
  const controller = await start(t, fixture(t));
  const url = 'http://127.0.0.1:9/x';
  const mistakes: [SettingsName, object, object][] = [
    ['alerts', { repeat: '1s' }, { path: '/alerts/repeat' }],
    ['alerts', { receivers: [{ webhook: 'chat' }] }, { path: '/alerts/receivers/0/webhook' }],
    ['alerts', { receivers: [{ webhook: url, token: 'a b' }] }, { path: '/alerts/receivers/0/token' }],
    [
      'alerts',
      { receivers: [{ alertmanager: url, user: 'a' }] },
      { path: '/alerts/receivers/0', key: 'password' },
    ],
    ['backup', { every: 'daily' }, { path: '/backup/every' }],
    ['backup', { every: '1s' }, { path: '/backup/every' }],
    ['backup', { s3: { url, accessKeyId: 'a' } }, { path: '/backup/s3', key: 'secretKey' }],
    ['sso', { issuer: url }, { path: '/sso', key: 'clientId' }],
    ['sso', { issuer: url, clientId: 'a' }, { path: '/sso/defaultRole' }],
  ];
  for (const [name, settings, problem] of mistakes)
    t.has(await set(controller, name, settings).catch((error: unknown) => error), { problems: [problem] });
});

t.test("a folder that can't be written is refused, unless backups are off", async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  writeFileSync(join(directory, 'data', 'backups'), '');
  t.match(await set(controller, 'backup', { folder: 'backups' }).catch((error: unknown) => error), {
    reason: 'backup-folder-unusable',
    problems: [{ path: '/backup/folder' }],
  });
  t.has(await set(controller, 'backup', { folder: 'backups', every: 'never' }), { version: 1 });
});

t.test('a value in controller.yaml wins, even if it is the default', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory);
  await set(first, 'backup', { folder: 'backups', every: '1h', keep: 3 });
  await first.stop();
  const folder = join(directory, 'elsewhere');
  const alerts = { receivers: [{ webhook: 'http://127.0.0.1:9/PLANTED' }] };
  const controller = await start(t, directory, { backup: { folder, every: '24h' }, alerts });
  const { settings, fixed } = await get(controller, 'backup');
  t.same([settings, fixed], [{ keep: 3 }, { folder, every: '24h' }]);
  t.equal(controller.parts.backups.view().destination, folder);
  for (const settings of [{ every: '2h' }, { s3: {} }])
    await t.rejects(set(controller, 'backup', settings), refused('setting-fixed'));
  await t.rejects(set(controller, 'alerts', { receivers: [] }), refused('setting-fixed'));
  t.notMatch(JSON.stringify(await set(controller, 'alerts', { after: '1m' })), /PLANTED/);
});

t.test('backups follow a new schedule, and restore the settings with their secrets', async (t) => {
  const directory = fixture(t);
  let laterMs = 0;
  const controller = await startController({ ...options(directory), now: () => Date.now() + laterMs });
  t.teardown(() => controller.stop());
  const { settings, test, expected } = await webhook(t);
  const folder = join(directory, 'data', 'backups');
  await set(controller, 'alerts', settings);
  await set(controller, 'backup', { folder: 'backups' });
  await until('the first backup', () => controller.parts.backups.view().lastGoodAt !== null);
  await set(controller, 'backup', { folder: 'backups', every: '1m' });
  const first = controller.parts.backups.view().lastGoodAt;
  laterMs = 61_000;
  await until('the next backup', () => controller.parts.backups.view().lastGoodAt !== first);
  const names = readdirSync(folder).sort();
  t.equal(names.length, 2);
  const keyFile = join(directory, 'key');
  writeFileSync(keyFile, (await call<{ key: string }>(controller, 'backup.key')).key);
  await controller.stop();
  const other = join(directory, 'other');
  const config = { blueprints: [] };
  await restoreBackup({
    ...options(other, config),
    backup: join(folder, names[1] ?? ''),
    keyFile,
    by: 'root',
    confirm: async () => {},
  });
  const restored = await start(t, other, config);
  t.same(await test(restored), expected);
  t.equal(restored.parts.backups.view().destination, join(other, 'data', 'backups'));
});

t.test('without the key of its secrets, the controller starts and reports the settings', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory);
  await set(first, 'alerts', (await webhook(t)).settings);
  await first.stop();
  renameSync(join(directory, 'data', 'secrets.key'), join(directory, 'lost.key'));
  const { notices } = await (await start(t, directory)).parts.status.view();
  t.match(notices.find(({ code }) => code === 'settings-unusable')?.text, /alerts.*secrets.key is missing/);
});

t.test('single sign-on is turned on, changed and turned off at run time', async (t) => {
  const provider = await startOidcProvider(t, { tls: { cert, key }, publicUrl });
  provider.people.set('ann', { preferred_username: 'ann', groups: ['admins'] });
  const controller = await start(t, fixture(t), { http: { listen: '127.20.0.1:0', publicUrl } });
  const [local, ann] = [new Visitor({ controller, provider }), new Visitor({ controller, provider })];
  const account = { name: 'root', password: 'seven herrings in a row' };
  await local.open('first-run', { ...account, token: controller.firstRunUrl?.split(/[#=]/).at(-1) });
  const untrusted = {
    issuer: provider.issuer,
    clientId: 'shoal',
    clientSecret: 'client-secret',
    roles: [{ value: 'admins', role: 'admin' }],
  };
  await t.rejects(
    set(controller, 'sso', untrusted),
    { message: /certificate/ },
    'the provider is checked first',
  );
  t.same(await ann.json('sso'), { provider: null });
  const { settings } = await set(controller, 'sso', { ...untrusted, ca: ca.certificatePem });
  await ann.logIn();
  t.has(await ann.user(), { name: 'sso:ann', role: 'admin' });
  t.has(await ann.json('settings/sso', { settings: {} }), { error: { reason: 'sso-needs-local-admin' } });
  t.notMatch(await everythingStored(controller), 'client-secret');

  await set(controller, 'sso', { ...settings, clientSecret: 'wrong' });
  const late = new Visitor({ controller, provider });
  await late.logIn();
  t.equal(await late.user(), null);
  await late.open('login', account);
  t.has(await late.json('settings/sso', { settings: {} }), { version: 3 }, 'a local admin corrects it');
  t.same(
    [await ann.user(), await ann.json('sso'), (await ann.open('sso/login')).status],
    [null, { provider: null }, 404],
  );
});

t.test('the next leader continues with the settings', { skip: needs('etcd') }, async (t) => {
  const controllers = await startControllers(t, { count: 2 });
  const { settings, test, expected } = await webhook(t);
  await set(await controllers.leader(), 'alerts', settings);
  t.same(await test(await controllers.changeLeader()), expected);
});
