import type { NodeView } from '@shoal/common';
import { t } from 'tap';
import { unhealthyService } from './conditions.js';
import type { MaintenanceKind, MaintenanceRequest } from './kind.js';
import { abort, abortNow, advance, beginRun, resume } from './machine.js';
import { type MaintenanceSnapshot, type Run, type SeenNode, stageOf, taskId } from './run.js';

const timeoutMs = 60_000;
const update: MaintenanceKind = { name: 'system-update', drains: true, command: '' };
const upgrade: MaintenanceKind = {
  name: 'upgrade',
  drains: false,
  command: '',
  isCurrent: ({ agentVersion }, { version }) => agentVersion === version,
  verify: ({ agentVersion }, { version }) =>
    agentVersion === version ? undefined : `it runs ${agentVersion}`,
  undo: ({ agentVersion }) => ({ version: agentVersion }),
};
const web = { service: 'web', process: 'running', health: 'healthy', detail: '', startedAt: 0, restarts: 0 };
const unhealthy = { services: [{ ...web, health: 'unhealthy' }] };
const idle = {
  kinds: ['system-update', 'upgrade'],
  id: '',
  stage: '',
  state: '',
  message: '',
  output: '',
  others: [],
};

/** A run over nodes that are named by one letter each, and all run `web`. */
class Scene {
  run: Run;
  readonly nodes = new Map<string, SeenNode>();
  extraTimeMs = 0;
  #snapshot: MaintenanceSnapshot;

  constructor(names: string, kind = update, request: Partial<MaintenanceRequest> = {}) {
    for (const name of names) {
      const view: Partial<NodeView> = {
        name,
        facts: { hostname: name },
        agentVersion: '1',
        services: [web],
        drainAsked: [],
        draining: [],
      };
      this.nodes.set(name, { view: view as NodeView, presence: 'connected', tasks: idle });
    }
    this.#snapshot = {
      at: 0,
      elapsed: 0,
      nodes: this.nodes,
      kind,
      definitions: () => [],
      trafficProblem: () => '',
      extraTimeMs: () => this.extraTimeMs,
    };
    const basis = { id: 1, by: 'ann', kind: kind.name, title: 'Test', params: { version: '2' }, timeoutMs };
    this.run = beginRun({ ...basis, ...request }, this.#snapshot, () => 0);
    this.wait(0);
  }

  rollouts(seen: Pick<MaintenanceSnapshot, 'refused' | 'waits'>): this {
    this.#snapshot = { ...this.#snapshot, ...seen };
    return this.wait(0);
  }

  get states(): string {
    return `${this.run.status}: ${this.run.nodes.map(({ status }) => status).join(' ')}`;
  }

  wait(ms: number): this {
    this.#snapshot = { ...this.#snapshot, at: this.#snapshot.at + ms, elapsed: this.#snapshot.elapsed + ms };
    for (let before: Run | undefined; before !== this.run; this.run = advance(before, this.#snapshot))
      before = this.run;
    return this;
  }

  set(name: string, view: Partial<NodeView>, rest: Partial<SeenNode> = {}): this {
    const seen = this.nodes.get(name) as SeenNode;
    this.nodes.set(name, { ...seen, ...rest, view: { ...seen.view, ...view } });
    return this.wait(0);
  }

  /** Puts a controller on each of these nodes' hosts. */
  controllers(names: string, offline = ''): this {
    const controllers = [...names].map((name) => ({ name, host: name, alive: name !== offline }));
    this.#snapshot = { ...this.#snapshot, controllers };
    return this.wait(0);
  }

  answer(name: string, state = 'done', message = ''): this {
    const node = this.run.nodes.find((one) => one.node === name) as Run['nodes'][number];
    const tasks = { ...idle, id: taskId(this.run, node), stage: stageOf(node) ?? '', state, message };
    return this.set(name, {}, { tasks });
  }

  pass(name: string, agentVersion = '2'): this {
    return this.answer(name).set(name, { agentVersion }).answer(name).answer(name);
  }
}

t.test('nodes go alone until one has passed the gate, then in batches', async (t) => {
  const scene = new Scene('abcde', update, { batch: '40%' });
  t.equal(scene.answer('a', 'unchanged').states, 'running: unchanged preparing pending pending pending');
  t.equal(scene.pass('b').states, 'running: unchanged done preparing preparing pending');
  t.equal(scene.pass('c').pass('d').pass('e').states, 'succeeded: unchanged done done done done');
});

t.test('a service keeps a healthy node, whatever the batch', async (t) => {
  const scene = new Scene('abc', update, { batch: 3 }).pass('a').set('a', { drainAsked: ['*'] });
  t.equal(scene.answer('b').answer('c').states, 'running: done working preparing');
  t.equal(scene.answer('b').answer('b').states, 'running: done done working');
  const last = new Scene('ab').set('b', unhealthy).answer('a');
  t.same(
    last.run.nodes.map(({ message }) => message),
    ['it is the last healthy node of web (b is down)', 'its service web is unhealthy'],
  );
  t.match(new Scene('a').run.nodes, [{ status: 'skipped', message: /only node of web/ }]);
  t.equal(new Scene('a', update, { allowDowntime: true }).pass('a').states, 'succeeded: done');
});

t.test("a stopped service doesn't keep its node from an update", async (t) => {
  const stopped = { services: [{ ...web, process: 'stopped', stopped: true }], draining: ['web'] };
  const scene = new Scene('ab').set('b', stopped).set('a', stopped);
  t.equal(scene.pass('a').pass('b').states, 'succeeded: done done');
});

t.test('hosts of controllers go one at a time, and not while a controller is offline', async (t) => {
  const scene = new Scene('abcd', update, { batch: 3 }).controllers('bc').pass('a');
  t.equal(scene.answer('b').answer('c').answer('d').states, 'running: done working preparing working');
  t.equal(scene.controllers('bc', 'b').answer('b').states, 'running: done working preparing working');
  t.equal(scene.controllers('bc').answer('b').states, 'running: done done working working');
  const states = (kind: MaintenanceKind, allowDowntime = false) =>
    new Scene('ab', kind, { allowDowntime }).controllers('az', 'z').answer('a').states;
  t.equal(states(update), 'running: skipped preparing');
  t.equal(states(update, true), 'running: working pending');
  t.equal(states(upgrade), 'running: working pending', 'an upgrade reboots nothing');
});

t.test('offline, removed and old agents are skipped; one that may reconnect is waited for', async (t) => {
  const scene = new Scene('abcde').set('b', {}, { presence: 'offline' }).set('c', {}, { tasks: undefined });
  scene.nodes.delete('d');
  scene.set('e', {}, { presence: 'away' }).pass('a');
  t.equal(scene.states, 'running: done skipped skipped skipped pending');
  t.equal(scene.set('e', {}, { presence: 'connected' }).pass('e').run.status, 'succeeded');
});

t.test('a host that never returns stops the run, and stays drained', async (t) => {
  const scene = new Scene('ab').answer('a').answer('a', 'running', 'rebooting');
  scene.set('a', {}, { presence: 'offline' }).wait(timeoutMs - 1);
  scene.run = resume(scene.run);
  t.equal(
    scene.wait(timeoutMs).states,
    'running: working pending',
    "the controller's downtime doesn't count",
  );
  t.equal(scene.wait(timeoutMs).states, 'failed: failed skipped');
  t.equal(scene.run.cause, "a: timed out after 1m: it didn't come back (last step: rebooting)");
  t.ok(scene.run.nodes[0]?.staysDrained);
});

t.test('a node gets the time that its services may take to stop, while it is connected', async (t) => {
  const stopping = () =>
    Object.assign(new Scene('ab').answer('a'), { extraTimeMs: 10 * timeoutMs }).wait(10 * timeoutMs);
  t.equal(stopping().states, 'running: working pending');
  t.equal(stopping().wait(2 * timeoutMs).states, 'failed: failed skipped');
  const rebooting = stopping().set('a', {}, { presence: 'offline' });
  t.equal(rebooting.wait(timeoutMs / 2).states, 'running: working pending');
  t.equal(rebooting.wait(timeoutMs / 2).states, 'failed: failed skipped');
});

t.test('a failed node only gets requests again if its services work', async (t) => {
  const working = () => new Scene('ab').answer('a');
  const stays = ({ run }: Scene) => run.nodes[0]?.staysDrained;
  t.equal(stays(working().answer('a', 'failed')), false);
  t.equal(stays(working().set('a', unhealthy).answer('a').wait(timeoutMs)), true);
  t.equal(stays(working().answer('a').answer('a', 'failed', 'more errors')), true);
});

t.test('a node that breaks after its gate holds up the others, then stops the run', async (t) => {
  const scene = new Scene('abc').pass('a').set('a', unhealthy).answer('b');
  t.equal(scene.states, 'running: done preparing pending');
  t.equal(scene.wait(timeoutMs).states, 'failed: failed skipped skipped');
});

t.test('a failed upgrade is rolled back on every host that got it', async (t) => {
  const scene = new Scene('abcd', upgrade).pass('a').pass('b').answer('c').answer('c', 'failed', 'reverted');
  t.equal(scene.states, 'undoing: preparing pending pending skipped');
  t.same(scene.run.nodes[0]?.undo, { version: '1' });
  t.equal(scene.answer('a', 'failed').pass('b', '1').states, 'failed: failed undone undone skipped');
  t.equal(scene.run.cause, 'c: reverted');
});

t.test('an abort lets the node in progress finish, unless it is immediate', async (t) => {
  const scene = new Scene('ab').answer('a');
  t.match(abortNow(scene.run, 'Aborted', 1), {
    endedAt: 1,
    nodes: [{ staysDrained: true }, { status: 'skipped' }],
  });
  scene.run = abort(scene.run, 'Aborted');
  t.equal(scene.wait(0).states, 'stopping: working skipped');
  t.equal(scene.answer('a').answer('a').states, 'aborted: done skipped');
});

t.test("waiting for other nodes doesn't use up a node's time", async (t) => {
  const scene = new Scene('abc', update, { batch: 3 }).pass('a').set('a', { drainAsked: ['*'] });
  scene
    .answer('b')
    .answer('c')
    .wait(timeoutMs - 1)
    .answer('b')
    .wait(2);
  t.equal(scene.set('c', {}, { presence: 'away' }).states, 'running: done checking preparing');
});

t.test('a restart begins with the unhealthy nodes', async (t) => {
  const { nodes } = new Scene('ab').set('b', unhealthy);
  const kind: MaintenanceKind = {
    name: 'service',
    drains: false,
    ignoresHealth: true,
    verify: unhealthyService,
  };
  const snapshot = { at: 0, elapsed: 0, nodes, kind, definitions: () => [], trafficProblem: () => '' };
  const run = beginRun(
    { id: 1, by: 'ann', kind: kind.name, title: 'Test', params: {}, timeoutMs },
    snapshot,
    () => 0,
  );
  t.match(run.nodes, [{ node: 'b' }, { node: 'a' }]);
});

t.test('a refused release keeps no node from an upgrade', async (t) => {
  const scene = new Scene('ab', upgrade).rollouts({ refused: ['web'] }).set('b', unhealthy);
  t.equal(scene.pass('a').pass('b').states, 'succeeded: done done');
});

const rollout = { what: 'the rollout of revision 2', why: 'both affect web' };

t.test('a node that is preparing gives way to other work, and its time limit rests', async (t) => {
  const scene = new Scene('a', upgrade).rollouts({ waits: () => rollout }).answer('a');
  t.equal(scene.wait(2 * timeoutMs).states, 'running: pending');
  t.equal(scene.rollouts({ waits: () => undefined }).answer('a').states, 'running: working');
});

t.test('a host that waits is passed over, and only judged when its turn has come', async (t) => {
  const scene = new Scene('abc').rollouts({ waits: (_, node) => (node === 'a' ? rollout : undefined) });
  t.equal(scene.set('a', unhealthy).pass('b').pass('c').states, 'running: pending done done');
  scene.set('a', { services: [web] }).rollouts({ waits: () => undefined });
  t.equal(scene.pass('a').states, 'succeeded: done done done');
});

t.test('a node that has waited for too long is skipped', async (t) => {
  const { run } = new Scene('a', upgrade).rollouts({ waits: () => ({ ...rollout, givesUp: true }) });
  t.match(run.nodes, [{ status: 'skipped', message: /any longer for the rollout of revision 2/ }]);
});
