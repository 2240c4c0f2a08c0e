import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState, ServiceInForce } from '../model/state.js';
import { originsOf } from '../rehearsal/origins.js';
import type { Rendering } from '../render/host-rendering.js';
import { hostsLinesOf } from '../steps/hosts-lines.js';
import { notifyingFiles } from '../steps/service-action.js';
import type { AttemptBegin } from './journal.js';
import { isLater } from './selection.js';

/** What changes in the state when an attempt succeeds. `rendering`: what it applied. */
export function newState(
  begin: AttemptBegin,
  { services, pools, ports, sizes, proxies }: Rendering,
  before: ConvergeState,
): Partial<Omit<ConvergeState, 'format'>> {
  const known = ({ name }: RenderedService) => before.services.find((old) => old.name === name);
  const stopped = before.stopped?.filter((name) => services.some((one) => one.name === name));
  const keptOut = before.keptOut?.filter((name) => stopped?.includes(name));
  return {
    running: { hash: begin.hash, revision: begin.revision },
    ...(begin.purpose === 'manifest' ? { failed: null, kept: undefined } : {}),
    ...(before.isLost && { isLost: false }),
    manifest: begin.manifest,
    services: services.flatMap((service) =>
      isLater(service, begin) ? (known(service) ?? []) : serviceInForce(service),
    ),
    ...(stopped && { stopped }),
    ...(keptOut && { keptOut }),
    ...(keptOut?.length === 0 && !!before.keptOut?.length && { failed: null }),
    pools,
    ports,
    sizes,
    proxies,
    endedAttempt: begin.id,
  };
}

/** What the state keeps of a service. */
export function serviceInForce(service: RenderedService): ServiceInForce {
  const { name, digest, confidential, process, health, drain, logs, metrics, replaces, follows } = service;
  const units = service.steps.flatMap((step) =>
    step.type === 'unit' && (step.enabled === true || step.state === 'started') ? [step.unit] : [],
  );
  const supervised = service.steps.some((step) => step.type === 'service');
  const files = notifyingFiles(service);
  const image = service.steps.find((step) => step.type === 'image')?.localName;
  const origins = originsOf(service);
  const own = {
    ...hostsLinesOf(service),
    ...(origins.length === 0 ? {} : { origins }),
    ...(image === undefined ? {} : { image }),
    ...(confidential ? { confidential } : {}),
    ...(drain === undefined ? {} : { drain }),
    ...(replaces === undefined ? {} : { replaces: replaces.map(({ path }) => path) }),
    ...(follows === undefined ? {} : { follows }),
    ...(service.supplied === undefined ? {} : { supplied: service.supplied }),
    ...(service.primaries === undefined ? {} : { primaries: service.primaries }),
    ...(service.asks === undefined ? {} : { asks: service.asks }),
    ...(service.localProxies === undefined ? {} : { localProxies: service.localProxies }),
    ...(service.publishes === undefined ? {} : { publishes: service.publishes }),
    ...(service.tasks === undefined ? {} : { tasks: service.tasks }),
    ...(service.actions === undefined ? {} : { actions: service.actions }),
    ...(service.reports === undefined ? {} : { reports: service.reports }),
  };
  return { name, digest, supervised, process, files, units, health, ...own, logs, metrics };
}
