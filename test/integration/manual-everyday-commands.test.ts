import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ownNetwork } from '@shoal/common/testing/own-network';
import t from 'tap';
import { parse } from 'yaml';
import { shoal, shoalOnTerminal, startDemo, temporaryDirectory } from '../demo.js';

// What people see by default. The runner makes the command verbose for all other tests.
delete process.env['SHOAL_VERBOSE'];

t.test('init writes a spec without a controller, and never overwrites a file', async (t) => {
  const cwd = await temporaryDirectory(t);
  const init = (line: string) => shoal(cwd, '--credentials', 'none.json', 'init', ...line.split(' '));
  t.match(await init('https-site host=shop.example --name shop'), {
    code: 0,
    stdout:
      /^Wrote cluster\.yaml with shop, shop-lb\.\n.*shoal plan cluster\.yaml.*shoal apply cluster\.yaml/s,
    stderr: 'No controller was reached',
  });
  const written = await readFile(join(cwd, 'cluster.yaml'), 'utf8');
  t.match(parse(written), { cluster: 'shoal', services: { 'shop-lb': { params: { tlsPort: 443 } } } });
  t.match(await init('https-site'), { code: 5, stderr: 'cluster.yaml already exists' });
  t.equal(await readFile(join(cwd, 'cluster.yaml'), 'utf8'), written);
  t.match(await init('https-site hots=a'), { code: 2, stderr: /no setting "hots".*host/ });
  t.match(await init('api-gateway'), { code: 2, stderr: 'needs backend=VALUE and path=VALUE' });
  const application = `application url=https://shop.example/shop sha256=${'a'.repeat(64)} -o app.yaml --cluster own`;
  t.match(await init(application), { code: 2, stderr: '--nodes' });
  t.match(await init(`${application} --nodes a,b,c`), { code: 0, stdout: 'app-db' });
  await init(`${application} --nodes a -o own.yaml environment=DATABASE_URL=postgres://db.example/shop`);
  t.match(await readFile(join(cwd, 'own.yaml'), 'utf8'), 'postgres://db.example/shop');
});

t.test('a change is reported briefly, and can be undone', async (t) => {
  const [cwd, network] = [await temporaryDirectory(t), await ownNetwork('127.59')];
  await startDemo(t, cwd, network);
  const served = async () =>
    (await fetch(`http://${network}.1:8080/`, { headers: { connection: 'close' } })).text();
  const first = await readFile(join(cwd, '.shoal-demo/cluster.yaml'), 'utf8');
  const apply = async (spec: string, ...flags: string[]) => {
    await writeFile(join(cwd, 'next.yaml'), spec);
    return await shoal(cwd, 'apply', 'next.yaml', ...flags);
  };
  t.match(await shoal(cwd, 'undo', '--yes'), { code: 5, stderr: 'Nothing ran before revision 1' });

  const bad = first.replace(/^( +)body:/m, '$1upstreams: ["127.0.0.1:99999"]\n$&');
  t.match(await apply(bad), { code: 7, stderr: /failed on node-1, service web/ });
  t.match(await shoal(cwd, 'undo', '--yes'), { code: 5, stderr: "revision 2, wasn't rolled out (failed)" });

  const { stdout, stderr } = await apply(first.replace('Hello from', 'Hi from'));
  t.equal(stderr.match(/^ +\+.*Hi from/gm)?.length, 1, 'the diff is printed once');
  t.strictSame(stderr.match(/^node-\d: \w+/gm), [
    'node-1: succeeded',
    'node-2: succeeded',
    'node-3: succeeded',
  ]);
  t.match(stdout, /^revision 3: succeeded in /);
  t.match(stdout, new RegExp(`\nweb is at \\S*${network}.1:8080.*\nTo undo it: shoal undo\n$`));

  t.match(await shoal(cwd, 'undo'), { code: 2, stderr: '--yes' });
  t.match(await shoalOnTerminal(cwd, 'n\n', 'undo'), { code: 5, stdout: /Hi from.* -> .*Hello from/ });
  t.equal(await served(), 'Hi from Shoal.\n');
  t.match(await shoalOnTerminal(cwd, 'y\n', 'undo'), { code: 0, stdout: 'restores revision 1' });
  t.equal(await served(), 'Hello from Shoal.\n', 'the failed revision is skipped');

  t.match(await apply(first.replace('Hello from', 'Bye from'), '--verbose'), {
    stderr: /batch 3 of 3\nnode-3: converging\n {2}node-3 web\//,
    stdout: /\nBATCH +NODE/,
  });
  t.notMatch((await shoal(cwd, 'node', 'ls')).stdout, /.{101}/);
  t.match((await shoal(cwd, 'node', 'ls', '--wide')).stdout, /DESIRED +FAILED +RUNNING/);

  t.match(await shoal(cwd, 'init'), { code: 0, stdout: "beside the cluster's present services" });
  const plan = await shoal(cwd, 'plan', 'cluster.yaml');
  t.match(plan, { code: 0, stdout: '+ services.site-lb' });
  t.notMatch(plan.stdout, '- services.web');
});
