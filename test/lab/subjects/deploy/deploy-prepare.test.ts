import t from 'tap';
import { releaseScene } from './release-scene.js';

// Releases that are built on the node, or bring a virtualenv, and the assets of the previous one.

const scene = await releaseScene(t, ['web']);
const { cluster } = scene;
const web = cluster.lab.host('web');
const output = async (command: string) => (await web.exec(command)).stdout.trim();
const pid = () => web.mainPid('shoal-app-shop');
const home = '/var/lib/shoal-app/shop';
const events = async () =>
  (await output(`cat ${home}/events; : > ${home}/events`)).split('\n').filter(Boolean);
const assets = async () =>
  (await output(`cd /proc/${await pid()}/cwd/static; find * -type f | sort`)).split('\n');

const build = `set -e; echo "prepare $(cat version) $(id -un) $(cat /run/shoal-app/shop/note)" >> ~/events
  echo "building with $TOKEN"; test "$TOKEN"; test ! -e ~/fail; test ! -w ..
  while [ -e ~/wait ]; do sleep 0.1; done
  python3 -m venv --without-pip venv; mkdir -p static/js; cp version "static/js/app $(cat version).js"; cp version static/same`;
const version = (name: string, more = '') => scene.release(name, `echo ${name} > version; ${more}`);
const [a, b, c, d] = [await version('a'), await version('b'), await version('c'), await version('d')];
await cluster.shoal(['secret', 'set', 'token'], { input: 'not-for-the-output' });

function apply(release: object, more: object = {}, rollout: object = {}): Promise<string> {
  const params = {
    packages: ['python3-venv', 'socat'],
    prepare: ['sh', '-c', build],
    assetPaths: ['static'],
    command: ['./venv/bin/python', '-m', 'http.server', '8080'],
    port: 8080,
    environment: { TOKEN: { secret: 'token' } },
    files: { note: 'noted' },
    ...release,
    ...more,
  };
  const command = ['sh', '-c', 'venv/bin/python -c "print(\'migrate\')" >> ~/events'];
  const tasks = { migrate: { command, beforeRollout: true, oldVersionWorks: true, timeout: '9s' } };
  return scene.apply({ shop: { blueprint: 'app', nodes: ['web'], params, tasks } }, rollout);
}

const preparing = () =>
  cluster.lab.waitFor(async () => (await events()).length > 0, { what: 'prepare to run', timeoutMs: 60_000 });

t.test('a release is prepared once, as its user and before its migration', { bail: true }, async (t) => {
  t.match(await apply(a), /^0:/);
  t.same(await events(), ['prepare a app-shop noted', 'migrate']);
  t.ok(await output('command -v socat'));
  t.match(await apply(a, { memory: '1GiB' }), /^0:/);
  await cluster.shoal(['drift', 'repair', 'web']);
  t.same(await events(), []);
});

t.test(
  'after a failure or a timeout, the old process still serves, and a retry prepares again',
  async (t) => {
    const before = await pid();
    await web.exec(`touch ${home}/wait`);
    t.match(await apply(b, { prepareTimeout: '3s' }), /longer than .*3 ?s/);
    t.equal(await output('ps -o pid= -u app-shop'), String(before));
    await web.exec(`mv ${home}/wait ${home}/fail`);
    const failed = await apply(b);
    t.comment(failed);
    t.match(failed, /building with.*prepare: sh exited with 1/s);
    t.notMatch(failed, /not-for-the-output|shop\/drain/);
    t.equal(await pid(), before);
    t.notMatch(await output('systemctl --failed'), 'shoal');
    await events();
    await web.exec(`rm ${home}/fail`);
    await cluster.shoal(['rollout', 'retry']);
    await cluster.shoal(['rollout', 'watch'], { timeoutMs: 120_000 });
    t.same(await events(), ['prepare b app-shop noted', 'migrate']);
    t.same(await assets(), ['js/app a.js', 'js/app b.js', 'same']);
    t.equal((await cluster.lab.fetch(`http://${web.address}:8080/static/same`)).body, 'b\n');
  },
);

t.test('an agent that is killed meanwhile prepares again, and older assets are dropped', async (t) => {
  await web.exec(`touch ${home}/wait`);
  const applied = apply(c);
  await preparing();
  await web.exec('systemctl kill -s KILL shoal-agent');
  await preparing();
  await web.exec(`rm ${home}/wait`);
  t.match(await applied, /^0:/);
  t.same(await events(), ['migrate']);
  t.same(await assets(), ['js/app b.js', 'js/app c.js', 'same']);
});

t.test(
  'a rollback ends a preparation, needs none itself, and keeps the assets of the release that ran',
  async (t) => {
    await web.exec(`touch ${home}/wait`);
    const superseded = apply(d);
    await preparing();
    t.match(await apply(b), /^0:/);
    await superseded;
    await web.exec(`rm ${home}/wait`);
    t.same(await events(), []);
    t.same(await assets(), ['js/app b.js', 'js/app c.js', 'same']);
  },
);

t.test('a repair prepares a deleted release again', async (t) => {
  await web.exec(`rm -r $(readlink /proc/${await pid()}/cwd)`);
  await cluster.shoal(['drift', 'repair', 'web'], { timeoutMs: 120_000 });
  t.same(await events(), ['prepare b app-shop noted']);
  t.equal((await cluster.lab.fetch(`http://${web.address}:8080/static/same`)).body, 'b\n');
});

t.test('a packed virtualenv runs, and nothing is written through links', async (t) => {
  const packed = await version(
    'packed',
    `python3 -m venv venv; mkdir static; ln -s ${home} static/js; ln -s /opt/gone venv/bin/gone`,
  );
  const run = (more: object) => apply(packed, { prepare: [], ...more });
  t.match(
    await run({ command: ['./venv/bin/pip'] }),
    /names \/tmp\/\S+python3, .*Create a virtualenv with "prepare"/s,
  );
  t.match(await run({ command: ['./venv/bin/gone'] }), 'is a link to /opt/gone');
  t.match(await run({ assetPaths: ['statics'] }), 'the release has no directory statics');
  t.match(await run({ assetPaths: ['static/js'] }), 'static/js goes through a link');
  t.match(await run({}), /^0:/);
  t.equal(await output(`ls ${home}; stat -Lc %U /usr/bin/python3`), 'events\nroot');
});

t.test("a start can take more than a minute, and more than the node's deadline", async (t) => {
  const command = ['sh', '-c', 'sleep 65; exec python3 -m http.server 8080'];
  const packed = await version('slow', 'python3 -m venv --without-pip venv');
  const params = { command, prepare: [], assetPaths: [], startTimeout: '3m' };
  t.match(await apply(packed, params, { nodeDeadline: '10s' }), /^0:/);
});
