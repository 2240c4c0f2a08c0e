import type { OperationInput } from '@shoal/common';
import t from 'tap';
import { parseRemote, withoutLogin } from './remote.js';
import { changedSetup } from './settings.js';
import { checkDelivery } from './webhook.js';

const url = 'https://git.example/ops/cluster.git';
const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';
const invalid = { name: 'ShoalError', reason: 'git-source-invalid' };

t.test('addresses are read as Git servers show them', async (t) => {
  const servers = {
    'git@GitHub.com:Ops/Cluster.git': 'ssh github.com 22',
    'git@10.0.0.5:/srv/git/cluster': 'ssh 10.0.0.5 22',
    'ssh://git@[::1]:2222/~ops/cluster.git': 'ssh ::1 2222',
    'https://dev.example:8443/My%20Team/_git/cluster': 'https dev.example 8443',
  };
  for (const [address, server] of Object.entries(servers))
    t.equal(Object.values(parseRemote(address)).join(' '), server);
});

t.test('other protocols, and values that could become options, are refused', async (t) => {
  const addresses = [
    '/srv/git',
    'file:///srv/git',
    'ext::true',
    'git://a/b',
    'http://a/b',
    '-u@a:b',
    'ssh://-oX/b',
    'git@a:-b',
    'git@a:b\nc',
    'https://a:70000/b',
  ];
  for (const address of addresses)
    t.throws(() => changedSetup({ url: address }, undefined), invalid, address);
  for (const branch of ['', '-f', 'a:b', 'a b', '*', 'a..b', 'a.lock'])
    t.throws(() => changedSetup({ url, branch }, undefined), invalid, branch);
  for (const more of [
    { folder: 'a/../..' },
    { interval: '0s' },
    { ca: 'text' },
    { token: 'a\nb' },
    { signers: '# none\n' },
  ])
    t.throws(() => changedSetup({ url, ...more }, undefined), invalid);
});

t.test('a password in an address is refused without being repeated', async (t) => {
  for (const address of [
    'https://ann:hunter2@a/b',
    'https://hunter2@a/b',
    'ssh://ann:hunter2@a/b',
    'https://a/b?token=hunter2',
  ]) {
    t.notMatch(withoutLogin(address), /hunter2/);
    t.throws(() => parseRemote(address), { message: /^(?!.*hunter2).* with a login$/ });
  }
});

t.test('omitted settings stay, but a token never goes to another server', async (t) => {
  const old = changedSetup(
    { url, token: 'secret\r\n', folder: './deploy/', branch: 'refs/heads/live', signers: key },
    undefined,
  );
  const kept = { folder: 'deploy', branch: 'live', signers: { ssh: `* ${key}\n` } };
  t.match(changedSetup({ url: `${url}/other` }, undefined, old), {
    settings: kept,
    credentials: { token: 'secret' },
  });
  const moved = changedSetup({ url: 'https://other.example/cluster', signers: '' }, undefined, old);
  t.same([moved.credentials.token, moved.settings.hasToken, moved.settings.signers], ['', false, null]);
});

t.test("a change of rights keeps the limits that it doesn't name", async (t) => {
  const scope = { services: ['web'] };
  const old = changedSetup({ url, scope, blueprints: ['shop'] }, undefined);
  const after = (input: OperationInput<'git.follow'>) => changedSetup(input, undefined, old).settings.rights;
  t.same(after({ role: 'operator' }), old.settings.rights);
  t.same(after({ scope: {} }), old.settings.rights);
  t.same(after({ role: 'viewer' }), { role: 'viewer', scope });
  t.same(after({ scope: { sites: ['berlin'] } }).scope, { sites: ['berlin'], services: ['web'] });
  t.same(after({ scope: { sites: ['berlin'] }, replaceScope: true }).scope, { sites: ['berlin'] });
  t.throws(() => after({ role: 'admin' }), {
    message: /remove the limit to service web/,
    hint: /--replace-scope/,
  });
  t.same(after({ role: 'admin', replaceScope: true }), { role: 'admin' });
});

t.test('signers are .pub or allowed_signers lines, and other lines are named but not quoted', async (t) => {
  const signers = `\uFEFF# team\r\n${key} zoë@laptop\r\n\r\nzoe@example.com namespaces="git" ${key}\r\n`;
  t.equal(
    changedSetup({ url, signers }, undefined).settings.signers?.ssh,
    `* ${key} zoë@laptop\nzoe@example.com namespaces="git" ${key}\n`,
  );
  t.throws(() => changedSetup({ url, signers: `${key}\nhunter2` }, undefined), {
    message: /^Line 2 (?!.*hunter2)/,
  });
});

t.test("the webhook accepts the example from GitHub's manual, in each server's header", async (t) => {
  const secret = "It's a Secret to Everybody";
  const hex = '757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17';
  const check = (headers: Record<string, string>, body = 'Hello, World!', known = secret) =>
    checkDelivery({ headers, body: [Buffer.from(body)] }, known);
  for (const headers of [
    { 'x-hub-signature-256': `sha256=${hex}` },
    { 'x-gitea-signature': hex },
    { 'x-gitlab-token': secret },
  ])
    await t.resolves(check(headers));
  const refused = { name: 'ShoalError', reason: 'git-webhook-refused' };
  await t.rejects(check({}), refused);
  await t.rejects(check({ 'x-gitea-signature': hex }, 'Hello, World?'), refused);
  await t.rejects(check({ 'x-gitlab-token': 'other' }), refused);
  await t.rejects(check({ 'x-gitlab-token': '' }, '', ''), refused);
});
