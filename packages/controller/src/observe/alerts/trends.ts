import type { Logger, TrafficGroup, TrafficView } from '@shoal/common';
import type { TrafficStorage } from '../telemetry/storage.js';
import type { Facts, ServiceLatency } from './facts.js';

/** Recent requests are from this period, ms. */
const recentMs = 30_000;
const recentPoints = 3;
const lateMs = 20_000;
/** The usual latency is from the hour that ended this long ago, ms. */
const usualUntilMs = 60_000;
const usualMs = 3_600_000;
const usualPoints = 12;
const readRecentMs = 10_000;
const readUsualMs = 5 * 60_000;
const maxServices = 200;
const maxRoutes = 200;
/** Answers are compared with this period, ms. The storage has it in memory. */
const routesMs = 15 * 60_000;

/**
 * The median of the p95 in the parts of the hour, so that a short problem doesn't change it; null if there
 * were requests in less than two parts.
 */
function usualLatency({ points }: Pick<TrafficGroup, 'points'>, minRequests: number): number | null {
  const values = points
    .flatMap(({ requests, p95 }) => (p95 === null || requests < minRequests ? [] : [p95]))
    .sort((a, b) => a - b);
  return values.length < 2 ? null : (values[Math.floor((values.length - 1) / 2)] ?? null);
}

export interface TrendsDeps {
  readonly traffic: Pick<TrafficStorage, 'query'>;
  readonly minRequests: number;
  readonly errorRate: number;
  readonly logger: Logger;
}

/** Reads how all services answer now and did before. It works in the background, because the past can be on disk. */
export class Trends {
  readonly #deps: TrendsDeps;
  #latest: readonly ServiceLatency[] = [];
  #routes: ReadonlyMap<string, TrafficView> = new Map();
  #routesWithErrors: ReadonlyMap<string, TrafficView> = new Map();
  #readAt = Number.NEGATIVE_INFINITY;
  #usual: ReadonlyMap<string, number | null> = new Map();
  #usualAt = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | undefined;

  constructor(deps: TrendsDeps) {
    this.#deps = deps;
  }

  /** The latest figures. They are measured again if they are old. `now`: ms since the epoch. */
  at(now: number): Pick<Facts, 'latencies' | 'routes' | 'routesWithErrors'> {
    if (this.#reading === undefined && now - this.#readAt >= readRecentMs) {
      this.#readAt = now;
      this.#reading = this.#read(now).finally(() => {
        this.#reading = undefined;
      });
    }
    return { latencies: this.#latest, routes: this.#routes, routesWithErrors: this.#routesWithErrors };
  }

  /** Resolves when nothing is being measured. */
  async idle(): Promise<void> {
    await this.#reading;
  }

  async #read(now: number): Promise<void> {
    try {
      if (now - this.#usualAt >= readUsualMs) await this.#readUsual(now);
      const groups = await this.#readRecent(now);
      this.#latest = groups.map(({ name, total: { requests, p95 } }) => ({
        service: name,
        requests,
        p95,
        usual: this.#usual.get(name) ?? null,
      }));
      this.#routes = await this.#readRoutes(groups, now);
      this.#routesWithErrors = await this.#readRoutesWithErrors(groups, now);
    } catch (thrown) {
      this.#latest = [];
      this.#routes = new Map();
      this.#routesWithErrors = new Map();
      this.#deps.logger.warn({ err: thrown }, 'traffic not compared');
    }
  }

  async #readRecent(now: number): Promise<readonly TrafficGroup[]> {
    const { groups, until } = await this.#query(now - recentMs, now, recentPoints);
    // With a lengthened interval of samples, most of this period isn't known yet.
    if (now - until < lateMs) return groups;
    return (await this.#query(until - recentMs, until, recentPoints)).groups;
  }

  async #readRoutes(groups: readonly TrafficGroup[], now: number): Promise<Map<string, TrafficView>> {
    const routes = new Map<string, TrafficView>();
    for (const { name: service, total } of groups) {
      if (total.statuses === undefined || total.statuses['4xx'] * 2 <= total.statuses['2xx']) continue;
      const query = { by: 'route', service, since: now - routesMs, until: now } as const;
      routes.set(service, await this.#deps.traffic.query(query));
    }
    return routes;
  }

  async #readRoutesWithErrors(
    groups: readonly TrafficGroup[],
    now: number,
  ): Promise<Map<string, TrafficView>> {
    const { traffic, errorRate } = this.#deps;
    const routes = new Map<string, TrafficView>();
    for (const { name: service } of groups.filter(({ total }) => total.errors > 0)) {
      const query = { by: 'route', service, until: now, limit: maxRoutes } as const;
      // Most busy services have a few errors, and a few points cost far less than all steps.
      const recent = await traffic.query({ ...query, since: now - 2 * recentMs, points: recentPoints });
      if (recent.groups.some(({ total }) => total.errors > Math.max(1, errorRate * total.requests)))
        routes.set(service, await traffic.query({ ...query, since: now - routesMs }));
    }
    return routes;
  }

  async #readUsual(now: number): Promise<void> {
    const until = now - usualUntilMs;
    const { groups } = await this.#query(until - usualMs, until, usualPoints);
    this.#usual = new Map(groups.map((group) => [group.name, usualLatency(group, this.#deps.minRequests)]));
    this.#usualAt = now;
  }

  async #query(since: number, until: number, points: number): Promise<TrafficView> {
    const query = { by: 'service', since, until, points, limit: maxServices } as const;
    const view = await this.#deps.traffic.query(query);
    // `other` adds up the services beyond the limit.
    return { ...view, groups: view.groups.filter(({ name }) => name !== 'other') };
  }
}
