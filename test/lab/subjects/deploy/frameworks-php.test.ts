import t from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ApplicationScene, timeout } from './application-scene.js';
import { pixelPng } from './frameworks.js';

// Debian's MediaWiki on two nodes, by the guide for PHP.

const page = 'guides/php.md';
const password = 'sesame-7731-wiki';
const scene = await ApplicationScene.start(t, 'wiki');
const block = procedure('Get the application', {}, page);

async function api(host: 'web-1' | 'web-2', query: string, options = ''): Promise<string> {
  return (await scene.curl(host, `/api.php?format=json&${query}`, options)).slice(4);
}

async function token(host: 'web-1' | 'web-2', type: string): Promise<string> {
  return JSON.parse(await api(host, `action=query&meta=tokens&type=${type}`)).query.tokens[`${type}token`];
}

t.test('it works at the first deploy', { bail: true, timeout }, async (t) => {
  await scene.locally(block('dpkg'));
  scene.save('LocalSettings.php', block('LocalSettings.php\n$db'));
  scene.save('migrate.sh', block('migrate.sh'));
  await scene.deploy(t, page, 'wiki', `printf ${password} > /root/password; exec < /root/password\n`);
});

t.test('a login holds on both nodes, and an upload reaches the other', { timeout }, async (t) => {
  const login = `-F username=Admin -F password=${password} -F loginreturnurl=http://web-1/`;
  const loginToken = `--form-string 'logintoken=${await token('web-1', 'login')}'`;
  t.match(await api('web-2', 'action=clientlogin', `${login} ${loginToken}`), '"PASS"');
  await scene.shell(`echo ${pixelPng} | base64 -d > /root/pixel.png`);
  const file = `-F filename=Pixel.png -F file=@/root/pixel.png --form-string 'token=${await token('web-2', 'csrf')}'`;
  const uploaded = await api('web-1', 'action=upload', file);
  t.match(uploaded, '"Success"');
  const { pathname } = new URL(JSON.parse(uploaded).upload.imageinfo.url);
  await scene.until('the upload', async () => (await scene.curl('web-2', pathname)).startsWith('200'));
  t.equal(await scene.shell('base64 -w0 /root/body'), pixelPng);
});

t.test('a maintenance script reads from a pipe, and pages and styles are served', { timeout }, async (t) => {
  await scene.shell(procedure('Run a maintenance script', {}, page)('edit.php'));
  t.match(await scene.curl('edge', '/index.php/Welcome'), /^200.*<p>Hello/s);
  t.match(
    await scene.curl('edge', '/load.php?modules=skins.vector.styles.legacy&only=styles'),
    /^200.*mw-body/s,
  );
  t.match(await scene.curl('edge', '/resources/assets/poweredby_mediawiki_88x31.png'), /^200/);
});

t.test('neither source nor settings are served', { timeout }, async (t) => {
  const paths = '/migrate.sh /composer.json /includes/Setup.php /maintenance/update.php /.shoal-archive';
  for (const path of paths.split(' ')) t.match(await scene.curl('edge', path), /^403/, path);
  t.notMatch(await scene.curl('edge', '/cluster.yaml'), 'blueprint:');
  for (const path of ['/LocalSettings.php', '/LocalSettings.php/x.png', '/LocalSettings.php%00.png'])
    t.notMatch(await scene.curl('edge', path), 'wgDBtype', path);
});

t.test('a release with a migration fails no request, and keeps the login', { timeout }, async (t) => {
  scene.save('LocalSettings.php', `${block('LocalSettings.php\n$db')}wfLoadExtension('OATHAuth');\n`);
  const { code, text, failed, sent } = await scene.release(page, '/index.php/Welcome');
  if (!t.same([code, failed], [0, 0])) t.comment(text);
  t.comment(`${failed} of ${sent} requests failed`);
  const tables = await scene.shell(
    "shoal task run wiki php -- maintenance/sql.php --query 'SELECT count(*) FROM oathauth_users'",
  );
  t.match(tables, /\[count\] => 0/);
  t.match(await api('web-1', 'action=query&meta=userinfo'), '"Admin"');
  t.notMatch(await scene.shell('shoal status'), "can't write");
});

t.test('a bad release is refused with its error', { timeout }, async (t) => {
  scene.save(
    'LocalSettings.php',
    `${block('LocalSettings.php\n$db')}if (PHP_SAPI != 'cli') missing_function();\n`,
  );
  const { code, text, failed } = await scene.release(page, '/index.php/Welcome');
  t.comment(text);
  t.same([code !== 0, failed], [true, 0]);
  t.match(text, 'undefined function missing_function');
});
