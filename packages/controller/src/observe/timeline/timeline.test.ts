import { createLogger, type EventView, type ServiceStatusView } from '@shoal/common';
import t, { type Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import type { Presence } from '../../fleet/nodes/observed-node.js';
import { Timeline, type TimelineDeps } from './timeline.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const web: ServiceStatusView = {
  service: 'web',
  process: 'running',
  health: 'healthy',
  detail: '',
  startedAt: 1,
  restarts: 0,
};

interface FakeNode {
  presence: Presence;
  services: ServiceStatusView[];
  drained: string[];
}

/** A cluster whose state the test sets, and its timeline. */
class Scene {
  readonly store: Store = new MemoryStore();
  readonly nodes = new Map<string, FakeNode>();
  now = 1_700_000_000_000;
  readonly retention = { ageMs: 90 * 86_400_000, count: 100_000 };
  #changed: (name: string) => void = () => undefined;

  async open(t: Test): Promise<Timeline> {
    const { nodes } = this;
    const parts = {
      store: this.store,
      retention: this.retention,
      logger,
      now: () => this.now,
      nodes: {
        places: () => [...nodes.keys()].map((name) => ({ name })),
        record: (name: string) => (nodes.has(name) ? { enrolledAt: 1 } : undefined),
        presence: (name: string) => nodes.get(name)?.presence,
        measured: (name: string) => ({ services: nodes.get(name)?.services ?? [], failed: null }),
        onChange: (listener: (name: string) => void) => {
          this.#changed = listener;
        },
      },
      drains: { get: (name: string) => nodes.get(name)?.drained ?? [] },
      membership: { member: () => undefined },
      rollouts: { current: [] },
      revisions: { record: async () => ({ author: 'ann', reason: '' }) },
      license: { effective: { license: null, tier: 'free', state: 'none', next: [], problems: [] } },
    } as unknown as TimelineDeps;
    const timeline = await Timeline.open(parts);
    t.teardown(() => timeline.stop());
    return timeline;
  }

  /** Changes nodes, creating them if necessary. */
  set(names: readonly string[], part: Partial<FakeNode>): void {
    for (const name of names) {
      const node = this.nodes.get(name) ?? { presence: 'connected', services: [web], drained: [] };
      this.nodes.set(name, { ...node, ...part });
      this.#changed(name);
    }
  }

  remove(name: string): void {
    this.nodes.delete(name);
    this.#changed(name);
  }

  /** Lets time pass, second by second. */
  async pass(timeline: Timeline, seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      this.now += 1000;
      await timeline.update();
    }
  }
}

async function textsOf(timeline: Timeline, filter = {}): Promise<string[]> {
  return (await timeline.list(filter, 1000)).events.map(({ text }) => text).reverse();
}

t.test('each change is one event, and a restarted controller repeats none', async (t) => {
  const scene = new Scene();
  const first = await scene.open(t);
  scene.set(['a', 'b'], {});
  await scene.pass(first, 1);
  scene.set(['a'], { services: [{ ...web, restarts: 1, exit: 'exit code 1' }] });
  first.requested({ operation: 'node.drain', input: { name: 'b' }, actor: { name: 'ann' } });
  scene.set(['b'], { drained: ['*'] });
  await scene.pass(first, 1);
  const before = [
    'The controller started',
    'a joined',
    'b joined',
    'web on a restarted: exit code 1',
    'ann drained b',
  ];
  t.same(await textsOf(first), before);
  await first.stop();

  scene.now += 7_200_000;
  scene.set(['a', 'b'], { presence: 'away' });
  const second = await scene.open(t);
  await scene.pass(second, 10);
  scene.set(['a'], { presence: 'connected', services: [{ ...web, restarts: 3 }] });
  scene.set(['b'], { presence: 'offline' });
  await scene.pass(second, 1);
  t.same(await textsOf(second), [
    ...before,
    'The controller started after being off for 2 h',
    'web on a restarted 2 times while the controller was off',
    'b crashed or lost its network while the controller was off',
  ]);
});

t.test('after an upgrade from a version without a timeline, existing nodes are no news', async (t) => {
  const scene = new Scene();
  scene.set(['a', 'b'], { services: [{ ...web, health: 'unhealthy' }] });
  const timeline = await scene.open(t);
  await scene.pass(timeline, 1);
  t.same(await textsOf(timeline), ['The controller started']);
  scene.set(['a'], { services: [web] });
  scene.remove('b');
  await scene.pass(timeline, 1);
  t.same(await textsOf(timeline), ['The controller started', 'web on a is healthy again', 'b was removed']);
});

t.test('5,000 nodes that return one after another are a handful of events', async (t) => {
  const scene = new Scene();
  const names = Array.from({ length: 5000 }, (_, index) => `gw-${index}`);
  scene.set(names, {});
  const timeline = await scene.open(t);
  scene.set(names, { presence: 'offline' });
  await scene.pass(timeline, 11);
  for (let from = 0; from < names.length; from += 200) {
    scene.set(names.slice(from, from + 200), { presence: 'connected' });
    await scene.pass(timeline, 1);
  }
  await scene.pass(timeline, 60);
  const { events } = await timeline.list({ kinds: ['node-returned'] }, 1000);
  t.ok(events.length < 10, `${events.length} events`);
  const total = events.reduce((sum, { text }) => sum + Number(/^(\d+) nodes returned/.exec(text)?.[1]), 0);
  t.equal(total, 5000);
  const ofOne = await timeline.list({ node: 'gw-4321' }, 10);
  t.match(ofOne.events, [{ kind: 'node-returned', node: null }, { kind: 'node-crashed' }]);
});

t.test('a flapping service is reported rarely, but its last state always is', async (t) => {
  const scene = new Scene();
  scene.set(['a', 'b'], {});
  const timeline = await scene.open(t);
  for (let time = 0; time < 300; time += 1) {
    scene.set(['a'], { services: [{ ...web, health: time % 2 === 0 ? 'unhealthy' : 'healthy' }] });
    await scene.pass(timeline, 1);
  }
  t.ok((await textsOf(timeline, { service: 'web' })).length <= 5);
  scene.set(['b'], { presence: 'offline' });
  scene.set(['a'], { services: [web] });
  await scene.pass(timeline, 1);
  t.equal((await textsOf(timeline)).at(-1), 'b crashed or lost its network', 'others are not delayed');
  await scene.pass(timeline, 700);
  t.equal((await textsOf(timeline)).at(-1), 'web on a is healthy again');
});

t.test('events of other parts are stored, and a flood is held back', async (t) => {
  const scene = new Scene();
  const timeline = await scene.open(t);
  timeline.add({
    kind: 'alert',
    severity: 'critical',
    service: 'web',
    text: 'web fails',
    link: '/services/web',
  });
  await scene.pass(timeline, 1);
  t.match((await timeline.list({ kinds: ['alert'] }, 1)).events, [
    { severity: 'critical', node: null, service: 'web', by: null, text: 'web fails' },
  ]);
  for (let second = 0; second < 600; second += 1) {
    for (let time = 0; time < 50; time += 1) timeline.add({ kind: 'login-failed', text: 'no' });
    await scene.pass(timeline, 1);
  }
  await timeline.stop();
  const texts = await textsOf(timeline, { kinds: ['login-failed'] });
  t.ok(texts.length < 30, `${texts.length} events`);
  const times = texts.map((text) => 1 + Number(/and (\d+) more/.exec(text)?.[1] ?? 0));
  t.equal(
    times.reduce((sum, one) => sum + one, 0),
    30_000,
    'none is lost',
  );
});

t.test('followers get the latest events, then new ones, by the same filter', async (t) => {
  const scene = new Scene();
  const timeline = await scene.open(t);
  const say = async (node: string, text: string): Promise<void> => {
    timeline.add({ kind: 'alert', node, text });
    await scene.pass(timeline, 1);
  };
  await say('a', '1');
  await say('b', '2');
  await say('a', '3');
  const abort = new AbortController();
  const followed = timeline.follow({ node: 'a', backlog: 1 }, abort.signal)[Symbol.asyncIterator]();
  const next = async (): Promise<EventView | undefined> => (await followed.next()).value;
  t.equal((await next())?.text, '3');
  await say('b', '4');
  await say('a', '5');
  t.equal((await next())?.text, '5');
  abort.abort();
  t.equal(await next(), undefined);
  t.same(await textsOf(timeline, { node: 'a', since: scene.now }), ['5']);
  t.match(await timeline.list({ node: 'a', until: scene.now - 1 }, 1), {
    events: [{ text: '3' }],
    truncated: true,
  });
});

t.test('events beyond the retention are deleted', async (t) => {
  const scene = new Scene();
  scene.retention.count = 10;
  const timeline = await scene.open(t);
  for (let count = 0; count < 30; count += 1) {
    timeline.add({ kind: 'alert', text: String(count) });
    await scene.pass(timeline, 60);
  }
  const kept = await textsOf(timeline);
  t.ok(kept.length <= 11, `${kept.length} events`);
  t.equal(kept.at(-1), '29');
  t.equal((await scene.store.list('timeline/')).length, kept.length);
  scene.now += scene.retention.ageMs + 1;
  await timeline.update();
  t.same(await textsOf(timeline), []);
});

t.test('while the disk is full, events wait', async (t) => {
  const scene = new Scene();
  const timeline = await scene.open(t);
  const transact = scene.store.transact.bind(scene.store);
  scene.store.transact = async () => {
    throw new Error('disk full');
  };
  scene.set(['a'], {});
  await scene.pass(timeline, 1);
  scene.set(['a'], { drained: ['*'] });
  timeline.add({ kind: 'alert', text: 'web fails' });
  await scene.pass(timeline, 20);
  scene.store.transact = transact;
  await scene.pass(timeline, 1);
  t.same(await textsOf(timeline), ['The controller started', 'web fails', 'a joined', 'a was drained']);
});

t.test('a list has what happened just before it was asked for', async (t) => {
  const scene = new Scene();
  const timeline = await scene.open(t);
  scene.set(['a'], {});
  timeline.add({ kind: 'alert', text: 'web fails' });
  t.same(await textsOf(timeline), ['The controller started', 'web fails', 'a joined']);
});

t.test('while writes hang, a list has the stored events', async (t) => {
  const scene = new Scene();
  const timeline = await scene.open(t);
  const transact = scene.store.transact.bind(scene.store);
  let thaw = (): void => undefined;
  const thawed = new Promise<void>((resolve) => {
    thaw = resolve;
  });
  scene.store.transact = (transaction) => thawed.then(() => transact(transaction));
  scene.set(['a'], {});
  t.same(await textsOf(timeline), ['The controller started']);
  thaw();
  t.same(await textsOf(timeline), ['The controller started', 'a joined']);
});

t.test('a list during the shutdown leaves the time of the stop', async (t) => {
  const scene = new Scene();
  const first = await scene.open(t);
  await first.stop();
  await textsOf(first);
  scene.now += 7_200_000;
  t.equal((await textsOf(await scene.open(t))).at(-1), 'The controller started after being off for 2 h');
});
