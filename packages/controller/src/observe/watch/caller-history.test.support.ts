import { callName, gateRules } from '@shoal/common';
import { seeded } from '../../fleet/rollout/world.test.support.js';
import {
  CallerCluster,
  type Outcome,
  type Shape,
  shapes,
  topologyOf,
} from './caller-cluster.test.support.js';
import { CallerWatch, type InstanceTurn } from './caller-watch.js';
import { poisson } from './history.test.support.js';

/** What happens to `shop` apart from the release. Times are seconds from the start of the release. */
export interface Disturbance {
  /**
   * `outside`: something that Shoal doesn't know of fails. `pay`: that service does. `crashes`: `shop1` does, every six
   * seconds. The others are releases, which fail requests if they have a `share`.
   */
  readonly kind: 'outside' | 'pay' | 'crashes' | 'shop released' | 'pay released';
  readonly at: number;
  readonly seconds: number;
  /** Of the requests of `shop`. */
  readonly share: number;
  /** Those requests fail before they call `api`. */
  readonly skipsCall?: boolean;
}

/** A release of `api`, and the world around it. */
export interface History {
  readonly shape: Shape;
  readonly shops: number;
  readonly apis: number;
  /** Requests to `shop` each second. Only the first of its routes calls `api`. */
  readonly rate: number;
  readonly routes: number;
  readonly usualErrors: number;
  /** Seconds until a node's change begins, and for which its instance is then drained. */
  readonly prepare: number;
  readonly drain: number;
  /** The log of the calls is so many seconds ahead of the caller's. */
  readonly skew: number;
  readonly isAllAtOnce?: boolean;
  /** The agent watches the service's own log before it reports, so the controller learns later of the change. */
  readonly hasOwnLog?: boolean;
  /** For so many seconds after each restart, a third of its answers fail their request. */
  readonly coldStart?: number;
  /** The rollout waits this long after its first node. */
  readonly canary?: number;
  readonly controllerRestartsAt?: number;
  readonly disturbances: readonly Disturbance[];
  /** What a share of the new version's answers does to `shop`, from so many seconds after the start. */
  readonly harm?: { readonly kind: Outcome | 'crash'; readonly share: number; readonly at?: number };
  readonly brokenCallers?: 'warn';
  readonly accepted?: readonly string[];
}

/** Times are seconds from the start of the release. */
export interface Result {
  readonly refusal?: { readonly at: number; readonly text: string; readonly changed: number };
  readonly warning: string | undefined;
  /** For how long suspicions held up the rollout. */
  readonly delay: number;
}

const start = 100;

/**
 * A bad day: around the release, the caller and its other service are each released in three of ten histories, and a third
 * of those releases fail requests. The other service fails in one of ten, and so does something that Shoal can't see, for
 * a second to five minutes. One caller in twenty is bad all along, and one in fifty begins to crash.
 */
export function randomHistory(seed: number): History {
  const random = seeded(seed);
  const between = (low: number, high: number): number => low * (high / low) ** random();
  const oneOf = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
  const sometimes = (
    chance: number,
    kind: Disturbance['kind'],
    seconds: number,
    fails = 1,
  ): Disturbance[] => {
    const [at, share] = [Math.floor(120 * random()) - 30, random() < fails ? between(0.02, 1) : 0];
    return random() < chance ? [{ kind, at, seconds, share, skipsCall: random() < 0.5 }] : [];
  };
  return {
    shape: oneOf(shapes),
    shops: oneOf([1, 2, 3]),
    apis: oneOf([1, 2, 2, 3, 4]),
    rate: between(0.5, 300),
    routes: oneOf([1, 2, 4]),
    usualErrors: random() < 0.05 ? between(0.05, 0.5) : oneOf([0, 0, 0.001, 0.005, 0.02]),
    prepare: Math.round(between(1, 20)),
    drain: random() < 0.2 ? 0 : Math.round(between(3, 12)),
    skew: oneOf([-1, 0, 0, 1]),
    isAllAtOnce: random() < 0.1,
    coldStart: random() < 0.2 ? between(1, 5) : 0,
    ...(random() < 0.05 && { controllerRestartsAt: Math.floor(90 * random()) }),
    disturbances: [
      ...sometimes(0.3, 'shop released', between(20, 90), 1 / 3),
      ...sometimes(0.3, 'pay released', between(20, 90), 1 / 3),
      ...sometimes(0.1, 'pay', between(1, 300)),
      ...sometimes(0.1, 'outside', between(1, 300)),
      ...sometimes(0.02, 'crashes', between(10, 300), 0),
    ],
    hasOwnLog: random() < 0.3,
  };
}

/** A node of `api` whose turn has begun. Times are seconds of the cluster's clock. */
interface Turn {
  readonly node: string;
  readonly startedAt: number;
  readonly drainedAt: number;
  readonly backAt: number;
  readonly reportedAt: number;
  /** When its own gate has passed, and the rollout with it. */
  readonly passesAt: number;
  endedAt?: number;
}

/** Rolls the release out as the rollout would, and watches it for two minutes. */
export async function playRelease(history: History, seed: number): Promise<Result> {
  const { shape, shops, apis, prepare, drain, isAllAtOnce, canary = 0, controllerRestartsAt } = history;
  const random = seeded(-seed);
  const cluster = new CallerCluster(topologyOf(shape, shops, apis));
  const rules = gateRules({ accepted: [...(history.accepted ?? [])] }, true);
  const deps = { ...cluster.deps, onBroken: () => undefined };
  const newWatch = () => new CallerWatch('api', rules, history.brokenCallers ?? 'stop', deps);
  let watch = newWatch();
  const turns: Turn[] = [];
  let [delay, nextAt, endsAt, restartedAt] = [0, start, Number.POSITIVE_INFINITY, 0];
  for (let now = 0; now < endsAt || watch.finding; now += 1) {
    cluster.second = now;
    if (now - start === controllerRestartsAt) [watch, restartedAt] = [newWatch(), now];
    if (turns.length > 0 && (now < endsAt - 120 || watch.finding || now % 4 === 0))
      await watch.look(turns.map((turn) => seenOf(turn, now, restartedAt)));
    const { finding, warning } = watch;
    if (finding?.state === 'bad')
      return { refusal: { at: now - start, text: finding.text, changed: turns.length }, warning, delay };
    const due = turns.filter(({ passesAt, endedAt }) => now >= passesAt && endedAt === undefined);
    if (due.length > 0 && finding) delay += 1;
    else if (due.length > 0) {
      for (const turn of due) turn.endedAt = now;
      nextAt = now + (turns.length === 1 ? canary : 0);
      if (turns.length === apis) endsAt = now + 120;
    }
    while (now >= nextAt && turns.length < apis) {
      const backAt = now + prepare + drain;
      const passesAt = backAt + (turns.length === 0 || isAllAtOnce ? 10 : 3);
      turns.push({
        node: `api${turns.length + 1}`,
        startedAt: now,
        drainedAt: now + prepare,
        backAt,
        reportedAt: history.hasOwnLog ? passesAt : backAt + 1,
        passesAt,
      });
      if (!isAllAtOnce) nextAt = Number.POSITIVE_INFINITY;
    }
    playSecond(history, cluster, turns, random);
  }
  return { warning: watch.warning, delay };
}

/** A new controller only knows when a node's turn ended. */
function seenOf(
  { node, startedAt, drainedAt, reportedAt, endedAt = Number.NaN }: Turn,
  now: number,
  restartedAt: number,
): InstanceTurn {
  const servedAt = endedAt < restartedAt ? endedAt : Math.max(reportedAt, restartedAt);
  const times = { startedAt: startedAt * 1000, goodUntil: startedAt * 1000 };
  // The agent doesn't know how long the offer took.
  const reported = { servedAt: servedAt * 1000, preparedMs: (drainedAt - startedAt - 1) * 1000 };
  return { node, ...times, servedAt: undefined, ...(now >= servedAt && reported) };
}

function playSecond(
  history: History,
  cluster: CallerCluster,
  turns: readonly Turn[],
  random: () => number,
): void {
  const { shape, shops, apis, rate, routes, usualErrors, skew, harm, coldStart = 0 } = history;
  const now = cluster.second;
  const active = disturb(history, cluster);
  const survives = (some: readonly Disturbance[]): number =>
    some.reduce((left, { share }) => left * (1 - share), 1);
  const reaches = survives(active.filter(({ skipsCall }) => skipsCall));
  const works = (1 - usualErrors) * survives(active.filter(({ skipsCall }) => !skipsCall));
  const all = Array.from({ length: apis }, (_, at) => ({ node: `api${at + 1}`, turn: turns[at] }));
  const inPool = all.filter(({ turn }) => !turn || now < turn.drainedAt || now >= turn.backAt);
  // Without another instance, calls are held until the new version answers them.
  const pool = inPool.length > 0 ? inPool : all;
  const weights = Array.from({ length: routes }, (_, at) => 1 / (at + 1));
  const perWeight = rate / shops / weights.reduce((sum, weight) => sum + weight);
  for (let number = 1; number <= shops; number += 1) {
    const shop = `shop${number}`;
    if ((cluster.status(shop).startedAt ?? 0) > now * 1000) continue;
    const answer = (route: number, outcome: Outcome, mean: number): number => {
      const count = poisson(random, mean);
      cluster.count('edge1', 'edge', shop, `GET /r${route}`, outcome, count);
      return count;
    };
    const payFails = 1 - survives(active.filter(({ kind }) => kind.startsWith('pay')));
    for (const [outcome, share] of [
      ['served', 1 - payFails],
      ['failed', payFails],
    ] as const)
      cluster.count(
        shop,
        callName('shop', 'pay'),
        'pay1',
        'GET /',
        outcome,
        poisson(random, (share * rate) / shops),
      );
    for (const [route, weight] of weights.entries()) {
      answer(route, 'failed', perWeight * weight * (route === 0 ? 1 - reaches : 1 - reaches * works));
      if (route > 0) answer(route, 'served', perWeight * weight * reaches * works);
    }
    for (const { node, turn } of pool) {
      const mean = (perWeight * reaches) / pool.length;
      const isNew = turn !== undefined && now >= turn.drainedAt;
      const good = works * (isNew && now >= turn.backAt && now < turn.backAt + coldStart ? 2 / 3 : 1);
      const share = isNew && harm && now - start >= (harm.at ?? 0) ? harm.share : 0;
      const harmed = answer(0, harm && harm.kind !== 'crash' ? harm.kind : 'failed', mean * good * share);
      if (harmed > 0 && harm?.kind === 'crash') crash(cluster, shop);
      const calls =
        harmed + answer(0, 'failed', mean * (1 - good)) + answer(0, 'served', mean * good * (1 - share));
      const count = (from: string, log: string, to: string) =>
        cluster.count(from, log, to, 'GET /', 'served', calls, skew);
      if (shape === 'balancer') count('inner1', 'inner', node);
      else if (shape !== 'gateway') count(shop, callName('shop', 'api'), node);
      else {
        count(shop, callName('shop', 'gateway'), 'gateway1');
        count('gateway1', callName('gateway', 'api'), node);
      }
    }
  }
}

/** Shows Shoal what it would see of the disturbances, and returns those that are in progress. */
function disturb({ disturbances }: History, cluster: CallerCluster): Disturbance[] {
  const now = cluster.second - start;
  const active = disturbances.filter(({ at, seconds }) => now >= at && now < at + seconds);
  for (const { kind, at } of active) {
    if (kind === 'crashes' && (now - at) % 6 === 0) crash(cluster, 'shop1');
    if (kind.endsWith(' released'))
      cluster.changingUntil.set(kind.replace(' released', ''), cluster.second + 1);
  }
  return active;
}

function crash(cluster: CallerCluster, node: string): void {
  const status = cluster.status(node);
  status.restarts += 1;
  status.startedAt = (cluster.second + 3) * 1000;
}
