import type { Detection } from '../invariants/deaths.js';
import type { Violation } from '../invariants/violation.js';
import { Watch } from '../invariants/watch.js';
import { seededRandom } from '../world/prng.js';
import { World } from '../world/world.js';
import { Churn } from './churn.js';
import { type MistakeCounts, Mistakes } from './mistakes.js';
import { type Partition, Partitions } from './partitions.js';

/** A large cluster with churn. */
export interface ScaleOptions {
  readonly seed: number;
  readonly nodes: number;
  /** Virtual time of churn. */
  readonly minutes: number;
  /** Share of the nodes that goes in each minute; as many others join. */
  readonly churn: number;
  /** Share of all datagrams lost. */
  readonly loss: number;
  /** Share of the nodes that is cut off for the second minute of every five. Default 0. */
  readonly partition?: number;
  /** Hears, once in each virtual minute, how far it is. */
  readonly onMinute?: (minute: number) => void;
}

/** What a run of scale came to. */
export interface ScaleResult {
  readonly nodes: number;
  readonly crashes: number;
  readonly leaves: number;
  readonly joins: number;
  readonly violations: readonly Violation[];
  /** Of each crash, among the nodes that no partition has cut off since. */
  readonly detections: readonly Detection[];
  readonly partitions: readonly Partition[];
  /** Datagrams and bytes of their payloads that one node sends, each second. */
  readonly packetsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly mistakes: MistakeCounts;
  /** From the last change until all views were the truth, virtual ms. */
  readonly convergedMs: number;
  readonly virtualMs: number;
  /** Tasks of virtual time: deliveries, timers, streams. */
  readonly events: number;
}

const MINUTE_MS = 60_000;

/** Minutes from one partition to the next. */
const PARTITION_EVERY = 5;

/** Time between looks at whether the views are the truth: in a large world one look takes seconds. */
const CONVERGENCE_STEP_MS = 5000;

/** Plays a settled cluster through minutes of churn, loss and partitions, then lets it come to rest. Invariants are judged throughout. */
export function playScale(options: ScaleOptions): ScaleResult {
  const { seed, nodes, minutes, loss, partition = 0 } = options;
  const world = new World({ seed, loss, mode: 'objects', record: false });
  const watch = new Watch(world, { undisturbedOnly: true });
  const random = seededRandom(seed ^ nodes);
  const partitions = new Partitions(world, watch.truth, random);
  const mistakes = new Mistakes(watch.truth, partitions);
  world.watch(mistakes);
  world.settled(nodes);
  const churn = new Churn(world, random, MINUTE_MS / (options.churn * nodes));
  churn.begin();
  for (let minute = 1; minute <= minutes; minute++) {
    if (minute % PARTITION_EVERY === 2)
      partitions.cutOff(churn.members, Math.round(partition * nodes), MINUTE_MS);
    world.run(MINUTE_MS);
    options.onMinute?.(minute);
  }
  churn.end();
  const perNodeSecond = nodes * minutes * 60;
  const packetsPerSecond = world.packets / perNodeSecond;
  const bytesPerSecond = world.bytes / perNodeSecond;
  world.run(watch.bounds.deathMs);
  const convergedMs = watch.bounds.deathMs + watch.converge(CONVERGENCE_STEP_MS);
  const { crashes, leaves, joins } = churn;
  const { violations, detections } = watch;
  return {
    ...{ nodes, crashes, leaves, joins, violations, detections, packetsPerSecond, bytesPerSecond },
    ...{ partitions: partitions.ended, mistakes: mistakes.counts },
    ...{ convergedMs, virtualMs: world.now, events: world.scheduler.done },
  };
}
