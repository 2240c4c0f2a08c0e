import type { AuditEntry } from '@shoal/common';
import { t } from 'tap';
import { loginCode } from '../../../laptop.js';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { installShoal } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';

// Logins behind nginx and HAProxy.

const cluster = await createCluster({ nodes: ['node1'], spares: ['laptop1', 'laptop2'] });
t.teardown(async () => {
  if (!t.passing()) process.stderr.write(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const url = 'https://controller:9897';
const adminFile = '/var/lib/shoal/controller/admin-credentials.json';
const ann = { name: 'ann', host: lab.host('laptop1'), password: 'seven herrings in a row' };
const zoe = { name: 'Zoë', host: lab.host('laptop2'), password: 'nine sprats below a pier' };
type Person = typeof ann;

const output = async (host: Host, script: string) => (await host.exec(script)).stdout.trim();
const attempt = (host: Host, script: string) => host.exec(script, { check: false, timeoutMs: 300_000 });
const waitFor = (host: Host, script: string) =>
  lab.waitFor(async () => (await attempt(host, script)).code === 0, { what: script, timeoutMs: 120_000 });
const linesOf = async <T>(script: string) =>
  (await output(controller, script)).split('\n').map((line) => JSON.parse(line) as T);
const tokenIn = (link: string) => link.split(/token=|#/).at(-1);
const secondsSince = (start: number) => ((performance.now() - start) / 1000).toFixed(1);

await controller.exec(
  'echo "http: {listen: 0.0.0.0:9897}" >> /etc/shoal/controller.yaml; systemctl restart shoal-controller',
);
const { caPem } = JSON.parse(await controller.read(adminFile));
await Promise.all(
  [ann, zoe].flatMap(({ host }) => [installShoal(host, 'shoal'), host.write('/root/ca', caPem)]),
);
await waitFor(controller, `curl -fk ${url}/healthz`);
const { fingerprint } = await cluster.ask<{ fingerprint: string }>('whoami');
const manual = procedure(
  'Log in from the command line',
  { 'https://shoal.example.com:9897': url, FINGERPRINT: fingerprint },
  'guides/cli-login.md',
);
const lost = procedure('Lost credentials', { maria: ann.name }, 'guides/lost-credentials.md');

/** Sends what the console sends, from this person's laptop. */
async function browse({ host }: Person, path: string, body: object): Promise<void> {
  const curl =
    "curl -sS --fail-with-body --cacert /root/ca -b /root/cookies -c /root/cookies -H 'x-shoal-csrf: 1'";
  await host.exec(`${curl} --json @- ${url}/api/v1/${path}`, { input: JSON.stringify(body) });
}

/** Runs a command that logs in, and approves its code. Returns its output. */
async function logIn(person: Person, script: string): Promise<string> {
  const { host, name, password } = person;
  await browse(person, 'login', { name, password });
  await host.write('/root/login', '');
  const running = attempt(host, `exec > /root/login 2>&1\n${script}`);
  await waitFor(host, 'grep -E "Waiting|error" /root/login');
  const shown = await host.read('/root/login');
  const [code] = loginCode.exec(shown) ?? [];
  if (code === undefined) throw new Error(shown);
  await browse(person, 'account/cli-login/approve', { code });
  await running;
  return host.read('/root/login');
}

async function setPassword(person: Person, printLink: string): Promise<void> {
  await browse(person, 'invitation', {
    token: tokenIn(await output(controller, printLink)),
    password: person.password,
  });
}

async function createAdmin(person: Person): Promise<void> {
  const token = tokenIn(await output(controller, lost('console reset')));
  await browse(person, 'first-run', { token, name: person.name, password: person.password });
}

async function apply({ host }: Person, params: string) {
  const web = `{blueprint: nginx, nodes: all, params: {${params}}}`;
  await host.write(
    '/root/cluster.yaml',
    `cluster: shoal\nservices:\n  web: ${web}\nrollout: {gate: {observe: 0s}}\n`,
  );
  return attempt(host, 'shoal apply /root/cluster.yaml');
}

await t.test('two operators log in, each on their own machine', async (t) => {
  await createAdmin({ ...ann, name: 'chief' });
  for (const person of [ann, zoe]) await setPassword(person, `shoal user add ${person.name} --role operator`);
  t.match(await attempt(ann.host, 'shoal status'), { code: 4, stderr: 'shoal login URL' });
  t.match(await attempt(ann.host, `shoal login ${url}`), { code: 3, stderr: fingerprint });
  t.match(await logIn(ann, manual('--fingerprint')), /Name +ann\nRole +operator/);
  const answer = 'until grep -q y/N /root/login; do sleep 0.2; done; echo y';
  const asked = await logIn(zoe, `(${answer}) | script -qefc 'shoal login controller' /dev/null`);
  t.match(
    asked,
    new RegExp(`${fingerprint}.*Is it the same.*Name +Zoë`, 's'),
    'a terminal asks about the CA',
  );
  t.equal(await output(zoe.host, 'cd ~/.config/shoal/contexts; stat -c %a . *'), '700\n600\n600');
});

await t.test('they change the cluster in turns; history, audit and events name the right one', async (t) => {
  t.match(await apply(ann, 'port: 8080'), { code: 0 });
  t.match(await apply(zoe, 'port: 8080, body: ahoy'), { code: 0 });
  t.match(await apply(ann, 'port: 8080'), { code: 5, stderr: 'Zoë' }, "last week's file stops");
  t.match(await apply(ann, 'port: 8081, body: ahoy'), { code: 0 });
  t.equal(await output(zoe.host, 'curl -sS http://node1:8081/'), 'ahoy');
  const turns = [ann, zoe, ann];
  const names = turns.map(({ name }) => name);
  t.same(
    (await cluster.ask<{ author: string }[]>('revision', 'ls')).map(({ author }) => author),
    names,
  );
  const audit = await linesOf<AuditEntry>('shoal audit --all --json');
  t.same(
    audit
      .filter(({ operation, outcome }) => operation === 'spec.apply' && outcome === 'ok')
      .map(({ actor, address }) => [actor, address]),
    turns.map(({ name, host }) => [name, host.address]),
  );
  const events = await linesOf<{ kind: string; by: string }>('shoal events --json');
  t.same(
    events.filter(({ kind }) => kind === 'rollout').map(({ by }) => by),
    names,
  );
});

await t.test('a new role applies to an existing login, and ends its streams', async (t) => {
  const stream = attempt(zoe.host, 'shoal events --follow > /root/events');
  await waitFor(zoe.host, 'test -s /root/events');
  await cluster.shoal(['user', 'set-role', zoe.name, 'viewer']);
  t.match(await apply(zoe, 'port: 8082'), { code: 3 });
  t.match(await stream, { code: 3, stderr: 'Your rights have changed' });
  t.match(await output(zoe.host, manual('logout')), /viewer.*Logged out.*Removed/s);
});

await t.test('a lost password', async (t) => {
  const start = performance.now();
  const again = { ...ann, password: 'a password to remember better' };
  await setPassword(again, lost('reset-password'));
  t.match(await attempt(ann.host, 'shoal status'), { code: 3, stderr: 'shoal login --context shoal' });
  t.match(await logIn(again, 'shoal login --context shoal'), /Name +ann/);
  t.comment(`lost password: back in console and command line after ${secondsSince(start)} s`);
  const audit = await linesOf<AuditEntry>('shoal audit --user ann --json');
  t.match(
    audit.find(({ operation }) => operation === 'status.get'),
    { address: ann.host.address, outcome: /^unauthenticated/ },
  );
});

await t.test('all credentials are lost, and someone has a copy of them', async (t) => {
  await zoe.host.write('/root/copy', await controller.read(adminFile));
  t.match(JSON.parse(await controller.read(adminFile)), { server: `${controller.address}:9898` });
  const withCopy = () => attempt(zoe.host, 'shoal whoami --credentials /root/copy');
  t.match(await withCopy(), { code: 0, stdout: /Name +admin/ });
  await cluster.shoal(['controller', 'rotate-credentials', '--yes']);
  await controller.exec(`rm ${adminFile}`);
  await ann.host.exec('rm -r ~/.config/shoal /root/cookies');

  const start = performance.now();
  await controller.exec(lost('systemctl restart'));
  await waitFor(controller, `curl -fk ${url}/healthz`);
  const chief = { ...ann, name: 'chief', password: 'everything starts over today' };
  await createAdmin(chief);
  t.match(await logIn(chief, manual('--fingerprint')), /Name +chief\nRole +admin/);
  t.comment(`lost credentials: back in as an admin on a laptop after ${secondsSince(start)} s`);
  t.match(await output(ann.host, 'shoal user ls'), 'Zoë', 'other users stay');
  t.match(await withCopy(), { code: 3, stderr: 'was revoked' });
});
