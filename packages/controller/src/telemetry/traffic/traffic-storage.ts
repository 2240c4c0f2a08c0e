import { join } from 'node:path';
import type { Logger, OperationInput, Scope, StatSample__Output, TrafficView } from '@shoal/common';
import type { Retention } from '../journal-set.js';
import type { DiskIo } from '../segment-writer.js';
import type { RecentCounts, RecentTraffic, TrafficStorage } from '../storage.js';
import { LastSamples } from './last-samples.js';
import { recentErrors } from './recent-errors.js';
import { keptSlotsMs, slotMs } from './recent-slots.js';
import { recentTraffic } from './recent-traffic.js';
import { stepFor, stepsIn } from './steps.js';
import { clusterTables, placeOf, placesWithin } from './tables.js';
import { TrafficArchive } from './traffic-archive.js';
import { TrafficGroups } from './traffic-groups.js';
import { type ReceivedTraffic, TrafficIntake } from './traffic-intake.js';

export interface TrafficStorageOptions {
  readonly dir: string;
  readonly retention: Retention;
  /** The site of a node; undefined if there is no such node. */
  readonly siteOf: (node: string) => string | undefined;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly logger: Logger;
  /** For tests that make the disk fail. */
  readonly io?: Partial<DiskIo>;
}

/** An open traffic storage. */
export interface OpenTrafficStorage extends TrafficStorage {
  /** Size on disk. */
  readonly bytes: number;
  /** Stores the requests of new samples, and resolves once they are durable. */
  append(node: string, spoolId: string, samples: readonly StatSample__Output[]): Promise<void>;
  /** Writes counts that are due and deletes old ones; done automatically every ten seconds. */
  maintain(): Promise<void>;
  /** Deletes counts beyond the retention; done automatically every minute. */
  retain(): Promise<void>;
  close(): Promise<void>;
}

const quarterHourMs = 900_000;
const maintainMs = 10_000;
/** How long the answer of `recent` is used again, ms. */
const recentMs = 1000;
/** Nodes read their access logs about that often, so the newest requests of a sample are a little older, ms. */
const readMs = 250;
/** How many points a query returns at most, in all groups. */
const mostPoints = 40_000;

class FileTrafficStorage implements OpenTrafficStorage {
  readonly #options: TrafficStorageOptions;
  readonly #intake: TrafficIntake;
  readonly #cluster: TrafficArchive;
  readonly #nodes: TrafficArchive;
  readonly #last: LastSamples;
  readonly #timer: NodeJS.Timeout;
  readonly #recent = new Map<string, { readonly at: number; readonly traffic: readonly RecentTraffic[] }>();
  #maintaining: Promise<void> | undefined;
  /** The intake's files up to this one are counted on disk. */
  #counted = 0;

  constructor(
    options: TrafficStorageOptions,
    intake: TrafficIntake,
    archives: { readonly cluster: TrafficArchive; readonly nodes: TrafficArchive },
    last: LastSamples,
  ) {
    this.#options = options;
    this.#intake = intake;
    this.#cluster = archives.cluster;
    this.#nodes = archives.nodes;
    this.#last = last;
    this.#timer = setInterval(() => void this.maintain(), maintainMs);
    this.#timer.unref();
  }

  get bytes(): number {
    return this.#intake.bytes + this.#cluster.bytes + this.#nodes.bytes;
  }

  async append(node: string, spoolId: string, samples: readonly StatSample__Output[]): Promise<void> {
    await this.#intake.append(node, this.#options.siteOf(node) ?? '', spoolId, samples);
    for (const { atMs } of samples) this.#last.add(node, atMs);
  }

  async query(query: OperationInput<'traffic.query'>, within?: Scope): Promise<TrafficView> {
    const now = this.#options.now();
    const { points = 90, limit = 20, until = now, since = until - quarterHourMs } = query;
    const { siteOf } = this.#options;
    const places = within === undefined ? [placeOf(query, siteOf)] : placesWithin(query, within, siteOf);
    const whole = places[0]?.whole;
    const archive = places[0]?.archive === 'nodes' ? this.#nodes : this.#cluster;
    const wanted = stepFor(until - since, Math.min(points, Math.floor(mostPoints / limit)));
    const source = places
      .map(({ table, selection }) => archive.source(table, selection.by, { since, until }, wanted))
      .reduce((coarsest, one) => (one.stepMs >= coarsest.stepMs ? one : coarsest), archive.slots);
    const known = this.#last.knownUntilOf(this.#nodesOf(query, now), now) - readMs;
    const steps = stepsIn(since, until, Math.max(wanted, source.stepMs), known);
    const groups = new TrafficGroups(steps, known);
    // There is always one group then, also without requests.
    if (query.by === 'all')
      groups.add(steps.since, '', { requests: 0, errors: 0, refused: 0, latencies: '' });
    for (const { table, selection, group } of places) {
      await archive.read(source, table, steps, selection, (at, service, name, counts) => {
        const found = group(service, name);
        if (found !== undefined) groups.add(at, found, counts);
      });
    }
    if (whole !== undefined && groups.size > limit) {
      const all = archive.source(whole.table, 'all', steps, steps.stepMs);
      await archive.read(all, whole.table, steps, whole.selection, (at, _service, _name, counts) =>
        groups.addWhole(at, counts),
      );
    }
    const { since: first, until: end, stepMs } = steps;
    return { since: first, until: Math.min(end, known), stepMs, groups: await groups.view(limit) };
  }

  /** The nodes that had such requests in the last minute. */
  #nodesOf({ service, node, site }: OperationInput<'traffic.query'>, now: number): ReadonlySet<string> {
    if (node !== undefined) return new Set([node]);
    const nodes = new Set<string>();
    const selection = { by: 'node', service } as const;
    this.#cluster.slots.each('node', now - 60_000, now, selection, (_at, _service, name) => {
      if (site === undefined || this.#options.siteOf(name) === site) nodes.add(name);
    });
    return nodes;
  }

  recent(ms: number, service?: string): readonly RecentTraffic[] {
    const now = this.#options.now();
    const key = `${ms} ${service ?? ''}`;
    const known = this.#recent.get(key);
    if (known !== undefined && Math.abs(now - known.at) < recentMs) return known.traffic;
    const period = { ms: Math.min(ms, quarterHourMs), service };
    const traffic = recentTraffic(this.#nodes.slots, period, (node) => this.#last.knownUntil(node, now));
    for (const [old, { at }] of this.#recent) if (Math.abs(now - at) >= recentMs) this.#recent.delete(old);
    this.#recent.set(key, { at: now, traffic });
    return traffic;
  }

  recentErrors(periodsMs: readonly number[]): readonly (readonly RecentCounts[])[] {
    const now = this.#options.now();
    // What is known of a node may end a little earlier.
    const since = now - 2 * Math.max(...periodsMs);
    const services = new Set<string>();
    this.#cluster.slots.each('all', since, now + slotMs, { by: 'all' }, (_at, service, _name, { errors }) => {
      if (errors > 0) services.add(service);
    });
    const knownUntil = (node: string): number => this.#last.knownUntil(node, now);
    return recentErrors(this.#nodes.slots, services, periodsMs, knownUntil);
  }

  maintain(): Promise<void> {
    this.#maintaining ??= this.#maintain().finally(() => {
      this.#maintaining = undefined;
    });
    return this.#maintaining;
  }

  async #maintain(all = false): Promise<void> {
    const now = this.#options.now();
    for (const archive of [this.#cluster, this.#nodes]) archive.slots.deleteBefore(now - keptSlotsMs);
    const { closed } = this.#intake;
    try {
      const written = await Promise.all([this.#cluster.write(now, all), this.#nodes.write(now, all)]);
      if (written.every(Boolean)) this.#counted = closed;
      await this.#intake.maintain(this.#counted);
    } catch (error) {
      this.#options.logger.warn({ err: error }, 'old traffic not deleted');
    }
  }

  async retain(): Promise<void> {
    await this.#cluster.retain();
    await this.#nodes.retain();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#maintaining;
    await this.#maintain(true);
    await this.#intake.close();
    await this.#cluster.close();
    await this.#nodes.close();
  }
}

/** Half of the space is for the whole cluster, half for single nodes. */
function halfOf({ ageMs, bytes }: Retention): Retention {
  return { ageMs, bytes: bytes / 2 };
}

/** Opens the storage of traffic. After a crash, requests that weren't counted on disk are counted now. */
export async function openTrafficStorage(options: TrafficStorageOptions): Promise<OpenTrafficStorage> {
  const { dir, now } = options;
  const last = new LastSamples();
  const archives: { cluster?: TrafficArchive; nodes?: TrafficArchive } = {};
  const receive = (traffic: ReceivedTraffic): void => {
    const { number, node, slots } = traffic;
    const time = now();
    for (const [at, rows] of slots) {
      archives.nodes?.add(node, number, [at, rows], time);
      for (const part of clusterTables(traffic, rows))
        archives.cluster?.add(part.table, number, [at, part.rows], time);
    }
  };
  const ageMs = options.retention.ageMs;
  const intake = await TrafficIntake.open({
    ...options,
    ageMs,
    dir: join(dir, 'received'),
    onReceived: receive,
  });
  const shared = {
    ...options,
    retention: halfOf(options.retention),
    slotsCompleteSince: Math.max(intake.completeSince, now() - keptSlotsMs),
  };
  const cluster = await TrafficArchive.open({
    ...shared,
    dir: join(dir, 'cluster'),
    slots: ['all', 'backend', 'client', 'node', 'route'],
  });
  // Slots of each node with all divisions would need too much memory in large clusters.
  const nodes = await TrafficArchive.open({ ...shared, dir: join(dir, 'nodes'), slots: ['all', 'backend'] });
  Object.assign(archives, { cluster, nodes });
  await intake.replay(Math.max(cluster.storedUpto, nodes.storedUpto));
  return new FileTrafficStorage(options, intake, { cluster, nodes }, last);
}
