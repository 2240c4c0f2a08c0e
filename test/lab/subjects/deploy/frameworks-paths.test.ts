import t from 'tap';
import { ApplicationScene, timeout } from './application-scene.js';

// Writable places of a release, shared data, and what phpRoot serves. The applications are a few lines each.

const scene = await ApplicationScene.start(t, 'shop', ['web-1', 'web-2', 'web-3']);
const { cluster } = scene;
const onNode = async (name: string, script: string) =>
  (await cluster.lab.host(name).exec(script, { check: false })).stdout.trim();
const node = '/usr/lib/shoal/node';

/** Writes the path in `?write=`, or reads the requested one. */
const server = `const fs = require('node:fs');
require('node:http').createServer(({ url }, response) => {
  try {
    const [path, content] = url.slice(1).split('?write=');
    if (content) fs.writeFileSync(decodeURIComponent(path), content);
    response.end(path ? fs.readFileSync(decodeURIComponent(path)) : 'ok');
  } catch (error) {
    console.error(error);
    response.writeHead(404).end();
  }
}).listen(process.env.PORT);`;

let services: Record<string, object> = {};

/** Deploys the project as `service`, with these services replaced in the spec. */
async function deploy(service: string, changed: Record<string, object> = {}): Promise<string> {
  const wanted = { ...services, ...changed };
  const spec = { cluster: 'shoal', rollout: { gate: { observe: '0s' } }, services: wanted };
  scene.save('../cluster.yaml', JSON.stringify(spec));
  await scene.locally('date +%s%N > version');
  const { code, text } = await scene.run(`shoal deploy ${service} . --yes --spec ../cluster.yaml`);
  if (code === 0) services = wanted;
  return `${code}: ${text}`;
}

const app = (nodes: string[], params: object) => ({ blueprint: 'app', nodes, params });
const shop = (nodes: string[], more: object = {}) => ({
  shop: {
    blueprint: 'app',
    nodes,
    params: {
      ...{
        command: [node, 'server.js'],
        port: 8080,
        scratchPaths: ['tmp', 'var/cache'],
        dataPaths: ['storage'],
      },
      ...{ sharedBy: 'uploads', writablePaths: ['/srv/exports'], prepare: ['true'], ...more },
    },
  },
  worker: {
    extends: 'shop',
    params: { command: ['sh', '-c', 'echo worked > storage/by-worker; exec sleep infinity'] },
  },
  uploads: {
    blueprint: 'files',
    nodes,
    params: { folders: { exports: { path: '/srv/exports', shared: true, owner: 'app-shop' } } },
  },
});
const arrives = (host: `web-${number}`, path: string, text: string) =>
  scene.until(`${path} on ${host}`, async () => (await scene.curl(host, path)).includes(text));

t.test(
  'an application, its worker and their shared folders need one apply',
  { bail: true, timeout },
  async (t) => {
    await scene.locally('mkdir -p shop/storage/old; cd shop; echo seed > storage/seed; ln -s /etc tmp');
    scene.save('server.js', server);
    t.match(await deploy('shop', shop(['web-1', 'web-2'])), /^0: /);
    for (const path of ['/tmp/a', '/var/cache/a', '/storage/a', '/%2Fsrv/exports/a'])
      t.equal(await scene.curl('web-1', `${path}?write=first`), '200\nfirst', path);
    await arrives('web-2', '/storage/a', 'first');
    await arrives('web-2', '/%2Fsrv/exports/a', 'first');
    await arrives('web-2', '/storage/by-worker', 'worked');
    t.equal(await scene.curl('web-2', '/storage/seed'), '200\nseed\n');
    t.match(await scene.curl('web-2', '/tmp/a'), /^404/);
    t.equal(
      await onNode('web-1', 'ls /etc/a; stat -c %U /etc'),
      'root',
      'the link in the upload was replaced',
    );
  },
);

t.test('a write that the sandbox refuses later is named in the status', { timeout }, async (t) => {
  await scene.curl('web-1', '/public.txt?write=x');
  await scene.curl('web-2', '/%2Fsrv/other?write=x');
  const shows = (command: string, text: string) =>
    scene.until(text, async () => (await scene.run(command)).text.includes(text));
  t.ok(await shows('shoal status', "can't write to public.txt in its release"));
  t.ok(await shows('shoal node show web-2', "can't write to /srv/other,"));
});

t.test('a node that is added later starts with all files', { timeout }, async (t) => {
  await onNode(
    'web-1',
    'cd /var/lib/shoal-data/shop/storage; for n in $(seq 300); do head -c 200000 /dev/urandom > $n; done',
  );
  await arrives('web-2', '/storage/a', 'first');
  const count = ['sh', '-c', 'ls storage | grep -c "^[0-9]" > tmp/count; true'];
  t.match(await deploy('shop', shop(['web-1', 'web-2', 'web-3'], { prepare: count })), /^0: /);
  t.equal(await scene.curl('web-3', '/tmp/count'), '200\n300\n');
  t.notMatch((await scene.run('shoal status')).text, /can't write|conflict/);
});

t.test('data outlasts the removal of releases, and scratch files do not', { timeout }, async (t) => {
  await scene.curl('web-1', '/storage/seed?write=changed');
  await scene.locally('mkdir storage/new');
  const alone = { ...shop(['web-1', 'web-2', 'web-3']).shop, nodes: ['web-1'] };
  for (const _ of [1, 2, 3]) t.match(await deploy('shop', { shop: alone }), /^0: /);
  t.equal(
    await onNode('web-1', 'ls /opt/shoal-app/shop | wc -l; find /opt/shoal-app/shop -path "*/tmp/a"'),
    '3',
  );
  t.equal(await scene.curl('web-1', '/storage/seed'), '200\nchanged');
  t.equal(await scene.curl('web-1', '/storage/new/b?write=b'), '200\nb');
});

t.test('links in a release lead neither root nor the sandbox anywhere', { timeout }, async (t) => {
  const { shop: service } = shop(['web-1']);
  const withParams = (more: object) => ({ shop: { ...service, params: { ...service.params, ...more } } });
  await scene.locally('ln -s /var/tmp var');
  t.match(await deploy('shop'), /^7: .*var\/cache goes through a link/s);
  await scene.locally('rm var');
  const swap = withParams({ prepare: ['sh', '-c', 'rmdir tmp && ln -s /var/lib tmp'] });
  t.match(await deploy('shop', swap), /^7: .*one of scratchPaths into a link/s);
  t.equal(await onNode('web-1', 'ls -d /var/tmp/cache; stat -c %U /var/lib /var/tmp'), 'root\nroot');

  const missing = await deploy('shop', withParams({ writablePaths: ['/srv/missing'] }));
  t.match(missing, /^7: .*writablePaths: \/srv\/missing doesn't exist/s);
  const early = await deploy(
    'shop',
    withParams({ command: ['sh', '-c', 'touch config/x; exit 1'], prepare: ['mkdir', 'config'] }),
  );
  t.match(early, /^7: .*can't write to config\/x in its release.*scratchPaths/s);
});

t.test('PHP keeps its sessions, and neither shows source nor runs uploads', { timeout }, async (t) => {
  await scene.locally(`rm -rf ./*; mkdir -p public storage; ln -s ../storage public/files
    echo 'SECRET=1' | tee public/.hidden public/a.inc public/a.php.bak public/b.PHP > secret.txt`);
  scene.save(
    'public/index.php',
    `<?php session_start();
    if ($_SERVER['REQUEST_URI'] == '/throw') throw new LogicException('outer', 0, new Exception('inner'));
    if (isset($_GET['sleep'])) sleep(4);
    foreach ($_POST as $name => $text) file_put_contents('../storage/' . strtr($name, '_', '.'), $text);
    echo 'visit ', $_SESSION['n'] = ($_SESSION['n'] ?? 0) + 1, ' ', $_SERVER['HTTPS'] ?? 'off', ' ', $_SERVER['HTTP_AUTHORIZATION'] ?? '';`,
  );
  const params = { phpRoot: 'public', port: 8080, healthPath: '/', dataPaths: ['storage'] };
  const { shop: _shop, worker: _worker, ...others } = services;
  services = { ...others, uploads: { blueprint: 'files', nodes: ['web-1', 'web-2', 'web-3'] } };
  t.match(await deploy('site', { site: { ...app(['web-1'], params), startsEmpty: true } }), /^0: /);
  const headers = "-H 'X-Forwarded-Proto: https' -H 'Authorization: Bearer a'";
  t.equal(await scene.curl('web-1', '/any/route.json', headers), '200\nvisit 1 on Bearer a');

  const run = '<?php echo 6 * 7;';
  const takeOver =
    'RewriteEngine On\nRewriteRule . /index.php [E=PHP_VALUE:auto_append_file=../storage/x.jpg]\nSetHandler none';
  const files = { x_php: run, x_jpg: run, _htaccess: takeOver };
  const form = Object.entries(files).map(([name, text]) => `--form-string '${name}=${text}'`);
  await scene.curl('web-1', '/', form.join(' '));
  t.equal(await scene.curl('web-1', '/files/x.jpg'), `200\n${run}`);
  for (const path of ['/files/x.php', '/files/x.php/y', '/files/x.jpg/y.php', '/files/x.jpg%0a.php'])
    t.match(await scene.curl('web-1', path), /^40[34](?!.*42\n)/s, path);
  for (const path of ['/.hidden', '/a.inc', '/a.php.bak', '/b.PHP', '/../secret.txt', '/%2e%2e/secret.txt'])
    t.match(await scene.curl('web-1', path), /^40[03](?!.*SECRET)/s, path);

  await scene.curl('web-1', '/throw');
  t.match(await scene.logged('site', 'inner'), [/inner.*Next LogicException: outer.*thrown in/s]);
  const slow = scene.shell("curl -s -b /root/cookies -H 'Host: web-1' 'http://web-1:8080/?sleep'");
  await scene.until(
    'a worker',
    async () => (await onNode('web-1', 'ss -Htn state established sport = :8080')) !== '',
  );
  await onNode('web-1', 'systemctl restart shoal-app-site');
  t.match(await slow, 'visit 3', 'a stop lets the request finish');
  t.match(await deploy('site'), /^0: /);
  t.match(await scene.curl('web-1', '/'), 'visit 4');
  await onNode('web-1', 'pkill -KILL -o -u app-site php-fpm');
  await scene.until('php-fpm to be back', async () =>
    (await scene.curl('web-1', '/').catch(String)).includes('visit 5'),
  );
});

t.test('on two nodes, PHP keeps its sessions, gets chunked bodies and sees HTTPS', { timeout }, async (t) => {
  await scene.locally('rm -rf ./*; mkdir -p public/admin');
  scene.save('public/admin/.htaccess', 'RewriteEngine On\nRewriteCond %{HTTPS} off\nRewriteRule ^ - [F]');
  scene.save('public/admin/index.html', 'admin');
  scene.save(
    'public/index.php',
    `<?php session_start();
    echo $_SESSION['visits'] = ($_SESSION['visits'] ?? 0) + 1, ' ', strlen(file_get_contents('php://input'));`,
  );
  const { site: _site, ...others } = services;
  services = others;
  const params = { phpRoot: 'public', port: 8080, healthPath: '/' };
  const edge = { blueprint: 'haproxy', nodes: ['web-1'], params: { service: 'pair' } };
  t.match(await deploy('pair', { pair: { ...app(['web-1'], params), startsEmpty: true }, edge }), /^0: /);
  t.match(await deploy('pair', { pair: app(['web-1', 'web-2'], params) }), /^0: /);
  for (const visit of [1, 2, 3, 4]) t.equal(await scene.curl('edge', '/'), `200\n${visit} 0`);
  await scene.shell('head -c 500000 /dev/zero > /root/zeros');
  const chunked = "-H 'Transfer-Encoding: chunked' -T /root/zeros";
  t.equal(await scene.curl('edge', '/upload', chunked), '200\n5 500000');
  t.match(await scene.curl('web-2', '/admin/'), /^403/);
  t.equal(await scene.curl('web-2', '/admin/', "-H 'X-Forwarded-Proto: https'"), '200\nadmin');
});

t.test("Debian's DokuWiki, for which there is no guide", { timeout }, async (t) => {
  await scene.locally(`rm -rf ./*; apt-get download dokuwiki; dpkg -x dokuwiki_*.deb ../doku; rm dokuwiki_*.deb
    cp -a ../doku/usr/share/dokuwiki/. .; rm .htaccess lib/plugins lib/tpl inc/preload.php
    cp -a ../doku/var/lib/dokuwiki/lib ../doku/var/lib/dokuwiki/data .; cp -a ../doku/etc/dokuwiki conf; find conf -type l -delete
    sed -i 's,/var/lib/dokuwiki/data,./data,' conf/dokuwiki.php`);
  const params = {
    ...{ phpRoot: '.', port: 8080, healthPath: '/doku.php', sharedBy: 'uploads' },
    packages: [
      'libjs-jquery',
      'libjs-jquery-cookie',
      'libjs-jquery-ui',
      'libphp-simplepie',
      'php-geshi',
      'php-phpseclib',
      'php-xml',
    ],
    dataPaths: ['conf', 'data'],
  };
  const { pair: _pair, edge: _edge, ...others } = services;
  services = others;
  const deployed = await deploy('doku', { doku: { ...app(['web-1', 'web-2'], params), startsEmpty: true } });
  t.match(deployed, /^0: /);
  const fields = {
    title: 'Wiki',
    acl: 'on',
    superuser: 'ann',
    fullname: 'Ann',
    email: 'a@example.com',
    policy: 2,
    license: 0,
  };
  const form = Object.entries({ ...fields, password: 'sesame', confirm: 'sesame' }).map(
    ([name, value]) => `-F 'd[${name}]=${value}'`,
  );
  const installed = await scene.curl('web-1', '/install.php', `-F submit=1 ${form.join(' ')}`);
  t.match(installed, 'configuration was finished successfully');
  await scene.curl('web-1', '/doku.php', '-F do=login -F u=ann -F p=sesame');
  const [, token] =
    /name="sectok" value="(\w+)"/.exec(await scene.curl('web-1', '/doku.php?id=plan&do=edit')) ?? [];
  await scene.curl(
    'web-1',
    '/doku.php?id=plan',
    `-F sectok=${token} -F 'do[save]=1' -F wikitext=Confidential`,
  );
  t.match(await scene.curl('web-1', '/doku.php?id=plan'), 'Confidential');
  // A node that doesn't have the user yet ends the login, so each request logs in.
  await arrives('web-2', '/doku.php?id=plan&u=ann&p=sesame', 'Confidential');
  for (const path of ['/data/pages/plan.txt', '/conf/users.auth.php'])
    t.match(await scene.curl('web-2', path), /^403/, path);
  t.match(await scene.curl('web-2', '/lib/exe/css.php?t=dokuwiki'), /^200.*dokuwiki__site/s);
  t.notMatch((await scene.run('shoal status')).text, "can't write");
});
