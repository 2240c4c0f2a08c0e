import { disruptionObstacle } from '@shoal/common';
import { disruptionOf, type GossipView, rankOf, turnMs } from '../drain/instances.js';
import type { RenderedService, RenderedStep } from '../model/rendered.js';

/** What deciding about a repair needs. */
export interface RepairTurn extends Omit<GossipView, 'service'> {
  readonly service: RenderedService;
  /** Ids of the drifted steps. */
  readonly steps: readonly string[];
  /** When the first drift was seen, and the present time; milliseconds since the epoch. */
  readonly since: number;
  readonly now: number;
}

/**
 * Whether a repair by policy may start now. The same drift may appear on all hosts at once, so they ask the disruption
 * policy in the order of their names. Repairs that interrupt nothing start immediately.
 */
export function mayRepairNow({ service, steps, since, now, ...view }: RepairTurn): boolean {
  const drifted = service.steps.filter(({ id }) => steps.includes(id));
  if (service.drain?.on !== 'change' && !drifted.some((step) => mayDisturb(step, service))) return true;
  const disruption = disruptionOf({ ...view, service: service.name }, 'changing');
  return disruptionObstacle(disruption) === undefined && now - since >= rankOf(disruption) * turnMs;
}

/** A stopped process (the service step's drift) has no requests to lose. A service that drains may be unable to reload. */
function mayDisturb(step: RenderedStep, { drain }: RenderedService): boolean {
  const notify = 'notify' in step ? step.notify : null;
  return (
    step.type === 'package' ||
    notify === 'restart' ||
    (drain !== undefined && (step.type === 'unit' || notify !== null))
  );
}
