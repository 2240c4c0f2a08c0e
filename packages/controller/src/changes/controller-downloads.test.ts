import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Params, sha256 } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { startController } from '../controller.js';
import { admin, agents, ended, fixture, options } from '../controller.test.support.js';
import { serve } from './images/image-pins.test.support.js';

const asked: string[] = [];
let held: (() => void) | undefined;
/** Stands for the controller's proxy and all servers behind it. A file's content is its name. */
const proxy: string = await serve(t, ({ url = '' }, response) => {
  const name = new URL(url).pathname.slice(1).replace('.tar.gz', '');
  asked.push(name);
  if (name === 'slow') held = () => response.end(name);
  else if (name === 'gone') response.writeHead(404).end();
  else if (name === 'inward') response.writeHead(302, { location: `http://${proxy}/` }).end();
  else response.end(name === 'large' ? 'x'.repeat(200) : name);
});
let aheadMs = 0;
const controller = await startController({
  ...options(fixture(t), { uploads: { maxBytes: 100 }, proxy: { url: `http://${proxy}` } }),
  now: () => Date.now() + aheadMs,
});
t.teardown(() => controller.stop());
await agents(t, controller, ['n1', 'n2']);
const { downloadCache, uploads, uploadKeeper, specChanges } = controller.parts;
const directory = join(controller.config.dataDir, 'uploads');

/** Lets `sso` on n1 and `shop` on n2 download a file. */
async function name(file: string, content = file, shop: Params = { sha256: sha256('shop') }): Promise<void> {
  const download = { url: `http://files.example/${file}.tar.gz`, sha256: sha256(content) };
  const client = {
    issuer: 'https://id.example',
    clientId: 'a',
    clientSecret: { secret: 'a' },
    emailDomains: ['*'],
  };
  const services = {
    sso: { blueprint: 'oauth2-proxy', nodes: ['n1'], params: { ...client, ...download } },
    shop: { blueprint: 'app', nodes: ['n2'], params: { command: ['./shop'], ...download, ...shop } },
  };
  const spec = JSON.stringify({
    cluster: 'shoal',
    rollout: { watch: '0s' },
    create: { secrets: ['a'] },
    services,
  });
  await ended(
    controller,
    (await specChanges.apply({ file: 'cluster.yaml', reason: '', spec }, admin)).revision,
  );
  asked.length = 0;
}

async function get(content: string, node = 'n1', offset = 0): Promise<string> {
  return `${await until('the file', async () => (await downloadCache.part(node, sha256(content), offset)).data)}`;
}

async function upload(service: string, text: string): Promise<void> {
  const file = { service, name: service, sha256: sha256(text), bytes: text.length };
  await uploads.write({ ...file, data: btoa(text) }, admin);
  await uploads.add(file, admin, new AbortController().signal);
}

t.test(
  'a download is fetched once, only for a node whose manifest names it, and again if it is damaged',
  async (t) => {
    await name('first');
    t.same(await Promise.all([get('first'), get('first'), get('first', 'n1', 2)]), ['first', 'first', 'rst']);
    t.equal(await get('first'), 'first');
    await t.rejects(get('first', 'n2'), /no service on n2/);
    t.same(asked, ['first']);
    writeFileSync(join(directory, sha256('first')), 'wrong');
    t.equal(await get('first'), 'first');
  },
);

t.test('wrong, large and local files are refused, and leave nothing behind', async (t) => {
  const reasons = {
    other: /doesn't match its checksum/,
    large: /uploads\.maxBytes/,
    inward: /local addresses/,
  };
  for (const [file, reason] of Object.entries(reasons)) {
    await name(file, 'wanted');
    await t.rejects(get('wanted'), reason);
  }
  t.same(readdirSync(directory), [sha256('first')]);
});

t.test('a node is told to ask again while the server is slow', async (t) => {
  await name('slow');
  t.same(await downloadCache.part('n1', sha256('slow'), 0), { pending: true });
  (await until('the request', () => held))();
  t.equal(await get('slow'), 'slow');
});

t.test("a checksum doesn't give access to a release, and a secret is never sent", async (t) => {
  await upload('shop', 'private');
  await name('gone', 'private', {});
  await t.rejects(get('private'), /answered 404/);
  await t.rejects(get('private', 'n2'), /answered 404.*shoal deploy shop FILE/);
  for (const shop of [{ urlHeaders: { Token: { secret: 'a' } } }, { url: { secret: 'a' } }]) {
    await name('guarded', 'guarded', shop);
    await t.rejects(get('guarded', 'n2'), /need secrets/);
  }
});

t.test("an operator's file replaces the download, and stays while it is in use", async (t) => {
  await name('gone');
  await t.rejects(get('gone'), /answered 404.*shoal upload add sso FILE/);
  await upload('sso', 'gone');
  t.equal(await get('gone'), 'gone');
  aheadMs = 8 * 24 * 3_600_000;
  await uploadKeeper.clean();
  t.same(readdirSync(directory), [sha256('gone')]);
  await t.rejects(uploads.remove({ service: 'sso', sha256: sha256('gone') }, admin), /Revision \d+ uses/);
});
