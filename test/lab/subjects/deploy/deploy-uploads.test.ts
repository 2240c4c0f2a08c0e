import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { startTraffic } from '../../cluster/traffic.js';
import { useSmallDisk } from '../../machine/small-disk.js';

// The README's example and the guide, by an ordinary user who has only an operator's token.

t.setTimeout(900_000);
const cluster = await createCluster({ nodes: ['node1', 'node2'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller, nodes } = cluster;
const node = lab.host('node1');
const disk = await useSmallDisk(controller, 'controller');
const { stdout: token } = await lab.waitFor(
  () => cluster.shoal(['api-token', 'create', 'laptop', '--role', 'operator']),
  { what: 'a token' },
);
await controller.exec('useradd -m dev');
for (const host of nodes) {
  await lab.waitFor(async () => (await cluster.node(host)).connected, { what: 'the link' });
  await host.exec('mkdir /opt/shoal-app && mount -t tmpfs -o size=16m,mode=755 tmpfs /opt/shoal-app');
}

async function laptop(script: string, input = ''): Promise<string> {
  const login = `cd; umask 077; export SHOAL_VERBOSE=0 SHOAL_TOKEN=${token.trim()} SHOAL_SERVER=${controller.address}:9898`;
  const command = ['runuser', '-u', 'dev', '--', 'sh', '-ec', `${login}\n${script}`];
  const { code, stdout, stderr } = await controller.exec(command, {
    check: false,
    input,
    timeoutMs: 400_000,
  });
  t.comment(`$ ${script}\n${stderr}${stdout}`);
  return `${code}: ${stderr}${stdout}`.replace(/\s+/g, ' ');
}

const guide = (heading: string) => procedure(heading, {}, 'guides/deploy.md');
const get = (port: number, path = '/') => lab.fetch(`http://${node.address}:${port}${path}`);

async function underTraffic(
  t: Test,
  answers: readonly string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const traffic = startTraffic(lab, [`http://${node.address}/`], 100);
  await work().catch((thrown: Error) => t.error(thrown));
  for (const { requests, failures, bodies } of Object.values(await traffic.stop())) {
    t.comment(`${failures.length} of ${requests} requests failed`);
    t.same([failures, Object.keys(bodies).map((body) => body.trim())], [[], answers]);
  }
}

t.test("the README's example runs as printed", { bail: true }, async (t) => {
  const readme = procedure('Run your own application', {}, '../README.md');
  await laptop('cat > cluster.yaml', readme('services:'));
  t.match(await laptop(readme('--spec')), /^0: /);
  await lab.waitFor(async () => (await get(80)).status === 200, { what: 'the page' });
  await underTraffic(t, ['Hello', 'Hello again'], async () => t.match(await laptop(readme('again')), /^0: /));
  t.match(await laptop('shoal apply cluster.yaml'), /^0: .*No changes/);
  t.match((await lab.host('node2').exec('journalctl -u shoal-agent')).stdout, 'fetched ahead');
});

t.test('after bad input, the old version keeps serving', (t) =>
  underTraffic(t, ['Hello again'], async () => {
    const deploy = (prepare: string) => laptop(`${prepare} > hello/data; shoal deploy hello ./hello`);
    t.match(await deploy('truncate -s 10G hello/data'), /^2: .*exceeds the limit of 2.0 GiB at data/);
    t.match(await deploy('head -c 60M /dev/urandom'), /^5: .*controller's disk is too full/);
    t.match(await deploy('head -c 20M /dev/urandom'), /^7: .*no space left on the disk: the upload/);
    t.match(
      await laptop('tar -czf cut.tgz -C hello . && truncate -s 1M cut.tgz && shoal deploy hello cut.tgz'),
      /^7: .*hello\/unpack/,
    );
    await disk.fill();
    t.match(await deploy('echo'), /^[56]: .*disk/);
    await disk.free();
  }),
);

t.test("the guide's application runs from a folder and from a single file", async (t) => {
  const steps = procedure('Deploy an application', { '[web-1]': 'all' }, 'guides/deploy.md');
  const server = '#!/bin/sh\nexec python3 -m http.server $PORT\n';
  await laptop('shoal apply - --yes', 'cluster: shoal\nservices: {}');
  await laptop('cat > cluster.yaml', steps('services:'));
  t.match(await laptop('shoal apply cluster.yaml'), /^2: .*shoal deploy SERVICE PATH --spec/);
  await laptop('mkdir build; echo secret > build/.env; cat > build/server; chmod u+x build/server', server);
  t.match(await laptop(steps('--spec')), /^0: .*left out .env/);
  t.same([(await get(8080, '/server')).body, (await get(8080, '/.env')).status], [server, 404]);
  await laptop("cp build/server shop-1.4.sh; sed -i 's|./server|sh, shop.sh|' cluster.yaml");
  t.match(await laptop('shoal deploy shop shop-1.4.sh --spec cluster.yaml'), /^0: /);
  t.equal((await get(8080, '/shop.sh')).body, server);
});

t.test('a static site gets new ETags, keeps its previous assets, and can be undone', async (t) => {
  const steps = procedure('Deploy it', { '[web-1]': 'all' }, 'guides/static-sites.md');
  await laptop('mkdir -p dist/assets; cat >> cluster.yaml', steps('nginx').split('services:\n')[1]);
  const tags = new Set<string | undefined>();
  for (const version of ['v1', 'v2', 'v3', 'v4']) {
    t.match(
      await laptop(
        `rm -f dist/assets/*; printf ${version} | tee dist/assets/${version}.js dist/module.mjs > dist/index.html\n${steps('deploy')}`,
      ),
      /^0: /,
    );
    const { body, headers } = await get(8000);
    t.equal(body, version);
    tags.add(headers['etag']);
  }
  t.equal(tags.size, 4);
  t.equal((await get(8000)).headers['cache-control'], 'no-cache');
  t.equal((await get(8000, '/assets/v4.js')).headers['cache-control'], undefined);
  t.has((await get(8000, '/module.mjs')).headers, {
    'content-type': 'application/javascript; charset=utf-8',
    'cache-control': 'no-cache',
  });
  const assets = () =>
    Promise.all([2, 3, 4].map(async (number) => (await get(8000, `/assets/v${number}.js`)).status));
  t.same(await assets(), [404, 200, 200]);
  t.equal((await get(8000, '/.shoal-archive')).status, 404);
  t.equal((await node.exec('ls /var/www/shoal.releases-site | wc -l')).stdout.trim(), '3');
  t.match(await laptop('shoal undo --yes'), /^0: /);
  t.equal((await get(8000)).body, 'v3');
  t.same(await assets(), [404, 200, 200]);
  t.match(await laptop(guide('Free up space')('rm')), /^0: .*in use.*Nothing to remove/);
});

t.test('releases, private files and tokens stay with their service', async (t) => {
  const isReadable = async (user: string, path: string) =>
    (await node.exec(`runuser -u ${user} -- cat "$(ls -dt ${path} | head -n 1)"`, { check: false })).code ===
    0;
  // This user's group has another name.
  const neighbor = '{ command: [./server], port: 8082, user: nobody, logFormat: plain }';
  await laptop(
    `echo '  neighbor: { blueprint: app, nodes: [node1], params: ${neighbor} }' >> cluster.yaml
    echo private | tee build/master.key dist/server.key; mkdir dist/.well-known
    echo text | tee dist/.htpasswd dist/.well-known/security.txt; cp cluster.yaml dist; cp cluster.yaml build
    chmod -R a+rX build dist; chmod 600 build/master.key dist/server.key`,
  );
  t.match(
    await laptop('shoal deploy neighbor build --spec cluster.yaml'),
    /^0: .*left out .env.* cluster.yaml/,
  );
  t.match(await laptop('shoal deploy site dist'), /^0: /);
  t.equal((await get(8082, '/master.key')).body, 'private\n', 'an application reads its own key');
  const paths = ['/.well-known/security.txt', '/.htpasswd', '/cluster.yaml', '/server.key'];
  t.same(await Promise.all(paths.map(async (path) => (await get(8000, path)).status)), [200, 404, 404, 403]);

  const [key, page] = [
    '/opt/shoal-app/neighbor/*/files/master.key',
    '/var/www/shoal.releases-site/*/files/index.html',
  ];
  const shopReads = () =>
    Promise.all([key, page, '/var/log/nginx/access.log'].map((path) => isReadable('app-shop', path)));
  t.same(await shopReads(), [false, false, false]);
  const pid = await node.mainPid('shoal-app-neighbor');
  const directories = '/opt/shoal-app/neighbor /var/www/shoal.releases-site';
  await node.exec(`chgrp root ${directories}; chmod 755 ${directories}; chmod 644 /var/log/nginx/access.log`);
  t.same(await shopReads(), [true, true, true], 'as earlier blueprints left them');
  await lab.waitFor(async () => /neighbor.*site|site.*neighbor/.test(await laptop('shoal drift')), {
    what: 'the drift',
    timeoutMs: 120_000,
  });
  t.match(await laptop('shoal apply cluster.yaml'), /^0: /);
  t.same(await shopReads(), [false, false, false]);
  t.same([await node.mainPid('shoal-app-neighbor'), (await get(8000)).status], [pid, 200]);

  for (const port of [8000, 8082]) await get(port, '/?token=private-77&mark=reset');
  const logs = await lab.waitFor(
    async () => {
      const found = await laptop('shoal logs --raw \'"mark=reset"\'');
      return /site/.test(found) && /neighbor/.test(found) ? found : undefined;
    },
    { what: 'both log lines' },
  );
  t.match(logs, 'token=[hidden]');
  t.notMatch(logs, 'private-77');
});

t.test('a download sends its secret header, and no log has it', async (t) => {
  const server = `http.createServer(({ headers }, answer) => answer.writeHead(headers.authorization === 'Bearer s3cr3t-77' ? 200 : 401).end(fs.readFileSync('/home/dev/build/server') + '#')).listen(8000)`;
  await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', server]);
  const { stdout: sum } = await controller.exec("printf '#' | cat /home/dev/build/server - | sha256sum");
  const params = guide('Download from a private server')('urlHeaders')
    .replace(/https:.*/, `http://${controller.address}:8000/shop`)
    .replace(/\w{64}/, `${sum.slice(0, 64)}\n  port: 8081`);
  await laptop(
    'cat >> cluster.yaml',
    `  private:\n    blueprint: app\n    nodes: [node1]\n${params.replace(/^/gm, '    ')}`,
  );
  const output = await laptop(
    'shoal secret set artifacts-token; shoal apply cluster.yaml --verbose',
    'Bearer s3cr3t-77',
  );
  t.match(output, /^0: /);
  t.equal((await get(8081, '/private')).status, 200);
  const traces = await node.exec('journalctl -u shoal-agent; grep -ra s3cr3t /var/lib/shoal', {
    check: false,
  });
  t.notMatch(output + traces.stdout, 's3cr3t');
});
