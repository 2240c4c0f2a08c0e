import type { EditedSpec } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { type Test, test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { launchBrowser, openPage } from './browser.js';
import { mouse } from './hands.js';
import { checkLooks } from './looks.js';
import { logIn, send, startLogin, startWiki } from './routes-scene.js';
import { startCluster } from './small-cluster.js';
import { post, rollOut, serve } from './story.js';

const typed = ' zwölf "Heringe": $1 ';
const auth = `ops:${typed}`;

const specOf = (blueprint: string, host: string): string => `cluster: harbor
create: { certificates: { wiki: { hosts: [wiki.example, staff.example] } } }
services:
  web: { blueprint: gateway, nodes: all, params: { port: 8080, body: web } }
  edge:
    blueprint: ${blueprint}
    nodes: all
    params:
      listenOn: node
      listenPort: 8090
      tlsPort: 8453
      service: web
      backends:
        wiki: { servers: [{ address: "${host}:8091" }] }
        sso: { servers: [{ address: "${host}:4180" }] }
      sites:
        - hosts: [wiki.example]
          tls: { certificate: wiki }
          backend: wiki
          deny: [192.0.2.0/24]
          routes:
            - { path: /status, backend: wiki, public: true } # for the monitor
            - { path: /admin, backend: wiki }
        - hosts: [staff.example]
          tls: { certificate: wiki }
          redirect: https://wiki.example
          routes: [{ path: /staff, backend: wiki, login: { backend: sso, groups: ["<b>staff</b>"] } }]
rollout: { gate: { observe: 0s } }
`;

const skip = needs('chromium', 'nginx', 'haproxy', 'oauth2-proxy');

for (const blueprint of ['haproxy', 'nginx-lb'])
  test(`the table of routes on ${blueprint}`, { skip }, async (t) => {
    const cluster = await startCluster(t, { directory: await temporaryDirectory(t) });
    const story = { ...(await openPage(await launchBrowser(t))), cluster };
    const { page, context, problems } = story;
    const host = new URL(cluster.url).hostname.replace(/\d+$/, '1');
    startWiki(t, host);
    const provider = await startLogin(t, host);
    await serve(story, ['node-1'], specOf(blueprint, host));
    const read = async (path: string) => (await context.request.get(`${cluster.url}/api/v1/${path}`)).text();
    const ca = /-----BEGIN[^"]+/.exec(await read('certificate-authority'))?.[0].replaceAll('\\n', '\n') ?? '';
    const ask = async (url: string, auth?: string) => (await send(url, { host, ca, auth })).summary;
    const wiki = 'https://wiki.example:8453';
    await page.goto(`${cluster.url}/services/edge`);

    const count = { clicks: 0, fields: 0 };
    const hands = mouse(count);
    const panel = page.getByRole('region', { name: 'Virtual hosts and routes' });
    const dialog = page.getByRole('dialog');
    const field = (label: string) => dialog.getByLabel(label, { exact: true });
    const named = (name: string) => ({ name: new RegExp(`^${name} ?…?$`) });
    const press = (name: string) => hands.press(panel.getByRole('button', named(name)));
    const row = (name: string) =>
      panel.getByRole('row').filter({ has: page.getByRole('button', named(`Remove ${name}`)) });
    const planned = () => dialog.getByText(/checked, no problems found/).waitFor();
    const review = () => press('Review').then(planned);
    const look: typeof checkLooks = async (...args) =>
      blueprint === 'haproxy' ? checkLooks(...args) : undefined;
    const apply = async () => {
      await press('Apply');
      await dialog.getByText(/^edge is (ready at|rolled out)/).waitFor();
    };
    const finish = () => apply().then(() => press('Close'));
    // Each step continues where the previous one ended.
    const step = async (name: string, run: (t: Test) => Promise<void>) => t.passing() && t.test(name, run);
    const enterPassword = async (subject: string) => {
      count.clicks = 0;
      await press(`Password for ${subject}`);
      await hands.type(field('User name'), 'ops');
      await hands.type(field('Password'), typed);
    };

    await step('it shows certificate, backend, rules and traffic', async (t) => {
      for (let sent = 0; sent < 30; sent += 1) await ask(`${wiki}/admin/users`);
      await row('wiki.example/admin')
        .getByText(/^0\.\d+\/s$/)
        .waitFor();
      await row('wiki.example').getByText('in use').waitFor();
      t.match(await row('wiki.example/admin').textContent(), /:8091Deny \(inherited\)/);
      t.match(await row('wiki.example/status').textContent(), /Public.*0\/s/);
      await row('staff.example/staff').locator('summary').click();
      await panel.getByText('in group <b>staff</b>').waitFor();
      await look(t, page, 'routes-table');
    });

    await step('a cancelled password leaves no secret', async (t) => {
      await enterPassword('wiki.example');
      await look(t, page, 'routes-password');
      await review();
      await dialog.getByText('wiki.example/status is public, and stays open').waitFor();
      await look(t, page, 'routes-review');
      t.notMatch(
        await page.evaluate('JSON.stringify([localStorage, sessionStorage, document.body.innerHTML])'),
        'Heringe',
      );
      await press('Back to the form');
      t.equal(await field('Password').inputValue(), typed);
      await press('Cancel');
      t.same(JSON.parse(await read('secrets')), { secrets: [] });
    });

    await step('a password on a route takes at most 6 clicks', async (t) => {
      await enterPassword('wiki.example/admin');
      await review();
      await apply();
      t.ok(count.clicks <= 6, `${count.clicks} clicks`);
      await look(t, page, 'routes-done');
      await press('Close');
      await row('wiki.example/admin').locator('summary', { hasText: 'Passwords' }).waitFor();
      t.equal(await ask(`${wiki}/admin`), '401');
      t.equal(await ask(`${wiki}/admin`, auth.trim()), '401');
      t.equal(await ask(`${wiki}/admin`, auth), '200 wiki /admin ops');
      t.equal(await ask(`${wiki}/`), '200 wiki /');
    });

    await step('a route below it keeps the password, also after a conflict', async (t) => {
      await press('Add route to wiki.example');
      await field('Path').fill(' admin/web/ ');
      await field('Send requests to').selectOption('Service web');
      await review();
      const { spec } = await post<EditedSpec>(story, '/spec/edit', { edits: [] });
      const other = '- { path: /other, redirect: /admin }\n            ';
      await rollOut(story, { spec: spec.replace('- { path: /status', `${other}$&`) });
      await press('Apply');
      await dialog.getByRole('alert').waitFor();
      await Promise.all([page.waitForResponse('**/spec/edit'), press('Back to the form')]);
      await review();
      await finish();
      t.equal(await ask(`${wiki}/admin/web`), '401');
      t.match(await ask(`${wiki}/admin/web`, auth), /^200 web/);
      t.equal(await ask(`${wiki}/other`), '302');
    });

    const books = 'xn--bcher-kva.example';
    await step('a new virtual host serves HTTPS', async (t) => {
      await press('Add virtual host');
      await field('Host names').fill('wiki.example');
      await field('Send requests to').selectOption('server');
      await field('Address').fill(`http://${host}:8091/`);
      await press('Review');
      await dialog.locator('.field:has(:focus)', { hasText: 'is already used' }).waitFor();
      await look(t, page, 'routes-host');
      await field('Host names').fill(' https://Bücher.example/ ');
      await review();
      await finish();
      t.equal(await ask(`https://${books}:8453/`), '200 wiki /');
      t.equal(await ask(`http://${books}:8090/`), '308');
    });

    await step('a login admits only its group', async (t) => {
      await press(`Login for ${books}`);
      await field('Groups').fill('admins');
      await field('Path').fill('/private');
      await look(t, page, 'routes-login');
      await review();
      await finish();
      const url = `https://${books}:8453/private`;
      t.equal(await ask(url), '302');
      t.match(await logIn(provider, 'ann', url, { host, ca }), /^200 wiki \/private/);
      t.equal(await logIn(provider, 'bob', url, { host, ca }), '403');
    });

    await step('the parameter service becomes a virtual host with a password in 6 clicks', async (t) => {
      await enterPassword('any host name');
      await hands.type(field('Host names'), 'web.example');
      await review();
      await apply();
      t.ok(count.clicks <= 6, `${count.clicks} clicks`);
      await press('Close');
      t.equal(await ask('http://web.example:8090/'), '401');
      t.match(await ask('http://web.example:8090/', auth), /^200 web/);
      t.equal(await ask(`http://${host}:8090/`), '404');
    });

    await step('a virtual host is removed, and a password after a confirmation', async (t) => {
      await press(`Remove ${books}`);
      await review();
      await finish();
      t.equal(await ask(`http://${books}:8090/`), '404');
      await press('Password for wiki.example/admin');
      await press('Remove ops');
      await planned();
      await dialog.getByLabel('Apply anyway').check();
      await finish();
      t.equal(await ask(`${wiki}/admin`), '200 wiki /admin');
      t.equal(await ask(`${wiki}/admin/web`), '401');
    });

    const refused = { spec: 'cluster: other', newSecrets: { typed } };
    await t.rejects(post(story, '/spec/apply', refused));
    t.match(await read('audit'), 'secret.set');
    for (const path of ['audit', 'revision', 'timeline', 'rollouts', 'routes?service=edge'])
      t.notMatch(await read(path), 'Heringe', `no password in ${path}`);
    t.match(await read('revision'), 'public: true } # for the monitor');
    t.same(problems, [], 'the browser reports no problems');
  });
