import type { RolloutView } from '@shoal/common';
import {
  applications,
  type Finding,
  type History,
  isBalancer,
  type Request,
  releaseActions,
  requestsTo,
  type Span,
  type StatusSample,
  type Stored,
  timeOfDay,
} from './history.js';

/** Time for a failover, after a fault has begun or ended, ms. */
const failoverMs = 45_000;
/** Time to recover from what the layout doesn't tolerate, ms. */
const recoveryMs = 120_000;
/** The status must show an outage that has lasted this long, ms. */
const detectionMs = 30_000;
/** Redis's guide: the writes just before a fault can be lost, and those of a primary that is cut off; ms. */
const cacheLoss = { beforeMs: 2000, afterMs: 10_000 };
/**
 * PostgreSQL's guide: a primary isn't replaced while no replica is synchronous, or at once for a second hung disk. The
 * status reports both.
 */
const withoutSuccessor = /no replica is known to have all its writes|a hung disk caused a failover recently/;
const rebootActions = ['power', 'system-update'];

type Interval = Pick<Span, 'from' | 'to'>;

const hasFailed = ({ error }: Request): boolean => error !== undefined;
const isWrite = ({ order }: Request): boolean => order !== undefined;
const isDuring = ({ sent, ended }: Request, intervals: readonly Interval[]): boolean =>
  intervals.some(({ from, to }) => ended >= from && sent <= to);
const faultsOf = ({ spans }: History): Span[] => spans.filter(({ impact }) => impact !== 'none');
const hitTwoOfAKind = (one: Span, other: Span): boolean =>
  one !== other && one.hosts.some((a) => other.hosts.some((b) => a !== b && isBalancer(a) === isBalancer(b)));

/** The times for which no service is promised. The layout tolerates the loss of one data node and one load balancer. */
function outages(faults: readonly Span[], statuses: readonly StatusSample[]): Interval[] {
  const doubleFaults = faults.flatMap((one) =>
    faults
      .filter((other) => hitTwoOfAKind(one, other))
      .filter((other) => other.from >= one.from && other.from <= one.to + failoverMs)
      .map((other) => ({ from: other.from, to: Math.max(one.to, other.to) })),
  );
  const hasNoSuccessor = ({ from, to }: Span): boolean =>
    statuses.some(({ at, problems }) => at >= from && at <= to && withoutSuccessor.test(problems.join()));
  const others = faults.filter((fault) => fault.impact === 'write-outage' || hasNoSuccessor(fault));
  return [...doubleFaults, ...others].map(({ from, to }) => ({ from, to: to + recoveryMs }));
}

/** The times in which these faults may fail requests. */
function excuses(faults: readonly Span[], statuses: readonly StatusSample[] = []): Interval[] {
  const failovers = faults
    .flatMap(({ from, to }) => [from, to])
    .map((from) => ({ from, to: from + failoverMs }));
  return [...failovers, ...outages(faults, statuses)];
}

/**
 * If the two primaries are at the ends of a cut link, only the third data node reaches both. While an operator has drained
 * that one, no instance is left that can write.
 */
function withoutWriter({ spans }: History): Interval[] {
  const cuts = spans.filter(({ action, hosts }) => action === 'cut' && !hosts.some(isBalancer));
  const drains = spans.filter(({ action, hosts }) => action === 'drain' && !hosts.some(isBalancer));
  return cuts.flatMap((cut) =>
    drains
      .filter(({ hosts }) => !hosts.some((host) => cut.hosts.includes(host)))
      .map((drain) => ({ from: Math.max(cut.from, drain.from), to: Math.min(cut.to, drain.to) }))
      .filter(({ from, to }) => from < to)
      .map(({ from, to }) => ({ from, to: to + failoverMs })),
  );
}

/** A switchover ends PostgreSQL's open connections, so each writer can lose the one request between two primaries. */
function isAtSwitchover(request: Request, { requests }: History): boolean {
  if (!request.error?.includes('psycopg2')) return false;
  const own = requests.filter(({ client }) => client === request.client);
  const at = own.indexOf(request);
  const [before, after] = [own[at - 1]?.primary, own[at + 1]?.primary];
  return before !== undefined && after !== undefined && before !== after;
}

/** The times in which no write, or no read, succeeded. A request that hangs hasn't failed yet, but shows up here. */
function gapsOf({ requests }: History, isOfWrites: boolean): Interval[] {
  const own = requests.filter((request) => isWrite(request) === isOfWrites);
  const times = own.flatMap((one, at) => (hasFailed(one) && at > 0 && at < own.length - 1 ? [] : one.ended));
  return times.slice(1).map((to, at) => ({ from: times[at] ?? to, to }));
}

/** The first moment at which a gap has lasted longer than a failover, and nothing excuses it. */
function stalledAt(gaps: readonly Interval[], allowed: readonly Interval[]): number | undefined {
  return gaps
    .flatMap((gap) =>
      [gap.from + failoverMs, ...allowed.map(({ to }) => to + 1)].filter(
        (at) => at >= gap.from + failoverMs && at < gap.to,
      ),
    )
    .find((at) => !allowed.some(({ from, to }) => at >= from && at <= to));
}

/** Operations alone fail no request, and service resumes after faults. */
export function checkRequests(history: History): Finding[] {
  const faults = faultsOf(history);
  const ofWrites = [...excuses(faults, history.statuses), ...withoutWriter(history)];
  const ofReads = excuses(faults.filter(({ impact }) => impact === 'failover'));
  const failed = history.requests.filter(
    (one) =>
      hasFailed(one) && !isDuring(one, isWrite(one) ? ofWrites : ofReads) && !isAtSwitchover(one, history),
  );
  const [first] = failed;
  const stalled = stalledAt(gapsOf(history, true), ofWrites) ?? stalledAt(gapsOf(history, false), ofReads);
  if (first === undefined && stalled !== undefined)
    return [
      { check: 'not-resumed', text: `at ${timeOfDay(stalled)}, all writes or all reads were still stalled` },
    ];
  if (first === undefined) return [];
  const check = faults.some(({ from }) => from < first.sent) ? 'not-resumed' : 'failed-request';
  return [
    { check, text: `${failed.length} requests failed, first at ${timeOfDay(first.sent)}: ${first.error}` },
  ];
}

/** The status is never clean while all reads, or all writes, fail or hang. */
export function checkStatus(history: History): Finding[] {
  const gaps = [...gapsOf(history, true), ...gapsOf(history, false)];
  const isOutageAt = (at: number): boolean =>
    gaps.some(({ from, to }) => at > from + detectionMs && at <= to);
  const wrong = history.statuses.find(({ at, problems }) => problems.length === 0 && isOutageAt(at));
  if (wrong === undefined) return [];
  return [{ check: 'false-green', text: `the status was clean at ${timeOfDay(wrong.at)}, during an outage` }];
}

/** The status only offers to undo a revision that was bad. */
export function checkBlame({ statuses, spans }: History): Finding[] {
  const wasBad = (blame: string): boolean =>
    spans.some(({ action, target }) =>
      /\bblog\b/.test(blame) ? action === 'blog' && target === 'broken' : action === 'bad-release',
    );
  const wrong = statuses.find(({ blame }) => blame !== undefined && !wasBad(blame));
  if (wrong === undefined) return [];
  return [{ check: 'false-blame', text: `an undo was offered at ${timeOfDay(wrong.at)}: ${wrong.blame}` }];
}

/** Only a host that went down loses the result of a task. */
export function checkLostRuns({ statuses, spans }: History): Finding[] {
  if (spans.some(({ action }) => rebootActions.includes(action))) return [];
  const text = statuses.flatMap(({ problems }) => problems).find((one) => one.includes('lost power'));
  return text === undefined ? [] : [{ check: 'false-blame', text }];
}

/** An application only gets new processes from its own changes, from an action aimed at it, or with its host. */
export function checkRestarts({ requests, spans }: History): Finding[] {
  return applications.flatMap((application): Finding[] => {
    const mayRestart = (node: string): boolean =>
      spans.some(
        ({ action, target, hosts }) =>
          releaseActions[application].includes(action) ||
          target?.endsWith(application) ||
          (rebootActions.includes(action) && hosts.includes(node)),
      );
    const own = requestsTo(application, requests);
    const first = new Map(own.toReversed().map(({ node, pid }) => [node, pid]));
    const wrong = own.find(({ node, pid }) => node && pid !== first.get(node) && !mayRestart(node));
    if (wrong === undefined) return [];
    const text = `${application} was restarted on ${wrong.node} before ${timeOfDay(wrong.ended)}, without a change of its own`;
    return [{ check: 'not-isolated', text }];
  });
}

/** Nobody changes both applications in one command, so no rollout has both. A recovery covers the whole cluster. */
export function checkRollouts(
  { spans }: History,
  rollouts: readonly Pick<RolloutView, 'revision' | 'services'>[],
): Finding[] {
  const wrong = rollouts.find(({ services }) => applications.every((name) => services?.includes(name)));
  if (wrong === undefined || spans.some(({ action }) => action === 'restore')) return [];
  return [{ check: 'not-isolated', text: `the rollout of revision ${wrong.revision} has both applications` }];
}

/** No confirmed write is lost, and nothing that was stored `before` the round. */
export function checkWrites(history: History, before: Stored, after: Stored): Finding[] {
  const confirmed = history.requests.filter((request) => isWrite(request) && !hasFailed(request));
  const risky = faultsOf(history)
    .filter(({ hosts }) => !hosts.every(isBalancer))
    .map(({ from }) => ({ from: from - cacheLoss.beforeMs, to: from + cacheLoss.afterMs }));
  const expected = { database: confirmed, cache: confirmed.filter((request) => !isDuring(request, risky)) };
  return (['database', 'cache'] as const).flatMap((store): Finding[] => {
    const kept = new Set<number | undefined>(after[store]);
    const orders = new Set([...before[store], ...expected[store].map(({ order }) => order)]);
    const lost = [...orders].filter((order) => !kept.has(order));
    const text = `the ${store} lost ${lost.length} confirmed writes: ${lost.slice(0, 10).join(', ')}`;
    return lost.length === 0 ? [] : [{ check: 'lost-write', text }];
  });
}

/** No order ran twice, whatever its client got. The database has a row for each run. */
export function checkRepeats({ database }: Stored): Finding[] {
  const repeated = database.toSorted().filter((order, at, all) => order === all[at - 1]);
  const text = `${repeated.length} writes were repeated: ${repeated.slice(0, 10).join(', ')}`;
  return repeated.length === 0 ? [] : [{ check: 'repeated-write', text }];
}
