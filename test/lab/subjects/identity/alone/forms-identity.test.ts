import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import type { Browser, Locator, Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { launchBrowser, openPage } from '../../../../browser/browser.js';
import { mouse } from '../../../../browser/hands.js';
import { checkLooks } from '../../../../browser/looks.js';
import { button, password, section } from '../../../../browser/story.js';
import { region } from '../../../../browser/visit.js';
import { type Cluster, createCluster } from '../../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import { ensureIdentityLayer } from '../../../machine/repository-layer.js';
import { createOperator, enableSsh, fingerprintOf } from '../../../machine/ssh.js';

// From bare hosts to single sign-on, only by clicking. Keycloak runs on id-1, and the directory on both hosts.

const names = ['id-1', 'id-2'];
const consoleUrl = 'http://127.0.0.1:9897';
const issuer = 'https://id.example/realms/main';
const slow = { timeout: 900_000 };
const count = { clicks: 0, fields: 0 };
const hands = mouse(count);

const suffix = 'dc=example,dc=org';
const person = (name: string, more = '') => `dn: uid=${name},${suffix}
objectClass: inetOrgPerson
cn: ${name} Fisher
sn: Fisher
userPassword: ${password}
${more}
`;
const schema = "objectclass ( 1.3.6.1.4.1.32473.3 NAME 'crew' AUXILIARY MAY description )";
const entries = `${person('ann', 'objectClass: crew\ngivenName: Ann\nmail: ann@example.org\n')}${person('bob')}
dn: cn=admins,${suffix}
objectClass: groupOfNames
member: uid=ann,${suffix}
`;

interface Scene {
  readonly cluster: Cluster;
  readonly browser: Browser;
  /** The administrator's. */
  readonly page: Page;
  /** The cluster's CA, once it is downloaded. */
  ca: string;
}

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const exactly = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
const mainLink = (page: Page, name: string) =>
  page.getByRole('banner').getByRole('link', { name, exact: true });

async function fill(page: Page, texts: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, text] of Object.entries(texts)) await hands.type(field(page, label), text);
}

async function openSettings(page: Page, name: string): Promise<void> {
  await hands.press(mainLink(page, 'Settings'));
  await hands.press(
    page.getByRole('navigation', { name: 'Settings' }).getByRole('link', { name, exact: true }),
  );
}

async function submit(page: Page, name: string): Promise<void> {
  await hands.press(exactly(page.getByRole('dialog'), name));
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Chromium runs in the network of the controller's host. The controller checks the certificate in its place. */
async function start(t: Test): Promise<Scene & { problems: string[] }> {
  const [layer, { mirror }] = await Promise.all([ensureIdentityLayer(), keycloakFiles()]);
  const layers = Object.fromEntries(names.map((name) => [name, layer]));
  const cluster = await createCluster({ nodes: [], spares: names, layers, binds: { '/mnt/mirror': mirror } });
  t.teardown(() => cluster.destroy());
  const { lab, controller } = cluster;
  const { address } = lab.host('id-1');
  await Promise.all([enableSsh(names.map(lab.host)), createOperator(controller)]);
  await controller.exec(`echo "${address} id.example" >> /etc/hosts`);
  const program = join(t.testdir(), 'chromium');
  const options = `--ignore-certificate-errors --no-proxy-server --host-resolver-rules="MAP id.example ${address}"`;
  const script = `#!/bin/sh\nexec nsenter --net=/run/netns/${controller.namespace} /usr/bin/chromium ${options} "$@"\n`;
  await writeFile(program, script, { mode: 0o755 });
  const browser = await launchBrowser(t, program);
  return { cluster, browser, ca: '', ...(await openPage(browser)) };
}

async function firstLogin(_: Test, { cluster, page }: Scene): Promise<void> {
  const { stdout } = await cluster.controller.exec('journalctl -u shoal-controller -o cat');
  await page.goto(`${consoleUrl}/${/first-run\?token=[\w-]+/.exec(stdout)?.[0]}`);
  await fill(page, { Password: password, 'Repeat password': password });
  await hands.press(button(page, 'Create administrator'));
}

async function addHosts(t: Test, { cluster, page }: Scene): Promise<void> {
  const hosts = names.map(cluster.lab.host);
  await hands.press(section(page, 'Connect hosts'));
  await hands.press(button(page, 'Import a list…'));
  const lines = hosts.map(({ name, address }) => `${name};${address};ops`);
  await hands.type(page.getByLabel('Paste a list'), ['name;address;user', ...lines].join('\n'));
  await hands.press(exactly(page, 'Import'));
  await hands.press(button(page, 'Continue'));
  const command = await region(page, 'Command that allows the key').textContent();
  for (const host of hosts) {
    await host.exec(['runuser', '-l', 'ops', '-c', command ?? '']);
    await hands.press(page.getByRole('checkbox', { name: `${host.name} ${await fingerprintOf(host)}` }));
  }
  await hands.press(button(page, 'Confirm and check'));
  await button(page, 'Install on 2 hosts').waitFor(slow);
  await hands.press(button(page, 'Install on 2 hosts'));
  await page.getByText('2 of 2 hosts added').first().waitFor(slow);
  t.same(
    Object.keys(await cluster.members())
      .filter((name) => names.includes(name))
      .sort(),
    names,
  );
}

async function certificate(t: Test, scene: Scene): Promise<void> {
  const { page } = scene;
  await openSettings(page, 'Certificates');
  await hands.press(button(page, 'Add certificate…'));
  await hands.press(exactly(page, 'Cluster CA'));
  await fill(page, { Name: 'login', 'Host names': 'id.example' });
  await submit(page, 'Issue');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    hands.press(button(page, 'Download the CA')),
  ]);
  scene.ca = await readFile(await download.path(), 'utf8');
  await checkLooks(t, page, 'identity-certificate');
}

async function recipe(t: Test, { cluster, page }: Scene): Promise<void> {
  await hands.press(mainLink(page, 'Services'));
  await hands.press(section(page, 'Add a service'));
  await hands.press(section(page, 'Identity cluster'));
  await hands.press(button(page, 'More settings'));
  await hands.press(field(page, 'Certificate'));
  await field(page, 'Certificate').selectOption('login');
  await fill(page, { 'Host name': 'id.example' });
  await hands.press(field(page, 'Users come from a directory'));
  await hands.press(page.getByRole('group', { name: 'Nodes of the directory' }).getByLabel('id-2'));
  await fill(page, { Suffix: suffix, 'Custom schema': schema });
  await hands.press(page.getByLabel('Choose Keycloak’s download'));
  const mirror = await serveKeycloak(cluster);
  await fill(page, { 'Maven mirror': mirror, Version: '26.7.3', 'Java options': javaOptions.join(' ') });
  await checkLooks(t, page, 'identity-form');
  await hands.press(button(page, 'Review…'));
  await page.getByText('2 of 2 nodes checked, no problems found').waitFor();
  await checkLooks(t, page, 'identity-review');
  await hands.press(exactly(page, 'Apply'));
  await section(page, 'Show the rollout').waitFor();
  await section(page, 'Show the service').or(button(page, 'Back to the form')).waitFor(slow);
  await section(page, 'https://id.example').waitFor();
  await checkLooks(t, page, 'identity-ready');
}

/** Runs an action of the service whose page is open, and returns its output. */
async function runAction(page: Page, name: string, enter = async () => {}): Promise<string> {
  await hands.press(exactly(page, `${name}…`));
  await enter();
  await hands.press(exactly(page, 'Run'));
  const output = await page.getByRole('dialog').locator('.output').textContent();
  await hands.press(exactly(page, 'Done'));
  return output?.trim() ?? '';
}

async function logInAtKeycloak(page: Page, user: string, secret: string): Promise<void> {
  await hands.type(page.locator('#username'), user);
  await hands.type(page.locator('#password'), secret);
  await hands.press(page.locator('#kc-login'));
}

async function administrator(_: Test, { page, browser }: Scene): Promise<void> {
  await hands.press(section(page, 'Show the service'));
  const shown = await runAction(page, 'first-password');
  const { page: other, context } = await openPage(browser);
  await other.goto('https://id.example/');
  await logInAtKeycloak(other, 'admin', shown);
  await other.waitForURL(/\/admin\/master\/console\//, { waitUntil: 'commit' });
  await context.close();
}

async function directoryUser(t: Test, { page, browser }: Scene): Promise<void> {
  await hands.press(mainLink(page, 'Services'));
  await hands.press(section(page, 'id-ldap'));
  const output = await runAction(page, 'import', async () => {
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      hands.press(field(page, 'LDIF, plain or gzip')),
    ]);
    await chooser.setFiles({ name: 'people.ldif', mimeType: 'text/plain', buffer: Buffer.from(entries) });
  });
  t.match(output, '3 to add');
  const { page: own, context } = await openPage(browser);
  await own.goto(`${issuer}/account`);
  await logInAtKeycloak(own, 'ann', 'a guess');
  await own.getByText('Invalid username or password').waitFor();
  await logInAtKeycloak(own, 'ann', password);
  await own.getByText('Ann Fisher', { exact: true }).first().waitFor();
  await context.close();
}

async function rotation(t: Test, { cluster, page, ca }: Scene): Promise<void> {
  const published = async () => {
    const curl = ['curl', '-sSf', '--cacert', '/root/ca.pem', `${issuer}/protocol/openid-connect/certs`];
    const { keys } = JSON.parse((await cluster.controller.exec(curl)).stdout) as {
      keys: { kid: string; use: string }[];
    };
    return keys.filter(({ use }) => use === 'sig').map(({ kid }) => kid);
  };
  const until = (what: string, isTrue: (kids: string[]) => boolean) =>
    cluster.lab.waitFor(async () => isTrue(await published()), {
      what,
      timeoutMs: 180_000,
      intervalMs: 1000,
    });
  await cluster.controller.write('/root/ca.pem', ca);
  const [first = '', ...others] = await published();
  t.same(others, []);
  await openSettings(page, 'Signing keys');
  await hands.press(button(page, /^Rotate id/));
  await submit(page, 'Rotate');
  await until('a second key', (kids) => kids.length === 2 && kids.includes(first));
  // That key would sign after five minutes.
  await hands.press(button(page, /^Rotate id/));
  await hands.press(page.getByLabel('A key has leaked'));
  await submit(page, 'Rotate');
  await until('only a new key', (kids) => kids.length === 1 && !kids.includes(first));
}

async function logSearch(t: Test, { page }: Scene): Promise<void> {
  await hands.press(mainLink(page, 'Logs'));
  await hands.type(page.getByLabel('Search logs'), 'invalid_user_credentials');
  await hands.press(exactly(page, 'Search'));
  await page.getByText(/^1 line loaded/).waitFor();
  t.match(await page.locator('.log-row').textContent(), /id-1 id .*LOGIN_ERROR/);
}

async function logInToConsole(browser: Browser, user: string): Promise<Page> {
  const { page } = await openPage(browser);
  await page.goto(consoleUrl);
  await hands.press(page.getByRole('link', { name: /^Log in with/ }));
  await logInAtKeycloak(page, user, password);
  return page;
}

async function singleSignOn(t: Test, { page, browser }: Scene): Promise<void> {
  await openSettings(page, 'Single sign-on');
  await hands.press(button(page, 'Use the cluster’s Keycloak…'));
  await hands.press(field(page, 'Group of administrators'));
  await field(page, 'Group of administrators').fill('admins');
  await hands.press(button(page, 'Review…'));
  await page.getByText('1 of 1 node checked, no problems found').waitFor();
  await hands.press(exactly(page, 'Apply'));
  await page
    .getByRole('dialog')
    .getByText(/^id is (ready|rolled out)/)
    .waitFor(slow);
  await hands.press(exactly(page, 'Close').last());
  const own = await logInToConsole(browser, 'ann');
  await button(own, 'sso:ann').waitFor();
  t.has(await own.evaluate("fetch('/api/v1/session').then((answer) => answer.json())"), {
    user: { role: 'admin' },
  });
  await own.close();
}

/** Keycloak tries this server first. */
async function lostServer(_: Test, { cluster, browser }: Scene): Promise<void> {
  await cluster.lab.host('id-1').exec('systemctl stop openldap-id-ldap');
  const page = await logInToConsole(browser, 'bob');
  await page.getByText('Your account has no role in Shoal').waitFor();
}

const steps = {
  'first login': firstLogin,
  'add hosts': addHosts,
  'a certificate': certificate,
  'the recipe, with a directory': recipe,
  "Keycloak's administrator logs in": administrator,
  'a user of the directory logs in': directoryUser,
  'a key rotation': rotation,
  'a log search': logSearch,
  'single sign-on for the console': singleSignOn,
  'without one server of the directory, a user without a group logs in and gets no role': lostServer,
};

t.setTimeout(1_800_000);
t.test(
  'an identity cluster is set up by clicking',
  { skip: needs('chromium'), timeout: 1_800_000 },
  async (t) => {
    const scene = await start(t);
    for (const [name, step] of Object.entries(steps)) {
      const [{ clicks, fields }, began] = [{ ...count }, performance.now()];
      await t.resolves(step(t, scene), name);
      if (!t.passing())
        return t.comment(
          `${await scene.page.locator('body').textContent()}\n${await scene.cluster.journals()}`,
        );
      const seconds = Math.round((performance.now() - began) / 1000);
      t.comment(
        `${name}: ${count.clicks - clicks} clicks, ${count.fields - fields} typed fields, ${seconds} s`,
      );
    }
    t.comment(`in all: ${count.clicks} clicks, ${count.fields} typed fields`);
    t.same(scene.problems, [], 'the browser reports no problems');
  },
);
