import { mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type {
  ActionRequest__Output,
  ActionResult,
  DrillRequest__Output,
  FoundProgram,
  Logger,
  Manifest,
  NodeReport,
  ReportValues,
  SealedResult__Output,
  ServiceFileView,
  StepDifference,
} from '@shoal/common';
import { redactTexts } from '@shoal/common';
import { mergePorts } from '../membership/offline-backends.js';
import type { ObservedService } from '../observe/model/observed-service.js';
import type { CredentialBundle } from '../trust/certificates/supply.js';
import type { SecretStore, SecretValue } from '../trust/secrets/secret-store.js';
import type { FetchAhead } from './ahead/fetch-ahead.js';
import { observedServices } from './attempt/observed-changes.js';
import { stopOrphanedCopies } from './attempt/surge.js';
import type { ServiceActions } from './commands/service-actions.js';
import type { ServiceCommands } from './commands/service-commands.js';
import { serviceFiles } from './commands/service-files.js';
import type { ServiceLeftovers } from './commands/service-leftovers.js';
import type { AgentStop } from './context/agent-stop.js';
import type { ConvergeListener } from './context/listener.js';
import { syncStartAtBoot } from './context/start-at-boot.js';
import type { Converger, OfferOptions } from './converger.js';
import type { OpenState } from './drain/open-requests.js';
import type { OperatorDrains } from './drain/operator-drains.js';
import { checkedPorts } from './drain/standby.js';
import type { DriftRepair } from './drift/drift-repair.js';
import type { DriftWatch } from './drift/drift-watch.js';
import type { ManifestCheck } from './dry-run/manifest-check.js';
import type { ServiceUpdates } from './loop/service-updates.js';
import { listeningPort } from './model/listening-ports.js';
import type { RepairOutcome } from './model/outcome.js';
import type { Occupant } from './model/rendered.js';
import { isStopped } from './model/state.js';
import type { HostRendering } from './render/host-rendering.js';
import type { RenderingCache } from './render/rendering-cache.js';
import { buildReport, type ReportDeps } from './reports/report.js';
import type { ServiceReports } from './reports/service-reports.js';
import type { ApplicationDrills } from './sealed/application-drill.js';
import { removeSealedCopies } from './sealed/sealed-copy.js';
import { restoreHostsLines } from './steps/hosts-lines.js';
import { installOwnPackage } from './steps/own-package.js';
import type { NodeTasks } from './tasks/node-tasks.js';
import type { HostLocks } from './workers/host-locks.js';
import type { Workers } from './workers/workers.js';

/** How long to wait for the services' health at the start, in milliseconds, before members are followed. */
const healthyWithinMs = 5000;

export interface ConvergerDeps extends ReportDeps {
  readonly rendering: HostRendering;
  readonly secrets: SecretStore;
  readonly updates: ServiceUpdates;
  readonly workers: Workers;
  readonly locks: HostLocks;
  readonly driftRepair: DriftRepair;
  readonly driftWatch: DriftWatch;
  readonly renderings: RenderingCache;
  readonly check: ManifestCheck;
  readonly ahead: FetchAhead;
  readonly reports: ServiceReports;
  readonly drills: ApplicationDrills;
  readonly actions: ServiceActions;
  readonly commands: ServiceCommands;
  readonly leftovers: ServiceLeftovers;
  readonly tasks: NodeTasks;
  readonly operatorDrains: OperatorDrains;
  readonly stop: AgentStop;
  readonly stopGraceMs: number;
  readonly listener: ConvergeListener;
  readonly logger: Logger;
}

/**
 * The converger of a host: starts and stops its parts, and passes each request to the part that handles it.
 */
export class HostConverger implements Converger {
  readonly #deps: ConvergerDeps;
  newestOffered: Manifest | undefined;
  isMixed = false;

  constructor(deps: ConvergerDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { host, secrets, loop, drains, watcher, drift, driftWatch, follow, stop, listener } = this.#deps;
    const { state, supervisor, paths } = host;
    await mkdir(dirname(paths.state), { recursive: true, mode: 0o700 });
    if (supervisor.kind === 'systemd') await removeSealedCopies(host);
    for (const path of [paths.dryRun, paths.ahead, paths.restored])
      await rm(path, { recursive: true, force: true });
    await secrets.load();
    await state.load();
    // If this fails, the lines are reported as drift.
    await restoreHostsLines(state.current.services).catch(() => {});
    await this.#deps.supply.start();
    await this.#deps.calls.load();
    await drift.open();
    const left = await loop.open();
    drains.ask(state.current.drained);
    drains.stop(state.current.stopped ?? []);
    drains.updateStandby();
    const draining = left.flatMap((journal) => journal.draining());
    for (const service of draining) drains.begin(service);
    for (const { service, process, drain } of left.flatMap((journal) => journal.surges())) {
      const hasTakenOver = draining.includes(service);
      if (hasTakenOver && (await supervisor.status(process)).state === 'running')
        drains.surge(service, drain.surge);
    }
    const leaving = new Set(left.flatMap((journal) => journal.removing()).map((service) => service.name));
    for (const service of state.current.services) {
      const shouldRun = !leaving.has(service.name) && !isStopped(service.name, state.current);
      if (service.supervised && shouldRun) await supervisor.resume(service.process);
    }
    // An earlier version has left their units enabled.
    for (const service of state.current.stopped ?? [])
      await syncStartAtBoot(service, this.#deps.host).catch(() => {});
    await watcher.watch(state.current.services);
    listener.observedChanged(this.observed());
    const ports = mergePorts(state.current.ports, this.#deps.calls.ports());
    listener.backendPorts(checkedPorts(ports, state.current));
    listener.reportChanged();
    loop.start();
    void stopOrphanedCopies(left, this.#deps);
    driftWatch.start();
    follow.start();
    void this.#deps.primaries.run();
    this.#deps.tasks.watch();
    // A process that has just started may not handle a reload yet.
    void watcher.allUp(healthyWithinMs, stop.stopping).then(() => {
      this.#deps.updates.schedule.start();
      this.#deps.calls.start();
    });
  }

  async stop(): Promise<void> {
    const { host, loop, watcher, drift, driftWatch, follow, stop, stopGraceMs } = this.#deps;
    stop.begin(stopGraceMs);
    const watches = Promise.all([driftWatch.ended(), follow.stop(), this.#deps.tasks.ended()]);
    this.#deps.updates.schedule.stop();
    await loop.stop();
    stop.done();
    await watches;
    await this.#deps.calls.ended();
    await this.#deps.ahead.drop();
    await this.#deps.supply.stop();
    await drift.close();
    watcher.stop();
    await host.supervisor.close();
  }

  offer(manifest: Manifest, acceptedHash: string, options: OfferOptions): void {
    const { secrets, loop } = this.#deps;
    const { attempt = 0, gate, parts = [], isMixed = false } = options;
    this.isMixed = isMixed;
    secrets.accept(options.secrets ?? []);
    const judged = gate === undefined ? {} : { gate };
    if (manifest.revision >= (this.newestOffered?.revision ?? 0)) this.newestOffered = manifest;
    loop.offer({ manifest, hash: acceptedHash, attempt, parts, ...judged });
  }

  get lastOffered(): Manifest | undefined {
    return this.#deps.loop.lastOffer?.manifest;
  }

  supply(supply: CredentialBundle): void {
    this.#deps.supply.accept(supply);
  }

  clusterCa(): string {
    return this.#deps.supply.ca;
  }

  retryCertificates(): void {
    this.#deps.supply.retry();
  }

  held(hash: string): Manifest | undefined {
    const { host, loop } = this.#deps;
    const { running, manifest } = host.state.current;
    if (running?.hash === hash && manifest !== null) return manifest;
    return loop.lastOffer?.hash === hash ? loop.lastOffer.manifest : undefined;
  }

  check(
    manifest: Manifest,
    secrets: readonly SecretValue[] = [],
    supply?: CredentialBundle,
  ): Promise<readonly StepDifference[]> {
    return this.#deps.check.run(manifest, secrets, supply);
  }

  async fetchAhead(
    manifest: Manifest,
    secrets: readonly SecretValue[] = [],
    supply?: CredentialBundle,
  ): Promise<void> {
    const { ahead, check } = this.#deps;
    ahead.start(manifest.revision, await check.render(manifest, secrets, supply));
  }

  async repair(service: string): Promise<RepairOutcome> {
    const { driftRepair, secrets } = this.#deps;
    return redactTexts(await driftRepair.forOperator(service), secrets.redactor);
  }

  async findPrograms(): Promise<readonly FoundProgram[]> {
    const { findPrograms } = await import('./adopt/find-programs.js');
    return findPrograms(this.#deps.host);
  }

  serviceReport(service: string, report: string): Promise<readonly ReportValues[]> {
    return this.#deps.reports.make(service, report);
  }

  drill(request: DrillRequest__Output): Promise<SealedResult__Output> {
    return this.#deps.drills.run(request);
  }

  runAction(request: ActionRequest__Output): Promise<ActionResult> {
    return this.#deps.actions.run(request);
  }

  serviceFiles(service: string): Promise<readonly ServiceFileView[]> {
    const { host, rendering, secrets } = this.#deps;
    return serviceFiles(service, host.state.current.manifest, rendering, secrets.redactor);
  }

  get commands(): Converger['commands'] {
    return this.#deps.commands;
  }

  get calls(): Converger['calls'] {
    return this.#deps.calls;
  }

  get leftovers(): Converger['leftovers'] {
    return this.#deps.leftovers;
  }

  report(): NodeReport {
    return buildReport(this.#deps);
  }

  inForce(): ReturnType<Converger['inForce']> {
    return this.#deps.host.state.current;
  }

  async pinnedPackages(): Promise<readonly string[]> {
    const { host, rendering } = this.#deps;
    const { manifest } = host.state.current;
    if (manifest === null) return [];
    const steps = (await rendering.render(manifest)).services.flatMap((service) => service.steps);
    return steps.flatMap((step) => (step.type === 'package' && step.version !== undefined ? step.name : []));
  }

  install(name: string): Promise<void> {
    const { host, locks, stop } = this.#deps;
    return locks.forStep('package', () => installOwnPackage(name, host, stop.stopping));
  }

  async occupants(): Promise<readonly Occupant[] | undefined> {
    const { manifest, isLost } = this.#deps.host.state.current;
    if (manifest === null || isLost) return isLost ? undefined : [];
    const rendering = await this.#deps.renderings.get(manifest).catch(() => undefined);
    return rendering?.services.flatMap(({ occupant }) => occupant ?? []);
  }

  isChanging(service: string): boolean {
    return this.#deps.workers.of(service).isReserved;
  }

  observed(): readonly ObservedService[] {
    return observedServices(this.#deps.host.state.current);
  }

  draining(): readonly string[] {
    return this.#deps.drains.names;
  }

  cutOff(): readonly string[] {
    return this.#deps.primaries.cutOff;
  }

  phases(): ReturnType<Converger['phases']> {
    const { drains } = this.#deps;
    // After an operator's drain, an instance doesn't even get requests for assets.
    return new Map(
      drains.phases.all.filter(([name, phase]) => phase !== 'draining' || !drains.isAsked(name)),
    );
  }

  surges(): ReturnType<Converger['surges']> {
    const { drains, host } = this.#deps;
    // Pools know an instance by the port on which it listens now, which a change may be about to leave.
    return new Map(
      [...drains.surges].map(([name, { port, replaces, isMainPort }]) => [
        name,
        { port, replaces: (isMainPort && listeningPort(host.state.current, name)) || replaces },
      ]),
    );
  }

  openRequests(service: string): Promise<OpenState> {
    return this.#deps.operatorDrains.look(service);
  }

  awaitedBalancers(service: string): Promise<readonly string[]> {
    return this.#deps.operatorDrains.awaitedBalancers(service);
  }

  async drain(services: readonly string[]): Promise<void> {
    const { drains, operatorDrains, host, logger } = this.#deps;
    drains.ask(services);
    operatorDrains.reset();
    const error = await host.state.remember({ drained: [...services] });
    if (error !== undefined) logger.error({ err: error }, 'the drain requests could not be saved');
  }

  factsChanged(): void {
    this.#deps.drains.updateStandby();
    this.#deps.calls.factsChanged();
    this.#deps.tasks.factsChanged();
    this.#deps.updates.schedule.changed();
  }
}
