import { isDeepStrictEqual } from 'node:util';
import { type ManifestService, quoteOf, type WatchView } from '@shoal/common';
import type { Finding } from './finding.js';

/** A changed service on one node, as the watch after the end sees it. */
export interface WatchedInstance {
  readonly node: string;
  readonly service: string;
  readonly finding: Finding;
  /** There were requests before the change to compare with, or it is an application that only its health check judges. */
  readonly hasBaseline: boolean;
  /** It has requests now. */
  readonly isBusy: boolean;
  /** See `InstanceFacts`. */
  readonly callerWarning?: string | undefined;
}

/** What a rollout has changed on one node. */
export interface NodeChange {
  readonly node: string;
  /** Undefined: that manifest doesn't compile. */
  readonly before: readonly ManifestService[] | undefined;
  readonly after: readonly ManifestService[] | undefined;
  /** The steps that can't be undone, as `service/step`; undefined: unknown. */
  readonly lasting: readonly string[] | undefined;
}

/** How long the watch goes on after its time while services are bad, ms. */
export const alertMs: number = 3_600_000;
/** How long a suspicion may delay the end of the watch, ms. */
const overtimeMs = 30_000;

/** Why the revision before must not be restored without a person; undefined: only `dataObstacle` can object. */
export function restoreObstacle(
  onFailure: 'undo' | 'stop',
  changes: readonly NodeChange[],
): string | undefined {
  if (onFailure !== 'undo') return 'rollout.onFailure is stop';
  for (const { node, before, after, lasting } of changes) {
    if (before === undefined || after === undefined) return `the configuration of ${node} can't be compiled`;
    // A restore doesn't change this node, and its report is about an earlier revision.
    if (isDeepStrictEqual(before, after)) continue;
    if (lasting === undefined) return `${node} didn't report whether its steps can be undone`;
    if (lasting.length > 0) return `the step ${lasting[0]} can't be undone`;
    for (const { name, old, now } of touchedOn({ before, after })) {
      if (old === undefined) return `that would remove ${name} from ${node}`;
      if (!isDeepStrictEqual(secretsOf(old), secretsOf(now))) return `that would change secrets of ${name}`;
    }
  }
  return undefined;
}

/** The services that differ on a node. Each is undefined in a revision that doesn't have it there. */
export function touchedOn({ before = [], after = [] }: Pick<NodeChange, 'before' | 'after'>): {
  readonly name: string;
  readonly old: ManifestService | undefined;
  readonly now: ManifestService | undefined;
}[] {
  return [...new Set([...after, ...before].map(({ name }) => name))].flatMap((name) => {
    const [old, now] = [before, after].map((services) => services.find((service) => service.name === name));
    return isDeepStrictEqual(old, now) ? [] : { name, old, now };
  });
}

function secretsOf(service: ManifestService | undefined): unknown[] {
  return [service?.secrets, service?.certificates, service?.signingKeys];
}

/** Nodes that share state, a container's storage, or a unit with a directory for its state. */
export function hasData({ peers, process, params: { volumes }, steps }: ManifestService): boolean {
  const stores = JSON.stringify(process.container === undefined ? [] : (volumes ?? []));
  return (
    peers !== undefined ||
    /"(name|hostPath)":/.test(stores) ||
    JSON.stringify(steps).includes('StateDirectory=')
  );
}

/**
 * The watch after another look. With the status `restored`, the caller has to do that. `obstacle`: see
 * `restoreObstacle`.
 */
export function nextWatch(
  watch: WatchView,
  at: number,
  all: readonly WatchedInstance[],
  obstacle: () => string | undefined,
): WatchView {
  const having = (state: Finding['state']) => all.filter(({ finding }) => finding.state === state);
  const [worst = having('doubt').find(({ finding }) => finding.switchover === undefined)] = having('bad');
  const switchover = all.find(({ finding }) => finding.switchover !== undefined)?.finding.switchover;
  if (worst === undefined && switchover !== undefined) return duringSwitchover(watch, at, switchover);
  const isSuspected = having('suspect').length > 0;
  if (worst === undefined) {
    if (at < watch.until + (isSuspected ? overtimeMs : 0)) return watch;
    if (watch.status === 'alerted') return isSuspected ? watch : { ...watch, status: 'recovered' };
    const idle = all.some(({ isBusy }) => isBusy) ? '' : 'there were too few requests to judge';
    return { ...watch, status: 'passed', text: all.find((one) => one.callerWarning)?.callerWarning ?? idle };
  }
  const { node, service, finding } = worst;
  // Idle nodes can't show a fault of requests, but they would show one that needs none.
  const others = all.filter(
    (one) => one.service === service && (one.isBusy || !worst.isBusy || one.finding.state !== 'fine'),
  );
  const isMost = having('bad').filter((one) => one.service === service).length > others.length / 2;
  // The same fault reaches the other nodes a moment later.
  if (!isMost && isSuspected) return watch;
  const why =
    [
      finding.state === 'doubt' && 'the change may not be the cause',
      !isMost && 'most of its nodes are fine',
      !worst.hasBaseline && 'there were no requests before the change to compare with',
      at >= watch.until + overtimeMs && 'the time of the watch is over',
    ].find((reason) => reason !== false) ?? obstacle();
  const text = `${service} on ${node}: ${finding.text}`;
  const quote = quoteOf({ message: finding.text, parts: finding.parts ?? [] });
  if (why === undefined) return { until: watch.until, status: 'restored', service, text, ...quote };
  const isCauseUnclear = finding.state === 'doubt' || !isMost;
  const isKnown =
    watch.status === 'alerted' && watch.service === service && watch.isCauseUnclear === isCauseUnclear;
  return isKnown
    ? watch
    : {
        until: watch.until,
        status: 'alerted',
        service,
        text: `${text}. Not restored: ${why}`,
        isCauseUnclear,
        ...quote,
      };
}

/** The change is judged afterwards. An alert is withdrawn, because requests fail before a failover is known. */
function duringSwitchover(watch: WatchView, at: number, switchover: string): WatchView {
  if (at >= watch.until + overtimeMs) return watch;
  const text = `Recent failures don't count against this revision, because ${switchover}`;
  if (watch.text === text && at < watch.until) return watch;
  return { status: 'watching', until: Math.max(watch.until, at + overtimeMs), service: '', text };
}
