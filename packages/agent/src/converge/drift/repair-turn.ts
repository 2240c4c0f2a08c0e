import { drainingOfTags, type MemberView, servicesOfTags } from '@shoal/common';
import type { RenderedService, RenderedStep } from '../model/rendered.js';

/**
 * Extra delay for each further node of a service, in milliseconds: enough for the previous node to announce
 * its drain.
 */
const turnMs = 5000;

/** What deciding about a repair needs. */
export interface RepairTurn {
  readonly service: RenderedService;
  /** Ids of the drifted steps. */
  readonly steps: readonly string[];
  /** When the first drift was seen, and the present time; milliseconds since the epoch. */
  readonly since: number;
  readonly now: number;
  /** This node's name. */
  readonly node: string;
  readonly members: readonly MemberView[];
}

/**
 * Whether a repair by policy may start now. The same drift may appear on all hosts at once, and they must not
 * all restart a service together. So services that drain are repaired in the order of node names, and only
 * while no other node drains them. Repairs that interrupt nothing start immediately.
 */
export function mayRepairNow({ service, steps, since, now, node, members }: RepairTurn): boolean {
  const { drain, name } = service;
  if (drain === undefined) return true;
  const drifted = service.steps.filter(({ id }) => steps.includes(id));
  if (drain.on !== 'change' && !drifted.some(mayDisturb)) return true;
  const others = members.filter(
    (member) => member.name !== node && Object.hasOwn(servicesOfTags(member.tags), name),
  );
  if (others.some(({ tags }) => drainingOfTags(tags).includes(name))) return false;
  const rank = others.filter((member) => member.name < node).length;
  return now - since >= rank * turnMs;
}

/** A stopped process (the service step's drift) has no requests to lose. */
function mayDisturb(step: RenderedStep): boolean {
  return step.type === 'package' || step.type === 'unit' || ('notify' in step && step.notify !== null);
}
