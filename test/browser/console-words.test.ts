import type { NodeView } from '@shoal/common';
import { typeWords } from '@shoal/common/words';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';

/** The tested functions: texts. */
interface Logic {
  relativeTime(at: number, now: number): string;
  hourAndMinute(at: number, now: number): string;
  lasting(since: number, now: number): string;
  configurationState(node: Partial<NodeView>): string;
  offlineReason(node: Partial<NodeView>): string | undefined;
  rotationState(view: object, now: number): { kind: string; others?: readonly string[]; isStuck?: boolean };
  formatBytes(bytes: number): string;
  batchesOf(nodes: readonly object[]): readonly { number: number; nodes: readonly object[] }[];
  drainState(
    node: object,
    obstacles?: object[],
  ): { isRequested: boolean; title: string; detail: string } | undefined;
  servedElsewhere(service: string, name: string, nodes: readonly object[]): boolean;
  typeWords(schema: object): string;
  limitWords(schema: object): readonly string[];
}

const logic = await loadLogic<Logic>([
  'data/lib/time',
  'data/lib/draining',
  'data/lib/format',
  'data/lib/gossip-keys',
  'data/lib/node-summary',

  'data/lib/parameter-words',
  'data/lib/rollout-words',
]);

test('times and sizes have a single unit', async (t) => {
  const now = 1_000_000_000;
  t.equal(logic.relativeTime(now - 3_000, now), 'just now');
  t.equal(logic.relativeTime(now - 59_000, now), '59 s ago');
  t.equal(logic.relativeTime(now - 150_000, now), '3 min ago');
  t.equal(logic.relativeTime(now + 3_600_000, now), 'in 1 h');
  t.equal(logic.relativeTime(now - 72 * 3_600_000, now), '3 d ago');
  t.equal(logic.lasting(now - 44_000, now), 'for 44 s');
  t.equal(logic.lasting(now + 2_000, now), 'for a moment');
  t.equal(logic.formatBytes(999), '999 B');
  t.equal(logic.formatBytes(1_400_000_000), '1.4 GB');
});

test('the last known state of an offline node is in the past tense', async (t) => {
  const good = { hash: 'a', revision: 1 };
  const node = (change: Partial<NodeView>) =>
    logic.configurationState({ connected: false, desired: good, running: good, failed: null, ...change });
  t.equal(node({ connected: true }), 'Up to date');
  t.equal(node({}), 'Was up to date');
  t.match(node({ running: { hash: 'b', revision: 2 } }), /^Was not up to date/);
  t.match(node({ running: null }), /^Nothing had been applied/);
  t.equal(node({ desired: null }), 'The spec has nothing for this node yet');
  t.match(logic.offlineReason({ connected: false, member: 'dead' }), /gossip status: dead/);
  t.match(logic.offlineReason({ connected: false, member: 'left' }), /gossip status: left/);
  t.match(logic.offlineReason({ connected: false, member: null }), /other nodes don’t know it/);
  t.equal(logic.offlineReason({ connected: true, member: 'alive' }), undefined);
  const at = (day: number, hour: number) => new Date(2026, 10, day, hour, 3).getTime();
  t.equal(logic.hourAndMinute(at(21, 14), at(21, 16)), '14:03');
  t.equal(logic.hourAndMinute(at(20, 14), at(21, 16)), 'Nov 20, 14:03');
});

test('a rotation of the gossip key is stuck if a node is offline or a stage takes too long', async (t) => {
  const keys = ['a', 'b', 'c'].map((fingerprint, index) => ({
    fingerprint,
    state: ['primary', 'installed', 'removed'][index],
  }));
  const running = { stage: 'installing', stageAt: 0, endedAt: null, waitingFor: [] as object[] };
  const state = (rotation: object | null, now = 0) => logic.rotationState({ keys, rotation }, now);
  t.match(state(null), { kind: 'none', others: ['b'] });
  t.match(state({ ...running, stage: 'done', endedAt: 1 }), { kind: 'none' });
  t.match(state({ ...running, stage: 'aborted', endedAt: 1 }), { kind: 'aborted', others: ['b'] });
  t.match(state(running), { kind: 'running', isStuck: false });
  t.match(state({ ...running, waitingFor: [{ member: 'n', why: 'away' }] }), { isStuck: true });
  const slow = { ...running, waitingFor: [{ member: 'n', why: 'lacks-new' }] };
  t.match(state(slow, 1_000), { isStuck: false });
  t.match(state(slow, 61_000), { isStuck: true });
});

test('the nodes of a rollout are grouped by batch, in rollout order', async (t) => {
  const batches = logic.batchesOf([{ batch: 2 }, { batch: 0 }, { batch: 1 }, { batch: 2 }]);
  t.match(
    batches.map(({ number, nodes }) => [number, nodes.length]),
    [
      [1, 1],
      [2, 2],
      [0, 1],
    ],
  );
});

test('the console describes drained nodes, and whether other nodes serve', async (t) => {
  const services = [{ service: 'web', health: 'healthy' }];
  const node = { name: 'a', member: 'alive', connected: true, services, draining: [], drainAsked: [] };
  t.equal(logic.drainState(node), undefined);
  t.match(logic.drainState({ ...node, draining: ['web'] }), { isRequested: false, title: /for a change/ });
  t.equal(
    logic.drainState({ ...node, services: [{ service: 'web', stopped: true }], draining: ['web'] }),
    undefined,
  );
  const asked = { ...node, drainAsked: ['*'] };
  t.match(logic.drainState(asked), { isRequested: true, detail: /hasn’t confirmed this yet for web/ });
  t.match(logic.drainState({ ...asked, draining: ['web'] }), { isRequested: true, detail: '' });
  const confirmed = { ...asked, draining: ['web'] };
  t.match(logic.drainState(confirmed), { title: /^Draining/ });
  t.match(logic.drainState(confirmed, [{ text: 'lb on edge is offline', isFinal: false }]), {
    title: /^Draining/,
    detail: 'Not drained yet: lb on edge is offline.',
  });
  t.match(logic.drainState(confirmed, []), { title: /is drained/ });
  t.match(
    logic.drainState({
      ...node,
      services: [{ service: 'web', cutOff: true, warning: 'why' }],
      draining: ['web'],
    }),
    { title: /can’t reach a primary/, detail: 'web: why.' },
  );
  t.match(logic.drainState({ ...asked, connected: false }), { detail: /when it reconnects/ });
  const others = (change: object) =>
    logic.servedElsewhere('web', 'a', [node, { ...node, name: 'b', ...change }]);
  t.equal(others({}), true);
  for (const change of [
    { name: 'a' },
    { member: 'dead' },
    { drainAsked: ['*'] },
    { draining: ['web'] },
    { services: [] },
    { services: [{ service: 'web', health: 'unhealthy' }] },
  ]) {
    t.equal(others(change), false, JSON.stringify(change));
  }
});

test('parameters are described', async (t) => {
  t.equal(typeWords({ type: 'array', items: { type: 'string' }, description: '' }), 'list of string');
  t.equal(
    typeWords({ type: 'object', additionalProperties: { type: 'integer' }, description: '' }),
    'map of integer',
  );
  t.same(logic.limitWords({ type: 'integer', minimum: 1, maximum: 9 }), ['1 to 9']);
  t.same(logic.limitWords({ type: 'string', enum: ['all', 'node'], pattern: '^x', minLength: 2 }), [
    'one of all, node',
    'at least 2 characters',
    'must match ^x',
  ]);
  t.same(logic.limitWords({ type: 'array', items: { type: 'string', expected: 'a path' } }), ['each a path']);
});
