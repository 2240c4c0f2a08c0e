import { randomBytes } from 'node:crypto';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256, type UploadView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { startControllers } from '@shoal/controller/testing/controllers';
import { countedCluster } from '@shoal/controller/testing/fake-cluster';
import { test } from 'tap';
import { Agents } from '../agents.js';
import { ended, prepareDemo, run, shoal, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.219.0';
const specWith = (params: string): string => `cluster: demo
rollout: { gate: { observe: 0s }, watch: 0s, strategy: all-at-once }
services:
  site: { blueprint: nginx, nodes: all, params: { listenPort: 8080, listenOn: node, workerProcesses: "1"${params} } }
`;

test('a node gets an upload from the next leader', { skip: needs('nginx', 'etcd') }, async (t) => {
  const directory = await temporaryDirectory(t);
  const controllers = await startControllers(t, { count: 1, config: { cluster: { name: 'demo' } } });
  const [first, second] = [await controllers.leader(), await controllers.start(1)];
  await until('the follower', () => first.roster?.members().length === 2);
  const { token } = await first.parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await new Agents(t, { directory, network, controller: second.addresses.grpc }).start(1, token);
  const atSecond = (...args: string[]) => shoal(directory, '--credentials', second.credentialsFile, ...args);
  const content = randomBytes(2e6).toString('hex');
  await mkdir(join(directory, 'dist'));
  await writeFile(join(directory, 'dist/index.html'), content);
  await writeFile(join(directory, 'cluster.yaml'), specWith(''));
  t.has(await atSecond('upload', 'add', 'site', 'dist'), { code: 0 });
  await first.stop();
  const { parts } = await controllers.leader();
  await until('the node', () => parts.nodes.views().some(({ connected }) => connected));
  t.has(await atSecond('apply', 'cluster.yaml'), { code: 0 });
  t.ok((await (await fetch(`http://${network}.11:8080/`)).text()) === content);
  t.has(await atSecond('service', 'rm', 'site', '--yes'), { code: 0 });
});

test('a deploy is planned once, unless the spec changes during its upload', async (t) => {
  const cwd = await temporaryDirectory(t);
  const { controller, settled } = await countedCluster(t, { n1: 'default' });
  const { planner, uploads } = controller.parts;
  const command = (...words: string[]) => shoal(cwd, '--credentials', controller.credentialsFile, ...words);
  await mkdir(join(cwd, 'dist'));
  await writeFile(join(cwd, 'cluster.yaml'), specWith('').replace('demo', 'shoal'));
  const plans = t.capture(planner, 'plan', planner.plan);
  let [builds, changesSpec] = [0, false];
  const add = uploads.add.bind(uploads);
  t.capture(uploads, 'add', async (...input: Parameters<typeof add>) => {
    if (changesSpec) {
      const { stdout } = await command(
        'service',
        'set',
        'site',
        `listenPort=${9000 + builds}`,
        '--detach',
        '--json',
      );
      await settled(JSON.parse(stdout).revision);
    }
    return add(...input);
  });
  const plansOfDeploy = async (...flags: string[]) => {
    await writeFile(join(cwd, 'dist/index.html'), String(++builds));
    t.has(await command('deploy', 'site', 'dist', ...flags), { code: 0 });
    return plans().length;
  };
  t.same([await plansOfDeploy('--spec', 'cluster.yaml'), await plansOfDeploy()], [1, 1]);
  changesSpec = true;
  t.same([await plansOfDeploy(), await plansOfDeploy('--spec', 'cluster.yaml')], [2, 2]);
});

test('a site is deployed from a folder', { skip: needs('nginx') }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const blueprints = join(cwd, 'blueprints');
  for (const directory of [blueprints, join(cwd, 'dist')]) await mkdir(directory);
  const state = await prepareDemo(cwd, { network, blueprints, spec: specWith(', body: old') });
  await startDemo(t, cwd, network);
  const said = async (line: string) => {
    const { code, stdout, stderr } = await shoal(cwd, ...line.split(' '));
    return `${code}: ${stderr}${stdout}`.replace(/\s+/g, ' ');
  };
  const uploads = async (): Promise<UploadView[]> =>
    JSON.parse((await shoal(cwd, 'upload', 'ls', '--json')).stdout);
  const page = async () => (await fetch(`http://${network}.2:8080/`)).text();
  await writeFile(join(cwd, 'dist/index.html'), 'one');

  await t.test('a plan or a mistake uploads nothing', async (t) => {
    t.match(await said('deploy site dist --plan'), /^0: .*site.tar.gz@sha256:/);
    t.match(await said('deploy sit dist'), /^4: .*no service "sit".*"site".*--spec/);
    t.match(await said('deploy site dist/index.html'), /^2: .*must be a folder or an archive/);
    t.same(await uploads(), []);
  });

  await t.test('a plan of an application without a release says how to upload one', async (t) => {
    for (const params of [
      'command: [./server]',
      'command: [node], prepare: [npm, ci]',
      'command: [node], assetPaths: [dist]',
    ]) {
      const shop = `  shop: { blueprint: app, nodes: all, params: { packages: [nodejs], ${params} } }`;
      await writeFile(join(cwd, 'app.yaml'), specWith('') + shop);
      t.match(await said('plan app.yaml'), /^2: .*shoal deploy SERVICE PATH --spec FILE/, params);
    }
  });

  await t.test('it makes one revision, however often it runs', async (t) => {
    const { code, stdout, stderr } = await shoal(cwd, 'deploy', 'site', 'dist', '--json');
    t.same([code, stderr, await page()], [0, '', 'one']);
    t.match(stdout, /"status": ?"succeeded"/);
    t.match(await said('deploy site dist'), /^0: .*No changes/);
    t.match(await said('deploy site dist --based-on 1'), /^5: .*there are newer ones/);
    t.match(await uploads(), [{ revision: 2, inUse: true, copies: 1 }]);
  });

  await t.test('a pipeline writes the reference into the spec', async (t) => {
    await writeFile(join(cwd, 'dist/index.html'), 'two');
    const { stdout } = await shoal(cwd, 'upload', 'add', 'site', 'dist');
    await writeFile(join(cwd, 'own.yaml'), specWith(`, upload: ${stdout.trim()}`));
    t.match(await said('apply own.yaml'), /^0: /);
    t.equal(await page(), 'two');
  });

  await t.test('random bytes are no archive, whatever their name', async (t) => {
    for (const ending of ['tar.gz', 'zip']) {
      await writeFile(join(cwd, `random.${ending}`), randomBytes(2000).fill(0, 0, 1));
      t.match(
        await said(`deploy site random.${ending}`),
        /^2: .*name ends with \.(tar\.gz|zip), but it isn't a (tar|zip) archive/,
      );
    }
  });

  await t.test('a killed upload changes nothing, and can be repeated', async (t) => {
    const content = randomBytes(60e6).fill('ustar', 257, 262);
    await writeFile(join(cwd, 'large.tar'), content);
    const { child } = run(t, cwd, 'deploy', 'site', 'large.tar');
    const partial = `${sha256(content)}.`;
    await until('a first part', async () =>
      (await readdir(state, { recursive: true })).some((name) => name.includes(partial)),
    );
    child.kill('SIGKILL');
    await ended(child);
    t.same([(await uploads()).length, await page()], [2, 'two']);
    t.match(await said('upload add site large.tar'), `site.tar@sha256:${sha256(content)}`);
    t.match(await said('upload rm --older-than 0s'), /^0: Removed site.tar@\S+ \(57.2 MiB\). $/);
  });

  await t.test('a command whose readers have left does its work, and its exit code is true', async (t) => {
    const unread = (...args: string[]) => {
      const { child } = run(t, cwd, ...args);
      for (const stream of [child.stdout, child.stderr]) stream?.destroy();
      return ended(child);
    };
    await writeFile(join(cwd, 'dist/index.html'), 'three');
    t.same([await unread('deploy', 'site', 'dist'), await page()], [0, 'three']);
    await writeFile(join(cwd, 'bad.yaml'), specWith(', extraConfig: "nonsense;"'));
    t.equal(await unread('apply', 'bad.yaml', '--yes'), 7);
    t.not(await unread('rollout', 'watch'), 0, 'the rollout has failed');
    for (const words of ['events --follow', 'audit --follow', 'logs --follow', 'logs --all', 'node ls'])
      t.equal(await unread(...words.split(' ')), 0, words);
    await writeFile(join(cwd, 'dist/index.html'), 'four');
  });

  await t.test('a cluster that follows Git asks for a commit', { skip: needs('git') }, async (t) => {
    await said(`git follow https://${network}.1:1/cluster.git`);
    t.match(await said('deploy site dist'), /^5: .*follows Git.*shoal upload add site/);
    t.match(await said('deploy site dist --pause-git'), /^0: /);
  });
});
