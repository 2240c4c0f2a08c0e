import { performance } from 'node:perf_hooks';
import { messageOf } from '@shoal/common';
import { networkMounts } from '../../host/network-mounts.js';
import type { StepContext } from '../context/step-handler.js';
import { usedPaths } from '../files/used-paths.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';
import { checkStep } from '../steps/run-step.js';
import { checkTriggerOf, fingerprintOf } from './check-triggers.js';

/** Names a step of a service. */
export interface StepName {
  readonly service: string;
  readonly step: string;
}

/** A step that has drifted. */
export interface FoundDrift extends StepName {
  readonly difference: string;
}

/** What a check for drift works with. */
export interface LookOptions {
  readonly contextOf: (service: RenderedService) => StepContext;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
  /** Steps that must be checked even if nothing seems to have changed; `all`: every step. */
  readonly forced: ReadonlySet<string> | 'all';
}

interface Known {
  /** Empty: no drift. */
  readonly difference: string;
  /** Fingerprint of everything that the check depends on; undefined if there is none. */
  readonly fingerprint: string | undefined;
  /** By `performance.now()`: when the check started, and how long it took. */
  readonly at: number;
  readonly took: number;
}

/** Limits checks to 1/200 of the time: a check that took 50 ms runs again after 10 s. */
const leastRest = 200;

/** Key of a step in sets and maps. */
export function keyOf({ service, step }: StepName): string {
  return `${service}/${step}`;
}

/**
 * Finds drifted steps with their own checks. A check is skipped while nothing that it depends on has changed,
 * and slow checks run less often.
 */
export class DriftFinder {
  #known = new Map<string, Known>();

  /** Forgets all results, because an attempt changed the host. */
  reset(): void {
    this.#known = new Map();
  }

  async look(services: readonly RenderedService[], options: LookOptions): Promise<readonly FoundDrift[]> {
    const found: FoundDrift[] = [];
    // A reset during this run discards what is found from here on.
    const before = this.#known;
    for (const service of services) {
      // Its checks would hang too. Asking here also lets the status name the mount.
      if (!(await networkMounts.answer(usedPaths(service)))) continue;
      const context = options.contextOf(service);
      for (const step of service.steps) {
        const difference = await lookAt(step, before, context, options);
        if (difference !== '') found.push({ service: service.name, step: step.id, difference });
      }
    }
    return found;
  }
}

/**
 * Describes the drift of one step; empty if there is none. Uses the earlier result while it is still valid.
 */
async function lookAt(
  step: RenderedStep,
  before: Map<string, Known>,
  context: StepContext,
  options: LookOptions,
): Promise<string> {
  const watching = await checkTriggerOf(step, context.service, context.supervisor.kind);
  if (watching === 'never') return '';
  const key = keyOf({ service: context.service.name, step: step.id });
  const fingerprint = watching === 'each-look' ? undefined : await fingerprintOf(watching, options.now());
  const known = before.get(key);
  const forced = options.forced === 'all' || options.forced.has(key);
  if (known !== undefined && !forced && stillTrue(known, fingerprint, watching === 'each-look')) {
    return known.difference;
  }
  const at = performance.now();
  const difference = (await inTransit(step, context)) ? '' : await differenceOf(step, context);
  before.set(key, { difference, fingerprint, at, took: performance.now() - at });
  return difference;
}

function stillTrue(known: Known, fingerprint: string | undefined, eachLook: boolean): boolean {
  if (eachLook) return performance.now() - known.at < known.took * leastRest;
  return fingerprint !== undefined && known.fingerprint === fingerprint;
}

/** A process that is starting or stopping isn't drift: somebody is already restarting it. */
async function inTransit(step: RenderedStep, context: StepContext): Promise<boolean> {
  if (step.type !== 'service') return false;
  try {
    const { state, isStopping = false } = await context.supervisor.status(context.service.process);
    return state === 'starting' || isStopping;
  } catch {
    return false;
  }
}

async function differenceOf(step: RenderedStep, context: StepContext): Promise<string> {
  try {
    const { holds, difference } = await checkStep(step, context);
    return holds ? '' : difference || 'it has changed';
  } catch (thrown) {
    return `can't be checked: ${messageOf(thrown)}`;
  }
}
