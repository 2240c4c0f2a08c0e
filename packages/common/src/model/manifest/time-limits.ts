import { isDeepStrictEqual } from 'node:util';
import { isDuration, parseDuration } from '../../base/config/duration.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { referencedValue } from '../blueprint/parameter-reference.js';
import type { Params } from '../spec/spec.js';
import type { ManifestService } from './manifest.js';

/** The longest stop that fits into the usual deadlines, ms. */
export const usualStopMs: number = 90_000;
const usualStartMs = 60_000;
/** What a trial may take besides its migration, for the copies and the starts of the releases, ms. */
export const trialOverheadMs: number = 600_000;

/** Replaces `{{ params.NAME }}` at a key with the parameter's value. */
export function withDuration<T extends object>(holder: T, key: keyof T, params: Params): T {
  const value = referencedValue(holder[key], params);
  return value === undefined ? holder : { ...holder, [key]: String(value) };
}

/** See `ManifestService.extraTimeMs`. A step counts unless all parameters in its condition have their defaults. */
export function compileExtraTime(blueprint: Blueprint, params: Params): number {
  const { steps, process, health, drain, parameters } = blueprint;
  const isSet = (name: string) => !isDeepStrictEqual(params[name], parameters[name]?.default);
  const stepsMs = steps
    .filter(({ timeout, when }) => timeout && (when?.match(/(?<=\bparams\.)\w+/g)?.some(isSet) ?? true))
    .reduce((sum, { timeout }) => sum + millisecondsOf(referencedValue(timeout, params)), 0);
  const copies = referencedValue(drain?.surge?.port, params) ? 2 : 1;
  return stepsMs + copies * restartsMs(health?.deadline, process.stopTimeout, params);
}

/** By how much the deadline of a node with these services is extended, ms. Of equal names, the slowest counts. */
export function extraTimeOf(services: readonly ManifestService[]): number {
  const longest = new Map<string, number>();
  for (const service of services) {
    const { name, process, params, extraTimeMs = 0 } = service;
    // These aren't in `extraTimeMs`, so that the manifests of stored revisions keep their hashes.
    const { startTimeout, stopTimeout } = process.container ?? {};
    const ms = extraTimeMs + restartsMs(startTimeout, stopTimeout, params) + trialsMs(service);
    if (ms > (longest.get(name) ?? 0)) longest.set(name, ms);
  }
  return [...longest.values()].reduce((sum, ms) => sum + ms, 0);
}

/** The time for trying a service's migrations on copies of its databases. */
function trialsMs({ tasks = [], addresses = [] }: ManifestService): number {
  if (!addresses.some(({ proxy }) => proxy)) return 0;
  const tried = tasks.filter(({ version, trial }) => version !== undefined && trial !== false);
  return tried.reduce((sum, { timeoutMs }) => sum + timeoutMs + trialOverheadMs, 0);
}

/** The time for a restart, and for another in a rollback, if parameters allow more than usual. */
function restartsMs(start: unknown, stop: unknown, params: Params): number {
  const unusual = (text: unknown, usualMs: number): number => {
    const ms = millisecondsOf(referencedValue(text, params));
    return ms > usualMs ? ms : 0;
  };
  return 2 * (unusual(start, usualStartMs) + unusual(stop, usualStopMs));
}

function millisecondsOf(value: unknown): number {
  return typeof value === 'string' && isDuration(value) ? parseDuration(value) : 0;
}
