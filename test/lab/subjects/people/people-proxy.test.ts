import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type AuditEntry, CertificateAuthority, createLogger } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { parse } from 'yaml';
import { launchBrowser } from '../../../browser/browser.js';
import { controllerFor } from '../../../controller.js';
import { temporaryDirectory } from '../../../demo.js';
import { procedure } from '../../cluster/procedure.js';
import { waitFor } from '../../machine/wait-for.js';

// Needs no hosts: the proxy and each client have their own loopback address.
const network = '127.94.2';
const [front, ann, guesser] = [`${network}.2`, `${network}.11`, `${network}.12`];
const url = `https://${front}:8443`;
const password = 'seven herrings in a row';
const authority = await CertificateAuthority.create({ clusterName: 'proxy', now: Date.now() });
const identity = await authority.issueServer({ hosts: [front], days: 1 });

const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
  (name) => `${name}_temp_path ${name};`,
);
const proxies = {
  nginx: {
    headerLine: 'proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;',
    file: (server: string) => `daemon off; master_process off; pid nginx.pid; events {}
      http { access_log off; ${temporaryPaths.join(' ')} ${server} }`,
    args: (directory: string) => ['-e', 'stderr', '-p', directory, '-c', 'proxy.conf'],
  },
  haproxy: {
    headerLine: 'option forwardfor',
    file: (listen: string) => `global\n    maxconn 100\n${listen}`,
    args: (directory: string) => ['-db', '-f', join(directory, 'proxy.conf')],
  },
};

/** Sends a request through the proxy, with the headers of a browser at this address. */
async function send(
  from: string,
  path: string,
  headers: object = {},
  body?: object,
): Promise<IncomingMessage> {
  const browser = { origin: url, 'sec-fetch-site': 'same-origin', 'x-shoal-csrf': '1' };
  const sent = request(`${url}/api/v1/${path}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...browser, 'content-type': 'application/json', ...headers },
    localAddress: from,
    ca: authority.certificatePem,
    agent: false,
  });
  return (await once(sent.end(JSON.stringify(body)), 'response'))[0];
}

async function logIn(from: string, body: object, headers = {}): Promise<number | undefined> {
  return (await send(from, 'login', headers, body)).resume().statusCode;
}

/** Eleven wrong passwords. Each claims to come from another address. */
async function guess(t: Test, name: string): Promise<void> {
  const statuses = [];
  for (let attempt = 1; attempt <= 11; attempt += 1) {
    statuses.push(
      await logIn(guesser, { name, password: 'wrong' }, { 'x-forwarded-for': `192.0.2.${attempt}` }),
    );
  }
  t.same(statuses, [...Array(10).fill(401), 429], 'the eleventh guess is refused');
}

/** Starts both as documented, or with the proxy's default headers and no settings in Shoal. Creates the user ann. */
async function start(t: Test, name: keyof typeof proxies, isDocumented: boolean) {
  const directory = await temporaryDirectory(t);
  const page = (values: Record<string, string>) =>
    procedure('Behind a reverse proxy', values, 'guides/reverse-proxy.md');
  const settings = isDocumented ? parse(page({ 'https://shoal.example.com': url })('publicUrl')) : {};
  const logger = createLogger({ name: 'test', level: 'silent' });
  const controller = await controllerFor(t, { directory, network, logger, ...settings });
  const { headerLine, file, args } = proxies[name];
  const documented = page({
    'listen 443': `listen ${front}:8443`,
    'bind :443': `bind ${front}:8443`,
    '/etc/ssl/shoal': directory,
    '127.0.0.1:9897': controller.addresses.http,
  })(headerLine);
  await writeFile(
    join(directory, 'proxy.conf'),
    file(isDocumented ? documented : documented.replace(headerLine, '')),
  );
  await writeFile(join(directory, 'console.crt'), identity.certificatePem);
  await writeFile(join(directory, 'console.crt.key'), identity.keyPem);
  const proxy = spawn(name, args(directory), { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(proxy, 'exit');
  t.teardown(() => (proxy.kill('SIGKILL') ? ended : undefined));
  await waitFor(async () => json(await send(ann, 'session')), { what: `${name} to answer` });

  const token = /token=([\w-]+)/.exec(controller.firstRunUrl ?? '')?.[1];
  const { headers } = (await send(ann, 'first-run', {}, { token, name: 'ann', password })).resume();
  const [cookie = ''] = headers['set-cookie'] ?? [];
  t.match(cookie, '; Secure');
  const notices = async () =>
    (await controller.parts.status.view()).notices.filter(({ code }) => code === 'proxy-hides-clients');
  return { controller, notices, session: { cookie: cookie.split(';')[0] } };
}

for (const name of ['nginx', 'haproxy'] as const) {
  await t.test(`${name} with default headers, and no settings in Shoal`, async (t) => {
    const { notices, session } = await start(t, name, false);
    const stream = await send(ann, 'timeline/watch', session);
    t.teardown(() => stream.destroy());
    let events = '';
    stream.on('data', (chunk) => (events += chunk));
    await guess(t, 'bob');
    t.equal(await logIn(ann, { name: 'ann', password }), 200, "others aren't locked out");
    t.match(await notices(), [{ text: proxies[name].headerLine }]);
    t.match(await notices(), [{ text: 'add 127.0.0.1 to http.trustedProxies' }]);
    await waitFor(() => events.includes('login-failed'), { what: 'an event through the proxy' });

    await t.test('in a browser', { skip: needs('chromium') }, async (t) => {
      const page = await (await launchBrowser(t)).newPage({ ignoreHTTPSErrors: true });
      page.setDefaultTimeout(90_000);
      await page.goto(url);
      await page.getByLabel('User name').fill('ann');
      await page.getByLabel('Password', { exact: true }).fill(password);
      await page.getByRole('button', { name: 'Log in', exact: true }).click();
      await page.getByText('No nodes have joined yet').waitFor();
      t.match(await page.context().cookies(), [{ secure: true, httpOnly: true }]);
    });
    await waitFor(() => events.includes('\n:\n'), {
      what: "the heartbeat that prevents the proxy's timeout",
    });
  });

  await t.test(`${name} as documented`, async (t) => {
    const { controller, notices, session } = await start(t, name, true);
    t.match(controller.firstRunUrl, `${url}/first-run`);
    await guess(t, 'ann');
    t.equal(await logIn(ann, { name: 'ann', password }), 200, 'ann still logs in from her own address');
    t.equal(await logIn(guesser, { name: 'ann', password }, { 'x-forwarded-for': ann }), 429);
    const { entries } = (await json(await send(ann, 'audit', session))) as { entries: AuditEntry[] };
    const logins = entries.filter(({ operation }) => operation === 'session.login');
    const seen = new Set(
      logins.map(({ address, outcome }) => `${address} ${outcome === 'ok' ? 'ok' : 'refused'}`),
    );
    t.same([...seen].sort(), [`${ann} ok`, `${guesser} refused`], 'the audit log names the real clients');
    t.same(await notices(), []);
  });
}
