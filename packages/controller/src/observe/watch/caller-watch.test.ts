import type { GateRules } from '@shoal/common';
import t from 'tap';
import { CallerCluster, shapes, topologyOf } from './caller-cluster.test.support.js';
import { type Disturbance, type History, playRelease } from './caller-history.test.support.js';
import { findCause } from './causes.js';

/** The first of two instances is drained from second 5 to 13. */
const calm: History = {
  ...{ shape: 'proxy', shops: 2, apis: 2, rate: 30, routes: 2, usualErrors: 0.001 },
  ...{ prepare: 5, drain: 8, skew: 0, disturbances: [] },
};
const harm = { kind: 'failed', share: 1 } as const;
const play = (history: Partial<History>) => playRelease({ ...calm, ...history }, 1);
const during = (kind: Disturbance['kind'], at: number, share: number, seconds = 300) => ({
  disturbances: [{ kind, at, seconds, share }],
});

t.test('a release that breaks a caller is refused before its second node changes', async (t) => {
  const histories: Readonly<Record<string, Partial<History>>> = {
    ...Object.fromEntries(shapes.map((shape) => [shape, { shape }])),
    'one instance': { apis: 1 },
    'no drain': { drain: 0 },
    'a quiet caller': { rate: 1.5, routes: 1 },
    'a restarted controller': { controllerRestartsAt: 20 },
    hangs: { harm: { kind: 'hung', share: 1 } },
    refusals: { harm: { kind: 'refused', share: 1 } },
    crashes: { harm: { kind: 'crash', share: 1 } },
  };
  for (const [name, history] of Object.entries(histories))
    t.match(
      await play({ harm, ...history }),
      { refusal: { changed: 1, text: 'of api broke its caller shop' } },
      name,
    );
});

t.test('so is one that changes all nodes at once, and a waiting canary with few calls', async (t) => {
  t.match(await play({ harm, isAllAtOnce: true }), { refusal: { changed: 2 } });
  t.match(await play({ harm, rate: 0.5, canary: 600 }), { refusal: { changed: 1 } });
});

t.test('a harmless release gets no warning, and never waits', async (t) => {
  for (const shape of shapes)
    for (const rate of [0, 0.5, 30])
      t.strictSame(await play({ shape, rate, usualErrors: 0.005 }), { warning: undefined, delay: 0 });
});

t.test(
  "a caller that gets worse only leads to a warning if that doesn't follow the new answers",
  async (t) => {
    const histories: readonly (readonly [Partial<History>, string])[] = [
      [during('outside', -3, 0.2), 'began before'],
      [during('outside', 8, 0.2), 'began before'],
      [during('crashes', 2, 0), 'began before'],
      [during('outside', 18, 0.2), 'had answered it for a while'],
      [{ ...during('outside', 1, 1), apis: 1, prepare: 10 }, 'began before'],
      [during('crashes', 13, 0), 'most of its nodes are fine'],
      [{ ...during('outside', 13, 0.09), rate: 3, usualErrors: 0 }, 'too rare'],
      [during('crashes', 25, 0), 'had answered it for a while'],
      [during('outside', 13, 0.2, 6), 'ended while'],
      [{ ...during('outside', 13, 0.9), apis: 4 }, 'got no answer from the new version'],
      [{ harm, usualErrors: 0.08 }, 'already failing'],
      [during('shop released', 13, 0.2), 'it is being changed too'],
      [during('pay released', 13, 0.2), 'pay is being changed too'],
      [during('pay', 13, 0.2), 'pay, which it needs, answers badly too'],
    ];
    for (const [history, doubt] of histories) {
      const { refusal, warning } = await play(history);
      t.equal(refusal, undefined);
      t.match(warning, new RegExp(`^its caller shop got worse \\(.+\\), but .*${doubt}`));
    }
  },
);

t.test("an error that begins while a canary waits isn't blamed on the next node", async (t) => {
  t.equal((await play({ ...during('outside', 400, 0.2), canary: 420 })).refusal, undefined);
});

t.test("slow starts on several nodes don't add up to a failure", async (t) => {
  t.equal((await play({ coldStart: 5, apis: 4, prepare: 1, drain: 3, rate: 10 })).refusal, undefined);
});

t.test('of several failing dependencies, the one where the trouble begins is named', async (t) => {
  const cluster = new CallerCluster(topologyOf('gateway', 1, 1));
  const rules = { observeMs: 0, minRequests: 10 } as GateRules;
  const trouble = { service: 'shop', node: 'shop1', since: 0, before: undefined, rules };
  const cause = () => findCause({ ...trouble, isUnchanged: () => false }, cluster.deps);
  cluster.status('gateway1').health = 'unhealthy';
  t.equal(await cause(), 'gateway on gateway1, which it needs, is unhealthy');
  cluster.status('api1').health = 'unhealthy';
  t.equal(await cause(), 'api on api1, which it needs, is unhealthy');
});
