import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  type ControllerMessage,
  type Hello__Output,
  type NodeReport,
  type NodeReport__Output,
  services,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type RunningController, startController } from '../controller.js';
import { apply, fixture, options, specOf } from '../controller.test.support.js';
import { Session } from './nodes/session.js';

type Deps = RunningController['parts'];
/** How often each method was called. A call that returns or writes many things counts for each of them. */
type Work = Record<string, number>;

/** Follows a report through promises and timers, so that other work of the controller isn't counted. */
const counting = new AsyncLocalStorage<Work>();

function sizeOf(value: unknown): number {
  if (Array.isArray(value)) return value.length;
  return value instanceof Map ? value.size : 0;
}

/** Counts the calls of all methods that an object has from its classes. */
function countCalls(label: string, object: object): void {
  for (let from = object; from !== Object.prototype; from = Object.getPrototypeOf(from)) {
    for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(from))) {
      if (typeof method !== 'function' || name === 'constructor') continue;
      const counted = (...args: { readonly writes?: unknown }[]): unknown => {
        const work = counting.getStore() ?? {};
        const add = (count: number): void => {
          work[`${label}.${name}`] = (work[`${label}.${name}`] ?? 0) + count;
        };
        const result: unknown = method.apply(object, args);
        add(Math.max(1, sizeOf(result), sizeOf(args[0]?.writes)));
        if (result instanceof Promise)
          result.then(
            (value) => add(sizeOf(value)),
            () => undefined,
          );
        return result;
      };
      if (from === object || !Object.hasOwn(object, name)) Object.assign(object, { [name]: counted });
    }
  }
}

/** A report as the controller receives it, with all defaults. */
function received(report: NodeReport): NodeReport__Output {
  const { requestSerialize, requestDeserialize } = services().Link.service.Control;
  return requestDeserialize(requestSerialize({ report })).report as NodeReport__Output;
}

/** Adds a node that runs what it is offered, without a connection. Returns how it reports its service's health. */
function addNode({ nodes }: Deps, name: string): (health: string) => void {
  let running: NodeReport = {};
  const report = (health: string, hello?: Hello__Output): void => {
    const statuses = [{ service: 'web', process: 'running', health }];
    nodes.reported(name, received({ full: true, state: 'IDLE', services: statuses, ...running }), hello);
  };
  const write = ({ offer }: ControllerMessage): boolean => {
    if (!offer) return true;
    running = {
      runningHash: offer.hash ?? '',
      runningRevision: offer.revision ?? 0,
      attempt: offer.attempt ?? 0,
    };
    report('healthy');
    return true;
  };
  const nothing = (): void => undefined;
  const listener = { reported: nothing, stepEvents: nothing, seen: nothing, fullOfferAsked: nothing };
  const certificates = [{ serial: name, notAfter: 9e15 }];
  nodes.stored({ name, site: 'default', enrolledAt: 1, agentVersion: '1', certificates });
  nodes.connected(new Session(name, { write, once: nothing }, listener, nothing), true);
  report('healthy', { agentVersion: '1', gossipAddress: '127.20.0.7:1', facts: {} } as Hello__Output);
  return report;
}

/** Starts a controller whose intervals only run when the test calls them. `ticks`: those of at most a second. */
async function startStill(t: Test, now: () => number): Promise<{ parts: Deps; ticks: (() => void)[] }> {
  const ticks: (() => void)[] = [];
  const real = setInterval;
  const still = (tick: () => void, ms: number): NodeJS.Timeout => {
    if (ms <= 1000) ticks.push(tick);
    return real(() => undefined, ms);
  };
  const { restore } = t.capture(globalThis, 'setInterval', still);
  const controller = await startController({ ...options(fixture(t)), now }).finally(restore);
  t.teardown(() => controller.stop());
  return { parts: controller.parts, ticks };
}

/** What one node's reports cause in a cluster of this size, in which all nodes run their target. */
async function workWith(t: Test, size: number): Promise<Record<'repeated' | 'changed', Work>> {
  let aheadMs = 0;
  const { parts, ticks } = await startStill(t, () => Date.now() + aheadMs);
  const { nodes, store, manifests, targets, rollouts, timeline, queue } = parts;
  const [report] = Array.from({ length: size }, (_, index) => addNode(parts, `n${index}`));
  await apply(
    { parts } as RunningController,
    specOf('one', 'rollout: {strategy: all-at-once, gate: {observe: 0s}}\n'),
  );
  await until('all run it', () => rollouts.versions.lastSuccess === 1);
  for (const [label, part] of Object.entries({ nodes, store, manifests, targets, rollouts }))
    countCalls(label, part);
  const turns = t.capture(rollouts, 'setTargets', rollouts.setTargets);
  const workOf = async (health: string): Promise<Work> => {
    // The timeline rests after many events.
    aheadMs += 61_000;
    const work: Work = {};
    turns();
    counting.run(work, () => report?.(health));
    await until("the driver's turn", () => turns.calls.length > 0);
    await queue.idle();
    await counting.run(work, async () => {
      for (const tick of ticks) tick();
      await Promise.all([nodes.persist(), timeline.update()]);
    });
    await nextTurn();
    return work;
  };
  // What is left from the rollout isn't counted.
  for (let round = 0; round < 3; round += 1) await workOf('healthy');
  return { repeated: await workOf('healthy'), changed: await workOf('unhealthy') };
}

t.test("one node's report causes the same work with 10 nodes and with 1,000", async (t) => {
  const found: Awaited<ReturnType<typeof workWith>>[] = [];
  for (const size of [10, 1000])
    await t.test(`${size} nodes`, async (t) => void found.push(await workWith(t, size)));
  const [few, many] = found;
  t.strictSame(many, few);
  t.equal(few?.repeated['store.transact'], 1, 'a repeated report only stores itself');
  t.equal(few?.repeated['nodes.record'], undefined, "and the timeline doesn't compare the node");
  t.ok((few?.changed['store.transact'] ?? 0) > 1, 'an unhealthy service is stored in the timeline too');
});
