import { mergePorts } from '../../membership/offline-backends.js';
import { failedAfter, keptOf } from '../model/failures.js';
import { withoutPorts } from '../model/listening-ports.js';
import { namesIn } from '../model/part.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState, ServiceInForce, UnstartedRelease } from '../model/state.js';
import { isInForce, isStopped } from '../model/state.js';
import { originsOf } from '../rehearsal/origins.js';
import type { Rendering } from '../render/host-rendering.js';
import { hostsLinesOf } from '../steps/hosts-lines.js';
import { notifyingFiles } from '../steps/service-action.js';
import type { AttemptContext } from './attempt-context.js';
import { type AttemptBegin, journalName, partSuffix } from './journal.js';

type Fields = Partial<Omit<ConvergeState, 'format'>>;

/** What changes in the state when an attempt succeeds. `applied`: those of the rendered services that it has put in force. */
export function newState(
  attempt: Pick<AttemptContext, 'journal' | 'scope' | 'rendering'>,
  rendering: Rendering,
  applied: readonly RenderedService[],
  before: ConvergeState,
): Fields {
  const {
    scope,
    journal: { begin },
  } = attempt;
  const isWorker = begin.service !== undefined;
  const running = isWorker ? undefined : scope.runningWith(scope.taken, before);
  const names = running ? namesIn(running.manifest) : before.services.map(({ name }) => name);
  const services = names.flatMap((name) => {
    const service = applied.find((one) => one.name === name);
    return service ? serviceInForce(service) : (before.services.find((old) => old.name === name) ?? []);
  });
  const stopped = before.stopped?.filter((name) => services.some((one) => one.name === name));
  const keptOut = before.keptOut?.filter((name) => stopped?.includes(name) || !scope.has(name));
  const isResolved = begin.purpose === 'manifest' || (keptOut?.length === 0 && !!before.keptOut?.length);
  const after = { ...before, services };
  return {
    ...running,
    ...(isWorker ? afterChange(begin, rendering, after) : afterRevision(attempt, rendering, after)),
    ...(isResolved && {
      failed: failedAfter(before, (name) => scope.has(name) || (isWorker && !before.failed?.services)),
    }),
    ...(begin.purpose === 'manifest' && { kept: keptOf(before, (name) => !scope.has(name)) }),
    ...(!isWorker && before.isLost && { isLost: false }),
    services,
    applied: withoutPorts(
      before.applied,
      applied.map(({ name }) => name),
    ),
    ...(stopped && { stopped }),
    ...(keptOut && { keptOut }),
    ...markEnded(begin, before),
  };
}

/** A rendering only adds to what all services share, unless it describes all of them. */
function afterRevision(
  { scope, rendering }: Pick<AttemptContext, 'scope' | 'rendering'>,
  { services, pools, ports, sizes, proxies }: Rendering,
  state: ConvergeState,
): Fields {
  if (
    !rendering.isOvertaken(state) &&
    services.every((one) => scope.applies(one.name) || isInForce(one, state))
  )
    return { pools, ports, sizes, proxies };
  return {
    pools: { ...pools, ...state.pools },
    ports: mergePorts(state.ports, ports),
    sizes: { ...sizes, ...state.sizes },
    proxies: [...new Map([...proxies, ...state.proxies].map((node) => [node.name, node])).values()],
  };
}

/** What all services share is only recorded from a rendering that no revision has overtaken. */
function afterChange(
  { hash }: AttemptBegin,
  { services, pools, ports, sizes, proxies }: Rendering,
  state: ConvergeState,
): Fields {
  if (hash !== state.running?.hash) return {};
  return { ports, sizes, proxies, ...(services.every((one) => isInForce(one, state)) && { pools }) };
}

/** The releases that have never run, after an attempt has succeeded. `released`: the services that its revision changed. */
export function unstartedAfter(
  { rules, journal: { begin } }: Pick<AttemptContext, 'rules' | 'journal'>,
  released: readonly string[],
  state: ConvergeState,
): UnstartedRelease[] {
  const isSettled = (name: string): boolean =>
    released.includes(name) || (name === begin.service && rules.provesRelease === true);
  const added = released
    .filter((service) => isStopped(service, state))
    .map((service) => {
      const rehearsal = begin.gate?.rehearsals?.find((one) => one.service === service);
      return { service, revision: begin.revision, ...(rehearsal && { rehearsal }) };
    });
  const kept = (state.unstarted ?? []).filter(
    ({ service }) => !isSettled(service) && state.services.some(({ name }) => name === service),
  );
  return [...kept, ...added];
}

/** Records that the attempt's outcome is in the state, so that the next agent doesn't resume it. */
export function markEnded(begin: AttemptBegin, { endedChanges = {}, services }: ConvergeState): Fields {
  const journal = journalName(begin);
  const others = Object.entries(endedChanges).filter(
    ([name]) => name.endsWith(partSuffix) || services.some((one) => one.name === name),
  );
  return { endedChanges: Object.fromEntries([...others, [journal, begin.id]]) };
}

export function hasEnded({ id }: AttemptBegin, { endedAttempt, endedChanges = {} }: ConvergeState): boolean {
  return id === endedAttempt || Object.values(endedChanges).includes(id);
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
    ...(service.calls === undefined ? {} : { calls: service.calls }),
    ...(service.publishes === undefined ? {} : { publishes: service.publishes }),
    ...(service.tasks === undefined ? {} : { tasks: service.tasks }),
    ...(service.actions === undefined ? {} : { actions: service.actions }),
    ...(service.reports === undefined ? {} : { reports: service.reports }),
  };
  return { name, digest, supervised, process, files, units, health, ...own, logs, metrics };
}
