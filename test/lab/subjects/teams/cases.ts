import type { RolloutView } from '@shoal/common';
import type { Test } from 'tap';
import { describeLoad } from '../../cluster/load.js';
import { type Extras, type Scene, withMigration } from './scene.js';

// What one team does never touches another team's service, in whichever way they release.

export const services: Readonly<Record<string, Extras>> = {
  shop: { params: { environment: { KEY: { secret: 'shop-key' } } } },
  blog: {},
  ledger: withMigration,
};
export const settings = { gate: { observe: '1s' }, watch: '10m' };

/** One way to release. Its methods return when the rollout has ended, or waits for a promotion. */
export interface Pipeline {
  deploy(service: string, version: string, strategy?: 'canary'): Promise<RolloutView>;
  promote(service: string, revision: number): Promise<unknown>;
  rollBack(service: string): Promise<RolloutView>;
}

type Case = (t: Test, scene: Scene, pipeline: Pipeline) => Promise<void>;

const succeeded = { status: 'succeeded' };
const twice = (text: string): string[] => [text, text];

/** Releases the blog, and checks that no process of the other service starts meanwhile. */
async function deployBlogBeside(
  other: string,
  version: string,
  ...[t, scene, pipeline]: Parameters<Case>
): Promise<void> {
  const before = await scene.starts(other);
  const { status, services, message } = await pipeline.deploy('blog', version);
  t.same([status, services], ['succeeded', ['blog']], 'blog is released alone', { message });
  t.same(await scene.answers('blog'), twice(version));
  t.same(await scene.starts(other), before, `${other} isn't restarted`);
}

const cases: Readonly<Record<string, Case>> = {
  async 'of two deploys at once, only the bad one is rolled back'(t, scene, pipeline) {
    await scene.onWebs('touch /srv/hold-shop-2');
    const shop = pipeline.deploy('shop', 'shop-2');
    await scene.untilStarted('shop', 'shop-2');
    t.match(await pipeline.deploy('blog', 'blog-bad'), { status: 'failed', undone: true });
    await scene.onWebs('rm /srv/hold-shop-2');
    t.match(await shop, succeeded);
    t.same(await scene.starts('shop'), twice('shop-1 shop-2'));
    t.same(await scene.starts('blog'), ['blog-1 blog-bad blog-1', 'blog-1']);
    await deployBlogBeside('shop', 'blog-2', t, scene, pipeline);
  },

  async 'a service returns to its previous release alone'(t, scene, pipeline) {
    const before = await scene.starts('blog');
    t.match(await pipeline.rollBack('shop'), succeeded);
    t.same(await scene.answers('shop'), twice('shop-1'));
    t.same(await scene.answers('blog'), twice('blog-2'));
    t.same(await scene.starts('blog'), before);
  },

  async 'a canary keeps waiting'(t, scene, pipeline) {
    const { revision } = await pipeline.deploy('shop', 'shop-3', 'canary');
    await deployBlogBeside('shop', 'blog-3', t, scene, pipeline);
    t.match(await scene.rollout(revision), { status: 'awaiting-promotion' });
    t.same(await scene.answers('shop'), ['shop-3', 'shop-1']);
    const before = await scene.starts('blog');
    await pipeline.promote('shop', revision);
    t.match(await scene.settled(revision), succeeded);
    t.same(await scene.answers('shop'), twice('shop-3'));
    t.same(await scene.starts('blog'), before);
  },

  async 'a new secret waits for its own service'(t, scene, pipeline) {
    await scene.cluster.shoal(['secret', 'set', 'shop-key'], { input: 'the-second-key' });
    await deployBlogBeside('shop', 'blog-4', t, scene, pipeline);
    t.same(await scene.answers('shop', '/key'), twice('the-first-key'));
    t.match(await scene.run(['status']), /shop-key/, 'the status names it');
    t.match(await pipeline.deploy('shop', 'shop-4'), succeeded);
    t.same(await scene.answers('shop', '/key'), twice('the-second-key'));
  },

  async 'a version that was refused after its migration stays as it is'(t, scene, pipeline) {
    t.match(await pipeline.deploy('ledger', 'ledger-bad'), { status: 'failed', undone: false });
    await deployBlogBeside('ledger', 'blog-5', t, scene, pipeline);
    t.match(await scene.cluster.node(scene.cluster.lab.host('web1')), { draining: ['ledger'] });
    t.match(await pipeline.deploy('ledger', 'ledger-2'), succeeded);
    t.same(await scene.starts('ledger'), ['ledger-1 ledger-bad ledger-2', 'ledger-1 ledger-2']);
  },
};

const lateFault: Case = async (t, scene, pipeline) => {
  const good = await scene.answers('shop');
  const { revision } = await pipeline.deploy('shop', 'shop-5');
  await deployBlogBeside('shop', 'blog-6', t, scene, pipeline);
  t.match(await scene.rollout(revision), { ...succeeded, watch: { status: 'watching' } });
  const before = await scene.starts('blog');
  await scene.onWebs('touch /srv/fault-shop-5');
  await scene.until('the watch', async () => (await scene.rollout(revision)).watch?.status !== 'watching');
  t.match((await scene.rollout(revision)).watch, { status: 'restored', service: 'shop' });
  t.match(await scene.settled(), succeeded);
  t.same(await scene.answers('shop'), good);
  t.same(await scene.starts('blog'), before);
  await deployBlogBeside('shop', 'blog-7', t, scene, pipeline);
};

/** Applies the first releases. */
export async function setUp(scene: Scene): Promise<void> {
  await scene.cluster.shoal(['secret', 'set', 'shop-key'], { input: 'the-first-key' });
  await scene.begin(scene.spec(services, settings));
}

/** Runs all cases under traffic. Each builds on the one before. */
export async function runCases(t: Test, scene: Scene, pipeline: Pipeline): Promise<void> {
  const load = await scene.startLoad(t, Object.keys(services));
  for (const [name, run] of Object.entries(cases)) {
    await t.test(name, (t) => run(t, scene, pipeline));
    if (!t.passing()) return;
  }
  const calmUntil = Date.now();
  await t.test('a watch continues, and undoes a late fault', (t) => lateFault(t, scene, pipeline));
  const report = await load.stop();
  t.comment(describeLoad(report));
  const others = report.failures.filter(
    ({ at, path, retried }) => retried !== 'answered' && (at < calmUntil || !path.startsWith('shop')),
  );
  t.same(others, [], 'only the late fault fails requests');
}
