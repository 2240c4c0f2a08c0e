import {
  type Ailment,
  acceptable,
  afterDrain,
  type CallerJudgment,
  coded,
  type GateRules,
  isBelowAny,
  isCallerWorse,
  judgeCaller,
  listed,
  mayBeWorse,
  newAnswers,
  noRequests,
  sumOfCounts,
  sumOfWindows,
  type TrafficWindow,
} from '@shoal/common';
import type { SenderReading } from './ask-nodes.js';
import { type CallerCausesDeps, findCallerCause } from './causes.js';
import { type Finding, laterRules } from './finding.js';
import { ailment, type InspectDeps, statusOf } from './instances.js';
import type { Caller } from './topology.js';

export interface CallerWatchDeps extends Omit<CallerCausesDeps, 'nodes'> {
  readonly nodes: InspectDeps['nodes'];
  /** Called at each look that finds a caller broken, even if that only leads to a warning. */
  readonly onBroken: (service: string, caller: string) => void;
}

/** The change of a service on one node. Times are ms since the epoch. */
export interface InstanceTurn {
  readonly node: string;
  readonly startedAt: number;
  /** For so long after that, the old version was left alone. Default: 0. */
  readonly preparedMs?: number | undefined;
  /** From then on, the new version certainly answered; undefined: the node hasn't reported that yet. */
  readonly servedAt: number | undefined;
  /** See `Instance`. */
  readonly goodUntil: number;
}

/** A caller on one node. */
interface CallerInstance {
  readonly node: string;
  readonly service: string;
  /** Crashes that it had before the release. */
  readonly restarts: number;
  readonly wasAiling: boolean;
  unhealthyAt?: number | undefined;
  /** It has crashed or been unhealthy since. */
  hasFailed?: true;
}

/** A caller, and what it is compared with. */
interface WatchedCaller extends Caller {
  /** The first of the turns that it is judged by. */
  readonly turn: InstanceTurn;
  readonly instances: readonly CallerInstance[];
  /** Its requests are read from the logs of its load balancers and callers, instead of its own. */
  isPooled: boolean;
  before: TrafficWindow;
  /** When it was first seen to crash or to be unhealthy. */
  firstSign?: { readonly at: number; readonly isCrash: boolean };
  judgment: CallerJudgment;
}

/** The turns in a period, and the calls that all instances got in it. */
interface Experiment {
  readonly since: number;
  readonly until: number;
  readonly turns: readonly InstanceTurn[];
  readonly senders: () => Promise<readonly SenderReading[]>;
}

const minuteMs = 60_000;
/** Agents remember five minutes. The time before an older turn is no longer known. */
const horizonMs = 280_000;
/** The period starts this long before a turn, to show errors that had just begun. */
const leadMs = 5000;
/** The controller learns of a crash, and of failing health checks, within this time, ms. */
const noticeMs = { crash: 5000, unhealthy: 15_000 } as const;
const mostCallers = 20;
const mostInstances = 100;
const hint = 'To refuse such changes, remove "apply.brokenCallers" from controller.yaml';

/** Judges the release of one service by its callers. It can be rebuilt from the rollout and the agents. */
export class CallerWatch {
  /** Undefined: the callers don't speak against the release. */
  finding: Finding | undefined;
  /** About callers that got worse without failing it. */
  warning: string | undefined;
  readonly #service: string;
  readonly #rules: GateRules;
  readonly #deps: CallerWatchDeps;
  readonly #callers: readonly Caller[];
  /** Why a broken caller only leads to a warning; undefined: it fails the release. */
  readonly #tolerance: string | undefined;
  readonly #watched = new Map<string, WatchedCaller>();

  constructor(service: string, rules: GateRules, brokenCallers: 'stop' | 'warn', deps: CallerWatchDeps) {
    this.#service = service;
    this.#rules = { ...laterRules(rules), intended: [] };
    this.#deps = deps;
    this.#callers = deps.topology.callers(service).slice(0, mostCallers);
    const unlessAccepted = brokenCallers === 'stop' ? undefined : hint;
    this.#tolerance = isBelowAny(rules.accepted, '/') ? 'That was accepted' : unlessAccepted;
  }

  get hasCallers(): boolean {
    return this.#callers.length > 0;
  }

  /** Looks at the callers once. */
  async look(turns: readonly InstanceTurn[]): Promise<void> {
    const until = this.#deps.now();
    const recent = turns.filter((turn) => until - sinceOf(turn, until) < horizonMs);
    const [first] = recent.sort((one, other) => one.startedAt - other.startedAt);
    const since = first ? sinceOf(first, until) : until;
    let senders: Promise<readonly SenderReading[]> | undefined;
    const experiment = {
      since,
      until,
      turns: recent,
      senders: () => (senders ??= this.#askCalls(since, until)),
    };
    await Promise.all(
      this.#callers.map(async (caller) => {
        const known = this.#watched.get(caller.name);
        if (known?.judgment.verdict === 'broken') return this.#checkRecovery(known);
        if (first === undefined) return void this.#watched.delete(caller.name);
        const watched = known?.turn.startedAt === first.startedAt ? known : this.#begin(caller, first);
        if (watched.instances.length === 0) return void this.#watched.delete(caller.name);
        this.#watched.set(caller.name, watched);
        if (watched.before.ms === 0) await this.#askBaseline(watched);
        watched.judgment = await this.#judge(watched, experiment);
      }),
    );
    this.#conclude(since);
  }

  #conclude(since: number): void {
    const { topology, onBroken } = this.#deps;
    const service = this.#service;
    const all = [...this.#watched.values()];
    const unclear = all.filter(({ judgment }) => judgment.verdict === 'unclear').map(({ name }) => name);
    // A gateway that fails for a reason of its own passes that on.
    const blamed = all.filter(
      ({ name }) => !topology.graph.allDependencies(name).some((one) => unclear.includes(one)),
    );
    const warnings: string[] = [];
    let finding: Finding | undefined;
    for (const one of all) {
      const { name: caller, judgment } = one;
      if (judgment.verdict === 'unclear')
        warnings.push(`its caller ${caller} got worse (${judgment.harm}), but ${judgment.doubt}`);
      else if (!blamed.includes(one)) one.judgment = { verdict: 'fine' };
      else if (judgment.verdict === 'suspect' && this.#tolerance === undefined)
        finding ??= { state: 'suspect', since, text: '', caller };
      else if (judgment.verdict === 'suspect' && judgment.harm !== undefined)
        warnings.push(`its caller ${caller} got worse (${judgment.harm})`);
      else if (judgment.verdict === 'broken') {
        onBroken(service, caller);
        const failure = coded('caller-broken', { service, caller, detail: judgment.harm });
        const { message: text, parts } = acceptable(failure, ['/']);
        if (this.#tolerance !== undefined) warnings.unshift(`${failure.message}. ${this.#tolerance}`);
        else if (finding?.state !== 'bad') finding = { state: 'bad', since, text, parts, caller };
      }
    }
    this.finding = finding;
    if (warnings.length > 0) this.warning = listed(warnings, 2, '; ');
  }

  #begin(caller: Caller, turn: InstanceTurn): WatchedCaller {
    const { startedAt, goodUntil } = turn;
    const { questions, topology, nodes } = this.#deps;
    const service = caller.name;
    const instances = questions
      .chosen(topology, service)
      .filter((node) => nodes.connection(node) !== null)
      .map((node): CallerInstance => {
        const status = statusOf({ node, service }, this.#deps);
        const restarts = status?.restarts ?? 0;
        const hasCrashed = restarts > 0 && (status?.startedAt ?? 0) > goodUntil - minuteMs;
        // After a bad revision, the caller's trouble was that revision's.
        const wasAiling = status?.health === 'unhealthy' || (hasCrashed && goodUntil === startedAt);
        return { node, service, restarts, wasAiling };
      });
    return { ...caller, turn, instances, isPooled: false, before: noRequests, judgment: { verdict: 'fine' } };
  }

  async #askBaseline(caller: WatchedCaller): Promise<void> {
    const { startedAt, goodUntil } = caller.turn;
    // A series of bad revisions can take longer than agents remember.
    const isForgotten = startedAt - goodUntil > horizonMs - minuteMs;
    const until = (isForgotten ? startedAt : goodUntil) - leadMs;
    const ask = async (isPooled: boolean) =>
      together(await this.#askRequests({ ...caller, isPooled }, until - minuteMs, until));
    const [pooled, own] = await Promise.all([ask(true), ask(false)]);
    // Load balancers also see hangs and crashes, but a caller may get most of its requests without one.
    caller.isPooled = 2 * pooled.requests >= own.requests;
    caller.before = caller.isPooled ? pooled : own;
  }

  async #judge(caller: WatchedCaller, experiment: Experiment): Promise<CallerJudgment> {
    const { name: service, before, instances } = caller;
    const { since, until } = experiment;
    const ailing = this.#ailment(caller, since);
    const byNode = await this.#askRequests(caller, since, until);
    const after = together(byNode);
    // A busy agent has forgotten the start, so nothing shows how errors began.
    const isCut = [...byNode.values()].some(({ ms }) => ms < until - since - 1000);
    if (isCut || (ailing === undefined && !mayBeWorse(before, after, this.#rules)))
      return { verdict: 'fine' };
    const senders = await experiment.senders();
    const facts = { before, after, ailment: ailing, ...this.#exposure(caller, byNode, senders, experiment) };
    const judgment = judgeCaller(facts, this.#rules);
    if (judgment.verdict === 'fine' || judgment.verdict === 'unclear') return judgment;
    const nodes = instances.map(({ node }) => node);
    const trouble = { service, since, before, rules: this.#rules, nodes, isAiling: ailing !== undefined };
    const doubt = instances.some(({ wasAiling }) => wasAiling)
      ? 'it was already unhealthy or crashing'
      : await findCallerCause(trouble, this.#service, this.#deps);
    if (doubt === undefined) return judgment;
    return judgment.harm === undefined
      ? { verdict: 'fine' }
      : { verdict: 'unclear', harm: judgment.harm, doubt };
  }

  /** The new version's answers on the way to a caller, and the requests of its nodes that got none. */
  #exposure(
    caller: WatchedCaller,
    byNode: ReadonlyMap<string, TrafficWindow>,
    all: readonly SenderReading[],
    { since, turns }: Experiment,
  ) {
    const { topology, nodes } = this.#deps;
    const names = [...new Set(all.flatMap(({ windows }) => [...windows.keys()]))];
    const callsTo = (to: readonly string[], from: readonly SenderReading[]): number[] =>
      sumOfCounts(from.flatMap(({ windows }) => to.map((node) => windows.get(node)?.requestsBySecond)));
    const calls = callsTo(names, all);
    const changes = turns.map(({ node, startedAt, preparedMs = 0, servedAt = Number.POSITIVE_INFINITY }) => {
      const change = { earliest: (startedAt + preparedMs - since) / 1000, latest: (servedAt - since) / 1000 };
      return { node, change: afterDrain(change, callsTo([node], all), calls, names.length) };
    });
    const answersOf = (from: readonly SenderReading[], factor = 1) =>
      newAnswers(
        changes.map(({ node, change }) => ({
          change,
          calls: callsTo([node], from).map((count) => count * factor),
        })),
      );
    const own = all.filter(({ sender, seenBy }) => caller.senders.includes(sender) && seenBy !== '');
    // The nodes that have answered stand for all.
    const senderNodes = caller.senders.flatMap((name) => topology.nodesOf(name, nodes.places()));
    const answers = answersOf(own, senderNodes.length / Math.max(1, own.length));
    // Only a caller's own proxy shows which of its nodes got an answer.
    const isDirect = caller.senders.every((name) => name === caller.name);
    const { errors, requests } = sumOfWindows(
      own.flatMap(
        (one) => (isDirect && !answersOf([one]).possible.some(Boolean) && byNode.get(one.node)) || [],
      ),
      'side by side',
    );
    return { answers, spared: { bad: errors, all: requests } };
  }

  #ailment(caller: WatchedCaller, since: number): Ailment | undefined {
    const at = this.#deps.now();
    let text: string | undefined;
    for (const one of caller.instances.filter(({ wasAiling }) => !wasAiling)) {
      const found = ailment(one, at, this.#deps);
      text ??= found && `on ${one.node}, ${found.message}`;
      const isCrash = (statusOf(one, this.#deps)?.restarts ?? 0) > one.restarts;
      if (!isCrash && one.unhealthyAt === undefined) continue;
      one.hasFailed = true;
      caller.firstSign ??= { at, isCrash };
    }
    if (caller.firstSign === undefined) return undefined;
    const latest = (caller.firstSign.at - since) / 1000;
    return {
      earliest: latest - noticeMs[caller.firstSign.isCrash ? 'crash' : 'unhealthy'] / 1000,
      latest,
      isWidespread:
        caller.instances.filter(({ hasFailed }) => hasFailed).length > caller.instances.length / 2,
      text,
    };
  }

  /** The cause is settled, so only the present counts. */
  async #checkRecovery(caller: WatchedCaller): Promise<void> {
    const until = this.#deps.now();
    const after = together(await this.#askRequests(caller, until - minuteMs, until));
    const isAiling = this.#ailment(caller, until)?.text !== undefined;
    if (!isAiling && !isCallerWorse(caller.before, after, this.#rules)) caller.judgment = { verdict: 'fine' };
  }

  async #askRequests(
    { name, instances, isPooled }: WatchedCaller,
    since: number,
    until: number,
  ): Promise<ReadonlyMap<string, TrafficWindow>> {
    const { questions, topology } = this.#deps;
    const periods = instances.map(({ node }) => ({ node, since, until }));
    const reading = await (isPooled
      ? questions.atBalancers(topology, name, periods)
      : questions.atNodes(name, periods));
    return reading?.windows ?? new Map();
  }

  async #askCalls(since: number, until: number): Promise<readonly SenderReading[]> {
    const { questions, topology, nodes } = this.#deps;
    const places = topology.nodesOf(this.#service, nodes.places()).slice(0, mostInstances);
    const periods = places.map(({ name }) => ({ node: name, since, until }));
    const readings = await questions.bySender(topology, this.#service, periods);
    // Seconds only line up in windows that are whole.
    return readings.filter(({ windows }) =>
      [...windows.values()].every(({ ms }) => ms >= until - since - 1000),
    );
  }
}

/** Downloads and builds can make a turn long, but only its end matters. */
function sinceOf({ startedAt, servedAt }: InstanceTurn, now: number): number {
  return Math.max(startedAt, (servedAt ?? now) - minuteMs) - leadMs;
}

function together(byNode: ReadonlyMap<string, TrafficWindow>): TrafficWindow {
  return sumOfWindows([...byNode.values()], 'side by side');
}
