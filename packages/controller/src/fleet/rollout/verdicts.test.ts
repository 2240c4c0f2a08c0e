import t from 'tap';
import type { NodeVerdict, Observation, Verdicts } from './state.js';
import { failure, statuses, World } from './world.test.support.js';

/** Three nodes, of which the test says what clients get. */
class JudgedWorld extends World {
  readonly verdicts: Map<string, NodeVerdict> = new Map();
  doubt: Verdicts['doubt'];

  constructor() {
    super();
    for (const name of ['a', 'b', 'c']) this.add(name);
  }

  override get observation(): Observation {
    return {
      ...super.observation,
      verdicts: { nodes: this.verdicts, ...(this.doubt && { doubt: this.doubt }) },
    };
  }
}

const evidence = [{ service: 'web', verified: true, text: '100 requests' }];

t.test('a node that runs the revision succeeds when its evidence is there, however long that takes', (t) => {
  const world = new JudgedWorld();
  const begun = world.begin();
  world.runs('a');
  world.verdicts.set('a', 'watch');
  world.at += 3_600_000;
  const waiting = world.settle(begun);
  t.same(statuses(waiting), { a: 'offered', b: 'pending', c: 'pending' });
  world.verdicts.set('a', { evidence });
  t.match(world.settle(waiting).nodes, [{ status: 'succeeded', evidence }, { status: 'offered' }]);
  t.end();
});

t.test('a node that goes bad after it has succeeded fails the rollout, and is restored', (t) => {
  const world = new JudgedWorld();
  const begun = world.begin();
  world.runs('a');
  const second = world.settle(begun);
  world.verdicts.set('a', { failure });
  const undoing = world.settle(second);
  t.same([undoing.status, world.wanted], ['undoing', { a: 1, b: 1 }]);
  world.verdicts.clear();
  world.runs('a', 'b');
  t.match(world.settle(undoing), { status: 'failed', undone: true, watch: undefined });
  t.end();
});

t.test('a canary is not promoted while its traffic is bad, neither by time nor by hand', (t) => {
  const world = new JudgedWorld();
  const begun = world.begin({ strategy: 'canary', canary: { promote: '30s' } });
  world.runs('a');
  const awaiting = world.settle(begun);
  world.doubt = { node: 'a', service: 'web' };
  world.at += 40_000;
  const held = world.settle(awaiting);
  t.match(held, { status: 'awaiting-promotion', waits: /web on a answers worse/ });
  t.throws(() => world.ask(held, 'promote'), /web on a answers worse than before/);
  world.doubt = undefined;
  const recovered = world.settle(held);
  t.equal(recovered.status, 'awaiting-promotion', 'its time starts again');
  world.at += 30_000;
  t.equal(world.settle(recovered).status, 'running');
  t.end();
});

t.test('a rollout that has changed something is watched after its end, unless that is turned off', (t) => {
  const watchOf = (rollout: Parameters<World['begin']>[0], from = 1) => {
    const world = new World();
    world.add('a');
    const begun = world.begin(rollout, { from });
    world.runs('a');
    return world.settle(begun).watch;
  };
  t.match(watchOf({}), { status: 'watching', until: 121_000 });
  t.same(
    [watchOf({ watch: '0s' }), watchOf({ gate: { observe: '0s' } }), watchOf({}, 0)],
    [undefined, undefined, undefined],
  );
  t.end();
});
