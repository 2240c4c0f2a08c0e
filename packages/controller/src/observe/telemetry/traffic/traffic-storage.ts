import { join } from 'node:path';
import type {
  Logger,
  OperationInput,
  Scope,
  StatSample__Output,
  TrafficFigures,
  TrafficView,
} from '@shoal/common';
import type { Retention } from '../journal-set.js';
import type { DiskIo } from '../segment-writer.js';
import type { SequenceRanges } from '../sequence-ranges.js';
import type { GroupsOf, RecentCounts, RecentTraffic, TrafficStorage } from '../storage.js';
import { LastSamples } from './last-samples.js';
import { isLinkDivision, linkDivisions, type TakeCounts } from './period-counts.js';
import { type ErrorDivisions, recentErrors } from './recent-errors.js';
import { keptSlotsMs, slotMs } from './recent-slots.js';
import { recentSums, recentTraffic } from './recent-traffic.js';
import { ResentTraffic } from './resent-traffic.js';
import type { Steps } from './steps.js';
import { clusterTables, type Place } from './tables.js';
import { TrafficArchive } from './traffic-archive.js';
import { type StepCounts, TrafficGroups } from './traffic-groups.js';
import { type ReceivedTraffic, TrafficIntake } from './traffic-intake.js';
import { answerTraffic, placesOf, type ResolvedTrafficQuery, resolveTrafficQuery } from './traffic-query.js';
import { TrafficTotals } from './traffic-totals.js';

export interface TrafficStorageOptions {
  readonly dir: string;
  readonly retention: Retention;
  /** The site of a node; undefined if there is no such node. */
  readonly siteOf: (node: string) => string | undefined;
  /** ms since the epoch. */
  readonly now: () => number;
  readonly logger: Logger;
  /** Whether other controllers may get the same samples. Default: false. */
  readonly isShared?: boolean;
  /** For tests that make the disk fail. */
  readonly io?: Partial<DiskIo>;
}

/** What a storage can contribute to an answer. */
export interface TrafficInventory {
  /** Its resent samples. */
  readonly held: SequenceRanges;
  /** The samples in its sums. */
  readonly counted: SequenceRanges;
  /** Length of the periods that it would read, ms. */
  readonly stepMs: number;
}

/** An open traffic storage. */
export interface OpenTrafficStorage extends TrafficStorage {
  /** Size on disk. */
  readonly bytes: number;
  /** Requests since it was opened, without those that another controller may have counted. */
  readonly totals: Pick<TrafficTotals, 'read'>;
  /** Stores the requests of new samples, and resolves once they are durable. `firstNew`: see `StatStorage`. */
  append(
    node: string,
    spoolId: string,
    samples: readonly StatSample__Output[],
    firstNew?: number,
  ): Promise<void>;
  inventory(query: ResolvedTrafficQuery): TrafficInventory;
  /** Adds up the requests in these places, without the resent samples in `skip`. */
  sums(places: readonly Place[], steps: Steps, skip: SequenceRanges): Promise<StepCounts[]>;
  /** The time up to which nodes have sent these requests. */
  knownUntil(query: ResolvedTrafficQuery): number;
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
/** The part of the size limit that resent samples can use in addition. */
const resentShare = 0.1;

class FileTrafficStorage implements OpenTrafficStorage {
  readonly totals: TrafficTotals;
  readonly #options: TrafficStorageOptions;
  readonly #intake: TrafficIntake;
  readonly #cluster: TrafficArchive;
  readonly #nodes: TrafficArchive;
  readonly #resent: ResentTraffic;
  readonly #last: LastSamples;
  readonly #timer: NodeJS.Timeout;
  readonly #recent = new Map<string, { readonly at: number; readonly traffic: readonly RecentTraffic[] }>();
  #maintaining: Promise<void> | undefined;
  /** The intake's files up to this one are counted on disk. */
  #counted = 0;

  constructor(
    options: TrafficStorageOptions,
    intake: TrafficIntake,
    archives: {
      readonly cluster: TrafficArchive;
      readonly nodes: TrafficArchive;
      readonly resent: ResentTraffic;
    },
    last: LastSamples,
    totals: TrafficTotals,
  ) {
    this.totals = totals;
    this.#options = options;
    this.#intake = intake;
    this.#cluster = archives.cluster;
    this.#nodes = archives.nodes;
    this.#resent = archives.resent;
    this.#last = last;
    this.#timer = setInterval(() => void this.maintain(), maintainMs);
    this.#timer.unref();
  }

  get bytes(): number {
    return this.#intake.bytes + this.#cluster.bytes + this.#nodes.bytes + this.#resent.bytes;
  }

  async append(
    node: string,
    spoolId: string,
    samples: readonly StatSample__Output[],
    firstNew = 0,
  ): Promise<void> {
    const site = this.#options.siteOf(node) ?? '';
    const resent = this.#options.isShared ? samples.filter(({ sequence }) => sequence < firstNew) : [];
    if (resent.length > 0) await this.#resent.append(node, site, spoolId, resent);
    await this.#intake.append(node, site, spoolId, samples.slice(resent.length));
    for (const sample of samples) this.#last.add(node, sample);
  }

  async query(query: OperationInput<'traffic.query'>, within?: Scope): Promise<TrafficView> {
    const question = resolveTrafficQuery(query, within, this.#options.now());
    const places = placesOf(question, this.#options.siteOf);
    // Calls have backends, but are no part of all requests.
    const whole = query.by === 'backend' && this.#cluster.has('call') ? undefined : places[0]?.whole;
    const { archive, stepMs, read } = this.#reader(places, question);
    return await answerTraffic(question, stepMs, this.knownUntil(question), async (groups, steps) => {
      await read(groups, steps);
      if (whole === undefined || groups.size <= question.limit) return;
      const all = archive.source(whole.table, 'all', steps, steps.stepMs);
      await archive.read(all, whole.table, steps, whole.selection, (at, _service, _name, counts) =>
        groups.addWhole(at, counts),
      );
    });
  }

  inventory(query: ResolvedTrafficQuery): TrafficInventory {
    const held = this.#resent.held(query.node);
    const { stepMs } = this.#reader(placesOf(query, this.#options.siteOf), query);
    return { held, counted: this.#intake.held, stepMs };
  }

  async sums(places: readonly Place[], steps: Steps, skip: SequenceRanges): Promise<StepCounts[]> {
    const groups = new TrafficGroups(steps, steps.until);
    await this.#reader(places, steps).read(groups, steps, skip);
    return groups.sums();
  }

  /** Chooses where to read these places. */
  #reader(places: readonly Place[], wanted: Steps) {
    const archive = places[0]?.archive === 'nodes' ? this.#nodes : this.#cluster;
    const source = places
      .map(({ table, selection }) => archive.source(table, selection.by, wanted, wanted.stepMs))
      .reduce((coarsest, one) => (one.stepMs >= coarsest.stepMs ? one : coarsest), archive.slots);
    const read = async (groups: TrafficGroups, steps: Steps, skip?: SequenceRanges): Promise<void> => {
      for (const place of places) {
        const take: TakeCounts = (at, service, name, counts) => {
          const found = place.group(service, name);
          if (found !== undefined) groups.add(at, found, counts);
        };
        await archive.read(source, place.table, steps, place.selection, take);
        if (this.#resent.bytes > 0) await this.#resent.read(place, steps, skip ?? this.#intake.held, take);
      }
    };
    return { archive, stepMs: source.stepMs, read };
  }

  knownUntil(query: ResolvedTrafficQuery): number {
    const now = this.#options.now();
    return this.#last.knownUntilOf([...this.#nodesOf(query, now)], now, query.stepMs);
  }

  /** The nodes that had such requests in the last minute. */
  #nodesOf({ by, service, node, site }: OperationInput<'traffic.query'>, now: number): ReadonlySet<string> {
    if (node !== undefined) return new Set([node]);
    const nodes = new Set<string>();
    if (isLinkDivision(by)) {
      const { slots } = this.#nodes;
      for (const name of slots.tables)
        if (site === undefined || this.#options.siteOf(name) === site)
          slots.each(name, now - 60_000, now, { by }, () => nodes.add(name));
      return nodes;
    }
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

  recentSums(ms: number, groupsOf: GroupsOf, withLinks?: boolean): ReadonlyMap<string, TrafficFigures> {
    const now = this.#options.now();
    return recentSums(this.#nodes.slots, ms, (node) => this.#last.knownUntil(node, now), groupsOf, withLinks);
  }

  recentErrors(periodsMs: readonly number[]): readonly (readonly RecentCounts[])[] {
    return this.#recentErrors(periodsMs, { watched: ['all', 'call'], listed: ['all', 'backend'] });
  }

  recentLinkErrors(periodsMs: readonly number[]): readonly (readonly RecentCounts[])[] {
    return this.#recentErrors(periodsMs, { watched: linkDivisions, listed: linkDivisions });
  }

  #recentErrors(
    periodsMs: readonly number[],
    divisions: ErrorDivisions,
  ): readonly (readonly RecentCounts[])[] {
    const now = this.#options.now();
    // What is known of a node may end a little earlier.
    const since = now - 2 * Math.max(...periodsMs);
    const services = new Set<string>();
    for (const by of divisions.watched)
      this.#cluster.slots.each(by, since, now + slotMs, { by }, (_at, service, _name, { errors }) => {
        if (errors > 0) services.add(service);
      });
    const knownUntil = (node: string): number => this.#last.knownUntil(node, now);
    return recentErrors(this.#nodes.slots, services, divisions, periodsMs, knownUntil);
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
    await this.#resent.retain();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#maintaining;
    await this.#maintain(true);
    await this.#intake.close();
    await this.#cluster.close();
    await this.#nodes.close();
    await this.#resent.close();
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
  const totals = new TrafficTotals({ now, isNode: (node) => options.siteOf(node) !== undefined });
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
    onNew: (node, sample) => totals.add(node, sample.traffic),
  });
  const shared = {
    ...options,
    retention: halfOf(options.retention),
    slotsCompleteSince: Math.max(intake.completeSince, now() - keptSlotsMs),
  };
  const cluster = await TrafficArchive.open({
    ...shared,
    dir: join(dir, 'cluster'),
    slots: ['all', 'backend', 'client', 'consumer', 'node', 'route', ...linkDivisions],
  });
  // Slots of each node with all divisions would need too much memory in large clusters.
  const nodes = await TrafficArchive.open({
    ...shared,
    dir: join(dir, 'nodes'),
    slots: ['all', 'backend', ...linkDivisions],
  });
  Object.assign(archives, { cluster, nodes });
  await intake.replay(Math.max(cluster.storedUpto, nodes.storedUpto));
  const retention = { ageMs, bytes: options.retention.bytes * resentShare };
  const resent = await ResentTraffic.open({ ...options, dir: join(dir, 'resent'), retention });
  return new FileTrafficStorage(options, intake, { cluster, nodes, resent }, last, totals);
}
