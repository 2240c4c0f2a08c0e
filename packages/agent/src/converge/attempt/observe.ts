import {
  coded,
  described,
  formatDuration,
  type GateRules,
  gateRules,
  isConclusive,
  type Judgment,
  judge,
  noRequests,
  type TrafficWindow,
  withoutMissingFiles,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { HostAccess } from '../context/host-access.js';
import { throwIfStopped } from '../context/signals.js';
import { leastShare } from '../gate/proof.js';
import { together } from '../gate/rolled-back-intervals.js';
import type { RenderedService } from '../model/rendered.js';
import type { ServiceInForce } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import type { AttemptContext } from './attempt-context.js';
import { healthOf, requireSameProcess } from './gate.js';
import { serviceInForce } from './new-state.js';
import type { TrafficEvidence } from './traffic-evidence.js';

/** Name of the traffic comparison in events and failures. */
export const gateStep = 'gate';

type Counts = Pick<TrafficWindow, 'requests' | 'errors'>;

/** How often to check a service while its traffic is watched, in milliseconds. */
const lookMs = 500;

/**
 * The service's traffic until now, without rolled-back attempts; without any requests if it is new. Undefined if
 * it won't be compared: the gate is off, nothing counts its requests, or the service doesn't work. In the last
 * case, a change can't make it worse, and rolling it back wouldn't help.
 */
export async function trafficBefore(
  service: Pick<RenderedService, 'name' | 'logs'>,
  { journal, host, traffic, tried }: Pick<AttemptContext, 'journal' | 'host' | 'traffic' | 'tried'>,
): Promise<TrafficWindow | undefined> {
  if (gateRules(journal.begin.gate).observeMs === 0) return undefined;
  const { name } = service;
  const now = host.clock.now();
  const good = tried.goodTime(name, now);
  const counted =
    good.length === 0
      ? traffic.window(name, now, now)
      : together(good.map(({ from, until }) => traffic.window(name, from, until)));
  const inForce = host.state.current.services.find((known) => known.name === name);
  const isNew = reportsRequests(service) && !(inForce !== undefined && reportsRequests(inForce));
  const before = counted ?? (isNew ? noRequests : undefined);
  if (before === undefined || before.requests > 0 || inForce === undefined) return before;
  return (await works(inForce, host)) ? before : undefined;
}

/** Whether one of its log sources reports requests. */
export function reportsRequests({ logs }: Pick<RenderedService, 'logs'>): boolean {
  return logs.some(({ traffic, isCalls }) => traffic !== undefined && !isCalls);
}

async function works(service: ServiceInForce, host: HostAccess): Promise<boolean> {
  if (service.supervised && (await host.supervisor.status(service.process)).state !== 'running') return false;
  return (await healthOf(service, host)).healthy;
}

/**
 * Throws StepFailed if the traffic of a service that still has to prove its health is already certain to be
 * worse. `since`: when it was healthy for the first time, by `Clock.elapsed`.
 */
export function refuseWorse(
  name: string,
  attempt: Pick<AttemptContext, 'journal' | 'host' | 'drains' | 'traffic'>,
  since: number,
): void {
  const before = attempt.journal.trafficBefore(name);
  if (before === undefined || attempt.drains.has(name)) return;
  // It may still be starting, so its latency has a wide limit.
  const rules = { ...gateRules(attempt.journal.begin.gate, false, name), comparesLatency: false };
  const judgment = judgeSince(since, name, before, attempt, rules);
  if (judgment.verdict === 'fail') throw new StepFailed(name, gateStep, new StepError(judgment.failure));
}

function judgeSince(
  since: number,
  name: string,
  before: TrafficWindow,
  { journal, host, traffic }: Pick<AttemptContext, 'journal' | 'host' | 'traffic'>,
  rules: GateRules,
): Judgment & { readonly after: TrafficWindow } {
  const ms = host.clock.elapsed() - since;
  const now = host.clock.now();
  const logged = traffic.window(name, now - ms, now) ?? noRequests;
  const after = journal.begin.gate?.pooled?.includes(name) ? withoutMissingFiles(logged) : logged;
  return { ...judge(before, { ...after, ms }, rules), after };
}

/** A service's change, when it has passed its health check. */
export interface HealthyChange {
  /** The change restarted its process. */
  readonly isRestarted: boolean;
  /** Since when requests reach the healthy service, by `Clock.elapsed`; undefined: from now on. */
  readonly usedSince: number | undefined;
  readonly evidence: TrafficEvidence;
  /** A rehearsal has shown all that waiting for requests would. */
  readonly isRehearsed: boolean;
}

/** The traffic of a change that passed. */
export interface ObservedTraffic extends Partial<Counts> {
  /** The figures, as a sentence. */
  readonly text: string;
  readonly isEnough: boolean;
  /** For how long it was watched. */
  readonly ms?: number;
  readonly warning?: string | undefined;
}

/**
 * Watches the changed service's health and traffic, and compares the traffic with that before the change.
 * Throws StepError if it got worse. Undefined if it isn't watched.
 */
export async function observe(
  service: RenderedService,
  attempt: Pick<
    AttemptContext,
    | 'journal'
    | 'host'
    | 'signals'
    | 'progress'
    | 'drains'
    | 'traffic'
    | 'observed'
    | 'watcher'
    | 'workers'
    | 'rendering'
  >,
  { isRestarted, usedSince, evidence, isRehearsed }: HealthyChange,
): Promise<ObservedTraffic | undefined> {
  const { journal, host, signals, progress, drains, observed, watcher, workers, rendering } = attempt;
  const { clock, supervisor } = host;
  const { name } = service;
  const rules = gateRules(journal.begin.gate, isRestarted, name);
  const before = journal.trafficBefore(name);
  if (rules.observeMs === 0 || before === undefined || drains.has(name)) return undefined;
  if (isRehearsed && rules.adapts) return { text: 'too few requests to compare', isEnough: false };
  observed.follow(service, journal.begin.manifest);
  watcher.introduce(serviceInForce(service));
  const time = formatDuration(Math.round(rules.observeMs));
  progress.event(name, gateStep, 'started', `watching traffic for ${rules.adapts ? 'about ' : ''}${time}`);
  const first = await supervisor.status(service.process);
  const now = clock.elapsed();
  const since = rules.adapts ? (usedSince ?? now) : now;
  // Requests can't prove that a new process stays up, nor which configuration answered if there is no health check.
  if (rules.adapts && !isRestarted && service.health !== null) evidence.collect(since);
  else evidence.close();
  let unhealthyChecks = 0;
  const check = async () => {
    await requireSameProcess(service, host, first);
    // Its health check may name the digest of a file with the members.
    return healthOf(rendering.latest(service), host);
  };
  for (;;) {
    throwIfStopped(signals);
    const health = await workers.withFiles([name], 'inspect', check);
    unhealthyChecks = health.healthy ? 0 : unhealthyChecks + 1;
    if (unhealthyChecks > 1) throw new StepError(coded('no-longer-healthy', { detail: health.detail }));
    const judgment = judgeSince(since, name, before, attempt, rules);
    if (judgment.verdict === 'fail') throw new StepError(judgment.failure);
    const passed = (text: string, after: TrafficWindow): ObservedTraffic => {
      progress.event(name, gateStep, 'done', text);
      const ms = Math.round(clock.elapsed() - since);
      const { requests, errors } = after;
      return { text, ms, isEnough: isConclusive(after, rules), requests, errors, warning: judgment.warning };
    };
    if (judgment.verdict === 'pass') return passed(judgment.reason, judgment.after);
    if (!health.healthy) {
      await clock.sleep(lookMs, signals.wakes);
      continue;
    }
    const tooEarlyMs = Math.ceil(since + leastShare * rules.observeMs - clock.elapsed());
    const isEarly = tooEarlyMs > 0;
    const proof = await evidence.proof(rules, isEarly);
    if (proof !== undefined) return passed(described(before, proof, rules), proof);
    await evidence.wait(isEarly ? Math.min(lookMs, tooEarlyMs) : lookMs, rules, isEarly);
  }
}
