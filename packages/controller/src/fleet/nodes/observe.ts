import { isDeepStrictEqual } from 'node:util';
import {
  coded,
  drainCovers,
  extraTimeOf,
  type ManifestService,
  type OutdatedSide,
  type RolloutNodeView,
  ShoalError,
} from '@shoal/common';
import type { Mutable } from './mutable.js';
import type { InstanceChange, LastEvent, ObservedNode, OtherRollout, Presence } from './observed-node.js';
import { primaryChange } from './primaries-last.js';
import { isHealthy, isSettled, type MeasuredState } from './report.js';
import type { Ownership } from './service-targets.js';

/** A rollout's services on a node at some revision; undefined: there is none, or the error if they can't be compiled. */
export type OwnManifest =
  { readonly hash: string; readonly services: readonly ManifestService[] } | ShoalError | undefined;

/** What a rollout wants to know about the nodes. */
export interface RolloutQuery {
  readonly owner: Ownership & { readonly nodes: readonly Pick<RolloutNodeView, 'node' | 'status'>[] };
  /** What other rollouts do, by node. */
  readonly others: ReadonlyMap<string, OtherRollout>;
  /** See `changeRanks`. */
  readonly ranks: ReadonlyMap<string, number>;
  /** By node. */
  readonly instances: ReadonlyMap<string, InstanceChange>;
  /** Services that the rollout changes; undefined: not needed. */
  readonly touched: ReadonlySet<string> | undefined;
}

/** Everything about a node that matters for a rollout. */
export interface KnownForRollout extends Pick<ObservedNode, 'good' | 'attempt'> {
  readonly presence: Presence;
  readonly needsUpgrade?: OutdatedSide | undefined;
  readonly site: string;
  readonly measured: MeasuredState | null;
  readonly lastEvent?: LastEvent | undefined;
  /** Services that operators want drained on it; `*`: all. */
  readonly drainAsked: readonly string[];
  /** It hasn't handled its last offer yet. */
  readonly isOutstanding: boolean;
  readonly revision: number;
  /** Its services at the rollout's revision, and at the one that it would return to. */
  readonly next: OwnManifest;
  readonly back: OwnManifest;
  /** Nodes with a lower rank come first. */
  readonly rank: number;
  readonly instances?: InstanceChange | undefined;
  /** Services that the rollout changes; undefined: not needed. */
  readonly touched: ReadonlySet<string> | undefined;
}

/** Hash for manifests that can't be compiled; no node runs it. */
const notCompiled = 'not-compiled';

export function hashOf(compiled: OwnManifest): string {
  if (compiled === undefined) return '';
  return ShoalError.is(compiled) ? notCompiled : compiled.hash;
}

/** None if there is no manifest, or if it can't be compiled. */
export function servicesOf(compiled: OwnManifest): readonly ManifestService[] {
  return compiled === undefined || ShoalError.is(compiled) ? [] : compiled.services;
}

function hasPeers({ peers }: ManifestService): boolean {
  return peers !== undefined;
}

function failedOf({ next, measured, revision }: KnownForRollout): ObservedNode['failed'] {
  if (ShoalError.is(next)) {
    const failure = {
      service: '',
      step: 'compile',
      ...coded('compile-failed', { detail: next.message }),
      output: '',
      undone: true,
    };
    return { hash: notCompiled, revision, attempt: 0, failure };
  }
  if (measured?.failed == null) return null;
  return { ...measured.failed, attempt: measured.failed.attempt ?? 0 };
}

function runsTouched({ next, measured }: KnownForRollout, touched: ReadonlySet<string>): readonly string[] {
  const present = measured?.services ?? [];
  const names = [...servicesOf(next).map(({ name }) => name), ...present.map(({ service }) => service)];
  return names.filter((name) => touched.has(name));
}

function onlyLoses({ next, back }: KnownForRollout): boolean {
  const [kept, had] = [servicesOf(next), servicesOf(back)];
  if (ShoalError.is(next) || kept.length >= had.length) return false;
  return kept.every((service) => had.some((old) => isDeepStrictEqual(old, service)));
}

function refreshes({ measured, isOutstanding }: KnownForRollout): boolean {
  const isApplying = measured?.state === 'converging' || measured?.state === 'gating';
  return isApplying && measured.convergingHash === measured.runningHash && !isOutstanding;
}

/** Converts what is known about a node to what a rollout needs. */
export function observeNode(known: KnownForRollout): ObservedNode {
  const { measured, next, back, touched, drainAsked } = known;
  const affected = touched === undefined ? [] : runsTouched(known, touched);
  const isStopped = (name: string) => measured?.services.some((one) => one.service === name && one.stopped);
  const observed: Mutable<ObservedNode> = {
    presence: known.presence,
    site: known.site,
    rank: known.rank,
    hash: hashOf(next),
    back: hashOf(back),
    running: measured?.runningHash ?? '',
    failed: failedOf(known),
    settled: (measured === null || isSettled(measured)) && !known.isOutstanding,
    healthy: isHealthy(measured),
    affected: affected.length > 0,
    drained: affected.some((name) => drainCovers(drainAsked, name) || isStopped(name)),
    good: known.good,
    attempt: known.attempt,
  };
  if (known.needsUpgrade) observed.needsUpgrade = known.needsUpgrade;
  if (refreshes(known)) observed.refreshes = true;
  const extraTimeMs = extraTimeOf([...servicesOf(next), ...servicesOf(back)]) + (measured?.extraTimeMs ?? 0);
  if (extraTimeMs > 0) observed.extraTimeMs = extraTimeMs;
  if (measured?.retry !== undefined) observed.retry = measured.retry;
  if (measured !== null && !isSettled(measured) && known.lastEvent !== undefined)
    observed.lastEvent = known.lastEvent;
  if (drainAsked.length === 0 && measured?.draining?.some((name) => !isStopped(name)))
    observed.drainsItself = true;
  if (known.instances !== undefined) observed.instances = known.instances;
  if (known.presence === 'offline' && onlyLoses(known)) observed.onlyLoses = true;
  if (servicesOf(next).some(hasPeers) || servicesOf(back).some(hasPeers)) {
    observed.peerServices = [...servicesOf(next), ...servicesOf(back)]
      .filter(hasPeers)
      .map(({ name }) => name);
    const primary = primaryChange(servicesOf(next), servicesOf(back), measured);
    if (primary !== undefined) observed.primary = primary;
  }
  return observed;
}
