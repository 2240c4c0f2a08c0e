import { cpSync } from 'node:fs';
import t from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ApplicationScene, timeout } from './application-scene.js';
import { ensureDependencies, pixelPng, sourcesOf } from './frameworks.js';

// A Next.js build on two nodes, by its guide.

const page = 'guides/nextjs.md';
const cache = await ensureDependencies('next');
const scene = await ApplicationScene.start(t, 'shop');
const build = () =>
  scene.locally(`export npm_config_offline=true npm_config_cache='${cache}' NEXT_TELEMETRY_DISABLED=1
${procedure('Build it', {}, page)('npm run build')}`);

t.test('it works at the first deploy', { bail: true, timeout }, async (t) => {
  cpSync(sourcesOf('next'), scene.project, { recursive: true });
  await scene.locally(`mkdir public; echo ${pixelPng} | base64 -d > public/logo.png`);
  await build();
  await scene.deploy(t, page, 'shop');
});

t.test('a login holds on both nodes, and an upload reaches the other', { timeout }, async (t) => {
  t.match(await scene.curl('web-1', '/login', '-F name=admin'), /^200/);
  t.match(await scene.curl('web-2', '/'), /^200.*Logged in as admin/s);
  t.match(await scene.curl('web-1', '/upload', '-F file=@next.config.js'), /^200/);
  const read = () => scene.curl('web-2', '/files/next.config.js');
  await scene.until('the upload', async () => (await read()).startsWith('200'));
  t.match(await read(), 'standalone');
});

t.test('images are optimized and pages regenerated, and both are cached', { timeout }, async (t) => {
  const image = () => scene.curl('web-1', '/_next/image?url=%2Flogo.png&w=32&q=75', '-D /root/head');
  t.match(await image(), /^200/);
  await image();
  t.match(await scene.shell('cat /root/head'), /x-nextjs-cache: HIT/i);
  const news = async () => /Rendered at \d+/.exec(await scene.curl('web-1', '/news'))?.[0];
  const first = await news();
  await scene.until('a regenerated page', async () => (await news()) !== first);
  await scene.logged('shop', 'Ready');
  t.notMatch(await scene.shell('shoal logs --service shop'), /EROFS|ENOENT|EACCES/);
});

t.test('a release with a migration fails no request, and keeps the upload', { timeout }, async (t) => {
  scene.save('migrations/002.sql', 'ALTER TABLE orders ADD total integer;\n');
  await scene.locally('sed -i s/release-0/release-1/ app/page.js');
  await build();
  const { code, text, failed, sent } = await scene.release(page, '/');
  if (!t.same([code, failed], [0, 0])) t.comment(text);
  t.comment(`${failed} of ${sent} requests failed`);
  t.match(await scene.curl('edge', '/'), /release-1.*Logged in as admin.*001.sql 002.sql/s);
  t.match(await scene.curl('edge', '/files/next.config.js'), /^200.*standalone/s);
});

t.test('a bad release is refused with its error', { timeout }, async (t) => {
  await scene.locally("sed -i 's/FROM migrations/FROM missing/' app/page.js");
  await build();
  const { code, text, failed } = await scene.release(page, '/');
  t.comment(text);
  t.same([code !== 0, failed], [true, 0]);
  t.match(text, 'relation "missing" does not exist');
});
