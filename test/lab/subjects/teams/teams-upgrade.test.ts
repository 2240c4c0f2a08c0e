import { type NodeView, previousRelease, type StatusView, version } from '@shoal/common';
import t, { type Test } from 'tap';
import { describeLoad } from '../../cluster/load.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packageFiles, packagesDirectory, type ShoalPackage } from '../../cluster/shoal.js';
import { type Extras, Scene, withMigration } from './scene.js';

// A cluster of the last release is upgraded while shop's release is unfinished. Each case has a cluster.

t.setTimeout(1_500_000);
const newPackages = packagesDirectory();
process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages();
const files = (...names: ShoalPackage[]): string[] =>
  packageFiles(newPackages, 'shoal', ...names).map((file) => `/opt/new/${file}`);

async function oldCluster(t: Test, shop: Extras): Promise<Scene> {
  const scene = await Scene.create(t, ['shop', 'blog'], { binds: { '/opt/new': newPackages } });
  await scene.begin(scene.spec({ shop }, { gate: { observe: '1s' } }));
  return scene;
}

async function deployBlog(t: Test, scene: Scene, release: string): Promise<void> {
  t.match(await scene.deploy('blog', release), /^0:/);
  t.same(await scene.answers('blog'), [release, release]);
}

/** Upgrades the controller, and then the agents. A release of the blog waits for them, and nothing else may change. */
async function upgrade(t: Test, scene: Scene): Promise<void> {
  const { cluster, api } = scene;
  const load = await scene.startLoad(t, ['shop', 'blog']);
  const others = async () => ({
    starts: await scene.starts('shop'),
    rollout: (await scene.rollout(2)).status,
    balancer: await cluster.lab.host('lb').read('/etc/haproxy/haproxy.cfg'),
  });
  const before = await others();
  await cluster.controller.install(...files('shoal-controller'));
  await scene.until(
    'the new controller with its old agents',
    async () =>
      (await api.get<StatusView>('status')).version === version &&
      (await cluster.ask<NodeView[]>('node', 'ls')).every(
        (node) => node.connected && node.agentVersion === previousRelease,
      ),
  );
  t.match(await scene.deploy('blog', 'blog-2', '--no-wait'), /^0:/);
  await scene.until('the reason for the wait', async () =>
    (await scene.rollout(3)).message.includes('until their agents are upgraded. Upgrade: shoal upgrade'),
  );
  t.same(await scene.answers('blog'), ['blog-1', 'blog-1']);
  t.same(await others(), before, 'nothing else changes with old agents');
  const text = await scene.run(['upgrade', ...files('shoal-agent', 'shoal-controller'), '--yes']);
  t.match(text, new RegExp(`^0:.*3 on ${version}`, 's'));
  await scene.until('the blog to catch up', async () =>
    (await scene.rollout(3)).nodes.every(({ status }) => status === 'succeeded'),
  );
  await deployBlog(t, scene, 'blog-3');
  t.same(await scene.starts('blog'), ['blog-1 blog-2 blog-3', 'blog-1 blog-2 blog-3']);
  t.same(await others(), before, 'nothing else changes with new agents');
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
}

async function finish(t: Test, scene: Scene, command: string, release: string): Promise<void> {
  t.match(await scene.run(['rollout', command, '--revision', '2', '--follow']), /^0:/);
  t.same(await scene.starts('shop'), [`shop-1 ${release}`, `shop-1 ${release}`]);
  await scene.until('all nodes to serve', async () =>
    (await scene.cluster.ask<NodeView[]>('node', 'ls')).every(
      ({ status, draining }) => status === 'ok' && draining.length === 0,
    ),
  );
  const spec = (await scene.cluster.shoal(['revision', 'show'])).stdout;
  t.match(spec, await scene.upload('shop', release), 'the spec has both releases');
  t.match(spec, await scene.upload('blog', 'blog-3'));
}

t.test('a waiting canary is promoted after the upgrade', async (t) => {
  const scene = await oldCluster(t, {});
  t.match(await scene.deploy('shop', 'shop-2', '--strategy', 'canary', '--no-wait'), /^0:/);
  t.match(await scene.settled(2), { status: 'awaiting-promotion' });
  t.same(await scene.answers('shop'), ['shop-2', 'shop-1']);
  await upgrade(t, scene);
  await finish(t, scene, 'promote', 'shop-2');
});

t.test('a version that was refused after its migration is accepted after the upgrade', async (t) => {
  const scene = await oldCluster(t, withMigration);
  t.match(await scene.deploy('shop', 'shop-moved'), /^7:/);
  t.same(await scene.answers('shop'), ['shop-moved', 'shop-1']);
  await upgrade(t, scene);
  await finish(t, scene, 'accept', 'shop-moved');
});

t.test('two waiting canaries and a queue are finished after the upgrade', async (t) => {
  const scene = await Scene.create(t, ['shop', 'blog', 'wiki'], { binds: { '/opt/new': newPackages } });
  await scene.begin(scene.spec({}, { gate: { observe: '1s' } }));
  for (const [revision, name] of [
    [2, 'shop'],
    [3, 'blog'],
  ] as const) {
    t.match(await scene.deploy(name, `${name}-2`, '--strategy', 'canary', '--no-wait'), /^0:/);
    t.match(await scene.settled(revision), { status: 'awaiting-promotion' });
  }
  t.match(await scene.deploy('wiki', 'wiki-2'), /^0:/);
  // The load balancer needs both canaries' services, so its changes wait for them.
  t.match(await scene.run(['service', 'set', 'edge', 'maxBodySize=2m', '--no-wait']), /^0:/);
  t.match(await scene.rollout(5), { queued: { behind: [2, 3] } });
  const names = ['shop', 'blog', 'wiki'];
  const starts = () => Promise.all(names.map((name) => scene.starts(name)));
  const [before, load] = [await starts(), await scene.startLoad(t, names)];

  const text = await scene.run(['upgrade', ...files('shoal-agent', 'shoal-controller'), '--yes']);
  t.match(text, new RegExp(`^0:.*3 on ${version}`, 's'));
  t.same(await starts(), before, 'the upgrade starts no release');
  t.match(await scene.run(['rollout', 'promote', '--revision', '3', '--follow']), /^0:/);
  await scene.run(['rollout', 'abort', '--revision', '2', '--follow']);
  t.match(await scene.settled(2), { status: 'aborted', undone: true });
  t.match(await scene.settled(5), { status: 'succeeded', services: ['edge'] });
  t.same(await Promise.all(names.map((name) => scene.answers(name))), [
    ['shop-1', 'shop-1'],
    ['blog-2', 'blog-2'],
    ['wiki-2', 'wiki-2'],
  ]);
  const spec = (await scene.cluster.shoal(['revision', 'show'])).stdout;
  t.match(spec, await scene.upload('shop', 'shop-1'), 'the spec is without the aborted release');
  t.match(spec, await scene.upload('blog', 'blog-2'));
  t.equal((await load.stop()).standardFailures, 0);
});
