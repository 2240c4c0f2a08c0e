import {
  isRolloutEnded,
  type Logger,
  type Placement,
  parseSpec,
  SerialQueue,
  ShoalError,
} from '@shoal/common';
import t from 'tap';
import { policyOf } from '../../fleet/rollout/policy.js';
import { beginRollout, type RolloutNode, type RolloutState } from '../../fleet/rollout/state.js';
import { versionsOf } from '../../fleet/rollout/versions.test.support.js';
import { type NodePlace, withDecisions } from '../../records/manifests/manifests.js';
import { specWith } from '../counts.test.support.js';
import { Placer, type PlacerDeps } from '../placement/placer.js';
import { InstanceMover, type InstanceMoverDeps } from './instance-mover.js';

const minute = 60_000;
const failure = { service: '', step: 'start', message: 'failed', output: '', undone: true };

/** A mover and a placer in virtual time. The nodes a and b are in Berlin, the others in Paris. */
function cluster(services: Readonly<Record<string, string>>, first: Placement) {
  const spec = parseSpec(specWith(services), 'cluster.yaml');
  const placements = [{}, first];
  const places: NodePlace[] = [...'abcde'].map((name) => ({ name, site: name < 'c' ? 'berlin' : 'paris' }));
  const spells = new Map<string, { isMissing: boolean; since: number }>();
  const rollouts = {
    head: { latest: 1, active: 1 },
    newest: undefined as RolloutState | undefined,
    get running() {
      return this.newest && !isRolloutEnded(this.newest.status) ? [this.newest] : [];
    },
    get versions() {
      return versionsOf(this.head, this.running);
    },
    async read(revision: number) {
      return revision === this.head.latest ? this.newest : undefined;
    },
    ownership: async () => [],
    changes: { leftovers: async () => [] },
  };
  const state = { now: 60 * minute, error: undefined as Error | undefined };
  const reasons: string[] = [];
  const begin = (placement: Placement): number => {
    const revision = placements.push(placement) - 1;
    rollouts.head = { ...rollouts.head, latest: revision };
    rollouts.newest = {
      ...beginRollout({ revision, from: rollouts.versions.lastSuccess, at: 0, policy: policyOf() }),
      services: Object.keys(placement),
    };
    return revision;
  };
  const content = async (revision: number) =>
    withDecisions(
      { spec, blueprints: { get: () => undefined, list: () => [] }, secrets: {} },
      { placement: placements[revision] ?? {} },
    );
  const absences: PlacerDeps['absences'] = {
    of(name) {
      const { isMissing = false, since = 0 } = spells.get(name) ?? {};
      return { isMissing, forMs: state.now - since };
    },
  };
  const nodes = {
    places: () => places,
    addressedPlaces: () => places,
    reportedAddress: () => '',
    facts: () => ({}),
    connection: () => ({}),
    measured: () => ({ services: [] }),
    desiredServices: (node: string) =>
      Object.entries(placements[rollouts.versions.lastSuccess] ?? {}).flatMap(([name, on]) =>
        on.includes(node) ? [name] : [],
      ),
  } as unknown as PlacerDeps['nodes'] & InstanceMoverDeps['nodes'];
  const manifests = { content };
  const mover = new InstanceMover({
    placer: new Placer({ nodes, absences, rollouts, manifests, drains: { get: () => [] } }),
    specChanges: {
      async move({ revision, placement, reason, strategy }) {
        if (state.error) throw state.error;
        reasons.push(`${revision}, ${strategy}: ${reason}`);
        return begin(placement);
      },
    },
    rollouts,
    manifests,
    nodes,
    targets: { get: () => undefined },
    queue: new SerialQueue(),
    isPaused: () => false,
    logger: { warn: () => undefined } as unknown as Logger,
    monotonic: () => state.now,
  });
  return {
    state,
    places,
    begin,
    conditions: () => mover.conditions().map(({ text }) => text),
    turn(isMissing: boolean, ...names: string[]): void {
      for (const name of names) spells.set(name, { isMissing, since: state.now });
    },
    /** The moves of one check after this time, each as `base revision, strategy: reason`. */
    async after(ms: number): Promise<string[]> {
      state.now += ms;
      await mover.check();
      return reasons.splice(0);
    },
    rollout(status: RolloutState['status'], parts: Partial<RolloutNode>[] = [], waits = ''): void {
      rollouts.newest = {
        ...(rollouts.newest as RolloutState),
        status,
        waits,
        nodes: parts as RolloutNode[],
      };
      if (status === 'succeeded') rollouts.head = { ...rollouts.head, active: rollouts.versions.latest };
    },
  };
}

t.test('a service that fails everywhere holds up no other, and is tried ever more rarely', async (t) => {
  const { turn, after, rollout, conditions } = cluster(
    { bad: 'count: 1, nodes: [a, b, c]', good: 'count: 1, nodes: [a, b]' },
    { bad: ['a'], good: ['a'] },
  );
  turn(true, 'a');
  t.same(await after(minute), []);
  t.match(await after(minute), [/^1, all-at-once: moves bad .* to c; moves good .* to b$/]);
  rollout('failed', [{ node: 'c', failure }]);
  t.match(await after(1000), [/: moves good [^;]*$/]);
  t.same(conditions(), [
    "bad: instances can't move. The move in revision 2 didn't succeed, and will be tried again",
  ]);
  rollout('succeeded');
  const tried: string[] = [];
  for (let minutes = 0; minutes < 24 * 60; minutes += 1) {
    for (const node of (await after(minute)).map((reason) => reason.slice(-1))) {
      tried.push(node);
      rollout('failed', [{ node, failure }]);
    }
  }
  t.same(tried.slice(0, 3), ['b', 'c', 'b']);
  t.ok(tried.length < 60, `${tried.length} revisions in a day`);
});

t.test('the first node to return from an outage takes over nothing at once', async (t) => {
  const { turn, after, conditions } = cluster({ api: 'count: 2' }, { api: ['a', 'b'] });
  turn(true, ...'abcde');
  t.same(await after(10 * minute), []);
  turn(false, 'c');
  t.same(await after(1000), []);
  t.match(conditions(), [/c: online for too short a time/]);
  turn(false, 'a');
  t.match(await after(39_000), [/moves api from b \(down for more than 2m\) to c$/]);
});

t.test('two services that swap nodes move one after the other', async (t) => {
  const spread = 'count: 2, placement: { spread: site }';
  const { after, rollout } = cluster(
    { x: `${spread}, nodes: [a, b, d]`, y: `${spread}, nodes: [b, c, d]` },
    { x: ['a', 'b'], y: ['c', 'd'] },
  );
  t.match(await after(0), [/^1, one-by-one: moves y from d [^;]* to b$/]);
  rollout('succeeded');
  t.match(await after(0), [/^2, one-by-one: moves x from b [^;]* to d$/]);
});

t.test('a rollout that only waits for a lost node continues on its replacement', async (t) => {
  const { turn, after, begin, rollout, conditions } = cluster({ api: 'count: 1' }, { api: ['a'] });
  turn(true, 'a');
  begin({ api: ['a'] });
  const offline = [{ node: 'a', status: 'offline' as const }];
  rollout('running', offline, 'All nodes to change are offline: a');
  t.same(await after(minute), []);
  rollout('paused', offline);
  t.same(await after(minute), []);
  t.same(conditions(), ["api: instances can't move until the rollout of revision 2 ends"]);
  rollout('running', offline, 'All nodes to change are offline: a');
  t.match(await after(0), [/^2, all-at-once: moves api from a .* to b$/]);
});

t.test('a move that is refused shows the cause until it is tried again', async (t) => {
  const { state, turn, after, conditions } = cluster({ api: 'count: 1' }, { api: ['a'] });
  turn(true, 'a');
  state.error = new ShoalError('internal', 'The disk is full');
  await after(2 * minute);
  state.error = undefined;
  t.same(await after(1000), []);
  t.same(conditions(), ["api: instances can't move. The disk is full"]);
  t.equal((await after(30_000)).length, 1);
});

t.test("a move waits while the running revision has a node's former name", async (t) => {
  const { places, turn, after, begin, rollout, conditions } = cluster(
    { lb: 'nodes: [old]', api: 'count: 1' },
    { api: ['a'] },
  );
  places.push({ name: 'new', site: 'paris', formerNames: [{ name: 'old', until: 1 }] });
  begin({ api: ['a'] });
  rollout('failed');
  turn(true, 'a');
  t.same(await after(2 * minute), []);
  t.match(conditions(), [/Revision 2 didn't succeed.* restore revision 1$/]);
});
