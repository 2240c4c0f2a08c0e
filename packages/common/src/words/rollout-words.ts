import type {
  EvidenceView,
  FailureView,
  PlanGate,
  PlanRollout,
  RolloutNodeView,
  RolloutView,
} from '../api/views.js';
import { groupBy } from '../base/maps.js';
import { listed } from '../base/text/listed.js';
import type { RolloutStrategy } from '../model/spec/spec.js';
import { intendedWords } from './intended-words.js';

/**
 * Whether changes were made and rolled back. A node that refused before changing anything has nothing to roll
 * back.
 */
export function hasUndone({
  undone,
  nodes,
}: {
  readonly undone: boolean;
  readonly nodes: readonly Pick<RolloutNodeView, 'status' | 'failure'>[];
}): boolean {
  const changed = nodes.some(
    ({ status, failure }) => status === 'undone' || (failure !== null && failure.untouched !== true),
  );
  return undone && changed;
}

/**
 * The nodes that couldn't undo a step. If the rollout is `undone`, they run their previous revision again, but what that
 * step did may remain. A node that missed its deadline has reported nothing about its steps.
 */
export function failedRollbacks<Node extends Pick<RolloutNodeView, 'failure' | 'evidence'>>({
  nodes,
}: {
  readonly nodes: readonly Node[];
}): Node[] {
  return nodes.filter(
    ({ failure, evidence = [] }) =>
      (failure?.undone === false && failure.step !== 'deadline') ||
      [failure, ...evidence].some((one) => one?.lastingSteps !== undefined),
  );
}

/** `partly `, to precede "undone" or "rolled back", if a step couldn't be undone; otherwise empty. */
export function partly(rollout: Parameters<typeof failedRollbacks>[0]): string {
  return failedRollbacks(rollout).length > 0 ? 'partly ' : '';
}

/** ` but not working`, to follow "undone" or "rolled back", if a node's previous version didn't work; otherwise empty. */
export function notWorking({
  nodes,
}: {
  readonly nodes: readonly Pick<RolloutNodeView, 'failure'>[];
}): string {
  return nodes.some(({ failure }) => failure?.rollbackFailure !== undefined) ? ' but not working' : '';
}

/** What went wrong with a node's rollback, to follow "the "; undefined: nothing. */
export function rollbackFailureWords({
  undone,
  rollbackFailure,
  lastingSteps,
}: Pick<FailureView, 'undone' | 'rollbackFailure' | 'lastingSteps'>): string | undefined {
  if (rollbackFailure === undefined) return undefined;
  const { service, message } = rollbackFailure;
  const what = undone ? `previous version of ${service} is back, but doesn't work` : 'rollback failed';
  const lasting = lastingSteps === undefined ? '' : `. Without an undo command: ${lastingSteps.join(', ')}`;
  return `${what}: ${message}${lasting}`;
}

/** `revision 7 (shop, worker)`. */
export function rolloutName({ revision, services = [] }: Pick<RolloutView, 'revision' | 'services'>): string {
  return `revision ${revision}${services.length === 0 ? '' : ` (${listed(services, 3)})`}`;
}

type Outcome = Pick<RolloutView, 'status' | 'nodes'>;

/** The services that a successful rollout has never started, because they are stopped on all nodes on which it changed them. */
export function unstartedServices({ status, nodes }: Outcome): string[] {
  const all = status === 'succeeded' ? nodes.flatMap(({ evidence = [] }) => evidence) : [];
  const byService = groupBy(all, ({ service }) => service);
  return [...byService].flatMap(([name, own]) => (own.every(({ stopped }) => stopped) ? name : []));
}

/** Whether that holds for all its services. */
export function startedNothing({ status, nodes }: Outcome): boolean {
  const all = nodes.flatMap(({ evidence = [] }) => evidence);
  return status === 'succeeded' && all.length > 0 && all.every(({ stopped }) => stopped);
}

/** Whether all that a rollout has changed on a node is stopped. */
export function isUnstarted(node: RolloutNodeView): boolean {
  return node.status === 'succeeded' && startedNothing({ status: 'succeeded', nodes: [node] });
}

/** The status of a rollout, `queued` while it waits for its turn, or `not started` if it only changed stopped services. */
export function rolloutState(rollout: Pick<RolloutView, 'status' | 'queued' | 'nodes'>): string {
  const { status, queued } = rollout;
  if (startedNothing(rollout)) return 'not started';
  return queued !== undefined && status === 'running' ? 'queued' : status;
}

/** Formats a duration in ms: `5s` in a terminal, `5 s` on a page. */
export type DurationWords = (ms: number) => string;

/**
 * Describes a strategy: `one node after another`, `canary first, in 3 batches`, or `in batches` without their
 * number.
 */
export function strategyWords(strategy: RolloutStrategy, batches?: number): string {
  if (strategy === 'all-at-once') return 'all nodes at once';
  if (strategy === 'one-by-one') return 'one node after another';
  const inBatches =
    batches === undefined ? 'in batches' : batches === 1 ? 'in one batch' : `in ${batches} batches`;
  return strategy === 'canary' ? `canary first, ${inBatches}` : inBatches;
}

/** What happens if a node fails, to follow "if a node fails, ". */
export function nodeFailureWords({
  onFailure,
  tasks = [],
}: Pick<PlanRollout, 'onFailure' | 'tasks'>): string {
  const usual = {
    undo: 'all changed nodes are rolled back',
    stop: 'it is rolled back and the rollout stops; nodes changed before it keep the new revision',
  }[onFailure];
  const lasting = tasks.find(({ preventsUndo }) => preventsUndo);
  if (lasting === undefined) return usual;
  return `${usual}. Once ${lasting.task} has run, it keeps the new version instead, drained while others serve, and the rollout stops`;
}

/**
 * What happens after the canary, to follow "after the canary it "; undefined if there is no canary or nothing
 * follows it.
 */
export function promotionWords(
  { strategy, batches, promoteAfterMs }: Pick<PlanRollout, 'strategy' | 'batches' | 'promoteAfterMs'>,
  duration: DurationWords,
): string | undefined {
  if (strategy !== 'canary' || batches.length < 2) return undefined;
  return promoteAfterMs === null
    ? 'waits to be promoted'
    : `continues automatically once the canary has been healthy for ${duration(promoteAfterMs)}`;
}

/** The gate's conditions in one line: `healthy; traffic: at most 1% more errors, ...`. */
export function gateWords({
  observeMs,
  maxErrorRateIncrease,
  maxLatencyIncrease,
  minRequests,
}: PlanGate): string {
  if (observeMs === 0) return "healthy; traffic isn't observed";
  const errors = `at most ${percent(maxErrorRateIncrease)} more errors`;
  const latency = `p95 at most ${percent(maxLatencyIncrease)} longer`;
  return `healthy; traffic: ${errors}, ${latency} than before, if there are at least ${minRequests} requests`;
}

/**
 * On which nodes and how long traffic is observed, to follow "the traffic of ": one line for services that are
 * observed alike. `list` formats names.
 */
export function watchedWords(
  { watched = [], gate }: PlanRollout,
  list: (names: readonly string[]) => string,
  duration: DurationWords,
): string[] {
  const adapts = gate.observeMs === null && watched.some(({ observeMs }) => observeMs > 0);
  const about = adapts ? 'about ' : '';
  const times = new Map<string, string[]>();
  for (const { service, nodes, observeMs } of watched) {
    const where = `on ${list(nodes)}`;
    const words = observeMs === 0 ? `not ${where}` : `for ${about}${duration(observeMs)} ${where}`;
    times.set(service, [...(times.get(service) ?? []), words]);
  }
  const alike = new Map<string, string[]>();
  for (const [service, words] of times) {
    const text = words.join('; ');
    alike.set(text, [...(alike.get(text) ?? []), service]);
  }
  const lines = [...alike].map(([text, services]) => `${list(services)} is observed ${text}`);
  if (adapts)
    lines.push('a reloaded service may be observed for less time, or not at all if the service is idle');
  return lines;
}

/**
 * The services that the gate checks only by their health, and why, to follow "the traffic of "; undefined: none.
 * `list` formats names.
 */
export function unwatchedWords(
  unwatched: PlanRollout['unwatched'],
  list: (names: readonly string[]) => string,
): string | undefined {
  if (unwatched.length === 0) return undefined;
  const services = list(unwatched.map(({ service }) => service));
  return `${services} can't be observed, because none of its log sources reports requests`;
}

/** What else a plan does to judge the change, as sentences without a full stop. `list` formats paths. */
export function checkWords(
  {
    rehearsed = [],
    watchMs = 0,
    tasks = [],
    intended,
  }: Pick<PlanRollout, 'rehearsed' | 'watchMs' | 'tasks' | 'intended'>,
  list: (paths: readonly string[]) => string,
  duration: DurationWords,
): string[] {
  return [
    ...intendedWords(intended),
    ...tasks.map(
      ({ service, task }) => `the task ${task} runs once, before ${service} starts with this version`,
    ),
    ...rehearsed.map(({ service, paths }) => `rehearsal of ${service}: GET ${list(paths)}`),
    ...(watchMs === 0 ? [] : [`changed services are watched for ${duration(watchMs)} after the end`]),
  ];
}

/** What the agent's own steps do, to precede a service's name. Blueprints name the other steps. */
export const stepActivities: ReadonlyMap<string, string> = new Map([
  ['availability', 'waiting for its turn to interrupt'],
  ['drain', 'draining'],
  ['gate', 'watching the traffic of'],
  ['hand-over', 'handing over'],
  ['health', 'checking the health of'],
  ['hold', 'holding the requests for'],
  ['rehearsal', 'rehearsing the change of'],
  ['remove', 'removing'],
  ['surge', 'starting a second copy of'],
]);

/** `web: rehearsal: GET / 200`, or `web: not verified: it has no access log`. */
export function evidenceWords({ service, verified, text }: EvidenceView): string {
  return `${service}: ${verified ? '' : 'not verified: '}${text}`;
}

/** The watch after a rollout, as sentences without the last full stop; undefined if there is none. */
export function watchWords(
  { watch, from }: Pick<RolloutView, 'watch' | 'from'>,
  now: number,
  duration: DurationWords,
): string | undefined {
  if (watch === undefined) return undefined;
  const left = Math.ceil(Math.max(1, watch.until - now) / 1000) * 1000;
  const what = watch.isCauseUnclear ? 'A service' : 'It';
  return {
    watching: `The changed services are watched for another ${duration(left)}${watch.text === '' ? '' : `. ${watch.text}`}`,
    passed: `The watch after the rollout found nothing wrong${watch.text === '' ? '' : `, but ${watch.text}`}`,
    restored: `It went bad afterwards, so revision ${from} was restored. ${watch.text}`,
    alerted: `${what} went bad afterwards. ${watch.text}`,
    recovered: `${what} went bad afterwards, and has recovered. ${watch.text}`,
    interrupted: `The watch after the rollout ended early, because ${watch.text}`,
  }[watch.status];
}

function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))}%`;
}

/** `2 of 5`: how many of the nodes that a rollout has to change have succeeded. Those that it leaves as they are don't count. */
export function nodesDone({ nodes }: Pick<RolloutView, 'nodes'>): string {
  const changing = nodes.filter(({ batch }) => batch > 0);
  return `${changing.filter(({ status }) => status === 'succeeded').length} of ${changing.length}`;
}
