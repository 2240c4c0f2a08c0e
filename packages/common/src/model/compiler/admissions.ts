import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { type NodePlace, runsOn } from '../manifest/resolve-params.js';
import { callsAmong, serviceGraph } from '../references/service-graph.js';
import { dependsOn } from '../spec/service-order.js';
import type { NodeSelector, Spec } from '../spec/spec.js';
import { admittedCallers, firewallOf } from './reachability.js';

/** A change in the hosts that a closed service admits for one caller. */
interface Admission {
  readonly service: string;
  readonly caller: string;
  /** The caller's nodes that the service refused so far. None: it stops calling. */
  readonly hosts: readonly NodePlace[];
}

function admissions(before: SpecContent, after: SpecContent, nodes: readonly NodePlace[]): Admission[] {
  return Object.keys(after.spec.services).flatMap((service) => {
    const open = firewallOf(service, before.spec, before.blueprints)?.nodes;
    if (open === undefined) return [];
    const isClosed = firewallOf(service, after.spec, after.blueprints) !== undefined;
    // One that opens its port has to do so before new callers arrive, like one that admits them.
    const callers = admittedCallers(service, after, !isClosed).filter((caller) => caller !== service);
    const added = callers.map((caller) => {
      const hosts = nodes.filter((node) => isOn(after, caller, node) && !isAmong(open, node));
      return { service, caller, hosts };
    });
    const dropped = admittedCallers(service, before).filter(
      (caller) =>
        caller !== service && !callers.includes(caller) && Object.hasOwn(after.spec.services, caller),
    );
    return [
      ...added.filter(({ hosts }) => hosts.length > 0),
      ...dropped.map((caller) => ({ service, caller, hosts: [] })),
    ];
  });
}

function isAmong(selectors: readonly NodeSelector[], node: NodePlace): boolean {
  return selectors.some((nodes) => runsOn({ nodes }, node));
}

function isOn({ spec }: SpecContent, service: string, node: NodePlace): boolean {
  return runsOn({ nodes: spec.services[service]?.nodes ?? [] }, node);
}

/**
 * The services of `after`, with the `needs` that order this change: a closed service admits a host before a caller starts
 * there, and refuses it after the caller has stopped calling. In a cycle, the order of calls that already work gives way.
 */
export function withAdmissionOrder(
  before: SpecContent | undefined,
  after: SpecContent,
  nodes: readonly NodePlace[],
): Spec['services'] {
  const steps = (before ? admissions(before, after, nodes) : []).map(({ service, caller, hosts }) =>
    hosts.length > 0 ? { first: service, next: caller } : { first: caller, next: service },
  );
  if (before === undefined || steps.length === 0) return after.spec.services;
  const services = { ...after.spec.services };
  const setNeed = (name: string, needed: string, isSet: boolean): void => {
    const others = services[name]?.needs?.filter((one) => one !== needed) ?? [];
    if (services[name]) services[name] = { ...services[name], needs: isSet ? [...others, needed] : others };
  };
  const working = callsAmong(serviceGraph(before).edges()).filter(
    ({ caller, service }) => !steps.some(({ first, next }) => first === service && next === caller),
  );
  for (const { first, next } of steps) {
    for (const { caller, service } of working)
      if (dependsOn(services, first, caller) && dependsOn(services, service, next))
        setNeed(caller, service, false);
    if (!dependsOn(services, first, next)) setNeed(next, first, true);
  }
  return services;
}

/** Warnings about callers that start on a host before any instance of their service admits it. `batches`: of the rollout. */
export function admissionWarnings(
  before: SpecContent | undefined,
  after: SpecContent,
  nodes: readonly NodePlace[],
  batches: readonly (readonly string[])[],
): string[] {
  const batchOf = new Map(batches.flatMap((names, index) => names.map((name) => [name, index] as const)));
  return (before ? admissions(before, after, nodes) : []).flatMap(({ service, caller, hosts }) => {
    const own = nodes.filter((node) => isOn(after, service, node));
    const first = Math.min(...own.flatMap(({ name }) => batchOf.get(name) ?? []));
    const early = hosts.filter(
      (host) => !own.includes(host) && (batchOf.get(host.name) ?? Number.NaN) <= first,
    );
    if (early.length === 0 || own.length === 0) return [];
    const names = early.map(({ name }) => name);
    return `${caller} may call ${service} from ${listed(names, 5)} before ${service} admits that host, so calls can fail during this rollout. Split the change: add one caller's calls or nodes at a time, and remove nodes last`;
  });
}
