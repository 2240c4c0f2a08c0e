import { lookup } from 'node:dns/promises';
import { join } from 'node:path';
import type { Redactor } from '@shoal/common';
import { systemClock } from '../host/clock.js';
import { runCommand, wrapping } from '../host/command.js';
import { noTraffic } from '../observe/traffic/window.js';
import { createSupervisor } from '../supervise/create-supervisor.js';
import type { Supervisor } from '../supervise/supervisor.js';
import { SecretStore } from '../trust/secrets/secret-store.js';
import { FetchAhead } from './ahead/fetch-ahead.js';
import { Attempts } from './attempt/attempts.js';
import { ObservedChanges } from './attempt/observed-changes.js';
import { NodeSupply } from './certificates/node-supply.js';
import { ServiceActions } from './commands/service-actions.js';
import { ServiceCommands } from './commands/service-commands.js';
import { ServiceLeftovers } from './commands/service-leftovers.js';
import { probeCommand } from './container/container-health.js';
import { AgentStop } from './context/agent-stop.js';
import { type Probe, probeHealth } from './context/health.js';
import type { HostAccess } from './context/host-access.js';
import { convergePaths } from './context/paths.js';
import { Progress } from './context/progress.js';
import { UnitChecks } from './context/unit-checks.js';
import type { Converger } from './converger.js';
import { Drains } from './drain/drains.js';
import { OperatorDrains } from './drain/operator-drains.js';
import { isStandby } from './drain/standby.js';
import { DriftRecord } from './drift/drift-record.js';
import { DriftRepair } from './drift/drift-repair.js';
import { DriftWatch } from './drift/drift-watch.js';
import { ManifestCheck } from './dry-run/manifest-check.js';
import { FollowWatch } from './follow/follow-watch.js';
import { HostAddresses, type Lookup } from './follow/host-addresses.js';
import { HostConverger } from './host-converger.js';
import { ImageCleanup } from './images/image-cleanup.js';
import { PodmanActivity } from './images/podman-activity.js';
import { cleanUp, reportRetry } from './loop/after-attempt.js';
import { ConvergeLoop } from './loop/converge-loop.js';
import { renameInForce } from './loop/rename-in-force.js';
import { ServiceUpdates } from './loop/service-updates.js';
import { originalNamesIn } from './model/renames.js';
import type { ServiceInForce } from './model/state.js';
import { isStopped } from './model/state.js';
import { StateFile } from './model/state-file.js';
import type { ConvergerOptions } from './options.js';
import { CallProxies } from './proxy/call-proxies.js';
import { proxyDirectory } from './proxy/local-proxy.js';
import { HostRendering } from './render/host-rendering.js';
import { RenderedInForce } from './render/rendered-in-force.js';
import { RenderingCache } from './render/rendering-cache.js';
import { ServiceReports } from './reports/service-reports.js';
import { ApplicationDrills } from './sealed/application-drill.js';
import { NodeTasks } from './tasks/node-tasks.js';
import { PrimaryWatch } from './watcher/primary-watch.js';
import { reviveService } from './watcher/revive-service.js';
import { ServiceWatcher } from './watcher/service-watcher.js';
import { withReloadLock } from './workers/host-locks.js';
import { Workers } from './workers/workers.js';

const addressesOf: Lookup = async (host) => {
  const found = await lookup(host, { all: true }).catch(() => undefined);
  return found?.map(({ address }) => address);
};

/**
 * Creates the converger of this host. Nothing happens before `start`. An offered manifest passes the parts
 * from bottom to top: the loop starts an attempt, which renders the manifest and applies it to the host.
 */
export function createConverger(options: ConvergerOptions): Converger {
  const { dataDir, facts, sign, listener, logger, traffic = noTraffic } = options;
  const secrets = options.secrets ?? new SecretStore(dataDir);
  const stop = new AgentStop();
  const { host, watcher } = watchedHost(options, secrets, (name): boolean => !workers.of(name).isReserved);
  const changed = (): void => {
    updates.supplyChanged();
    listener.reportChanged();
  };
  const reportChanged = (): void => listener.reportChanged();
  const supply = new NodeSupply({ dataDir, host, secrets, sign, logger, changed, reportChanged });
  const base = { host, secrets, supply, facts, stop, listener, logger };
  const calls: CallProxies = new CallProxies({
    ...base,
    file: join(dataDir, 'calls.json'),
    directoryOf: proxyDirectory,
    originalNameOf: (name) =>
      originalNamesIn([host.state.current.manifest, ...loop.manifests]).get(name) ?? name,
    clusterCa: () => supply.ca,
    stopping: stop.stopping,
    changed: reportChanged,
  });

  const addresses = new HostAddresses(options.lookup ?? addressesOf, () => host.clock.elapsed());
  const rendering = new HostRendering({ ...base, addresses });
  const inForce = new RenderedInForce(host, rendering, logger);
  const drift = new DriftRecord({ ...base, intervalMs: options.driftIntervalMs ?? 10_000 });
  const drains: Drains = new Drains(reportChanged, () => [
    ...(host.state.current.kept?.refused.filter((name) => isStandby(name, facts())) ?? []),
    ...primaries.drained,
  ]);
  const primaries: PrimaryWatch = new PrimaryWatch({
    ...base,
    isChanging: (name) => workers.of(name).isReserved,
    changed: () => {
      drains.updateStandby();
      reportChanged();
    },
    stopping: stop.stopping,
  });
  const progress = new Progress({ ...base, clock: host.clock });
  const tasks = new NodeTasks({ ...base, controller: options.tasks, stopping: stop.stopping });
  const ahead = new FetchAhead({
    ...base,
    enqueue: (job) => loop.enqueue(job),
    offered: () => loop.lastOffer?.manifest.revision ?? 0,
  });
  const renderings = new RenderingCache(rendering);
  const workers: Workers = new Workers({
    clock: host.clock,
    stopping: stop.stopping,
    update: (worker, superseded) => updates.update(worker, superseded),
    becameIdle: () => loop.tidy(),
  });
  const parts = {
    ...base,
    ...{ rendering, renderings, inForce, workers },
    ...{ drift, drains, calls, tasks, watcher, traffic, progress, ahead },
  };
  const observed = new ObservedChanges(host.state, listener);
  const attempts: Attempts = new Attempts({
    ...parts,
    observed,
    offered: () => loop.lastOffer,
    checkDrain: options.checkDrain,
  });
  const updates: ServiceUpdates = new ServiceUpdates({
    ...parts,
    attempts,
    factsDelayMs: options.factsDelayMs ?? 500,
    retry: options.retry,
    looked: () => workers.isIdle && loop.tidy(),
  });
  const images = new ImageCleanup({ ...base, stopping: stop.stopping, enqueue: (job) => loop.enqueue(job) });

  const loop: ConvergeLoop = new ConvergeLoop({
    ...base,
    attempts,
    workers,
    updates,
    supply: supply.services,
    progress,
    rename: (renames) => renameInForce(renames, { ...parts, observed }),
    cleanUp: (hasApplied) => cleanUp({ ...parts, images, loop }, hasApplied),
    reportRetry: (part, retry) => reportRetry({ ...parts, images, loop }, part, retry),
    retry: options.retry,
  });
  const driftRepair = new DriftRepair({ ...parts, attempts });
  const driftWatch = new DriftWatch({ ...parts, repair: driftRepair });
  const follow = new FollowWatch({
    ...base,
    addresses,
    changed: () => updates.schedule.changed(),
    intervalMs: options.followIntervalMs ?? 10_000,
  });

  const forCommands = {
    services: () => host.state.current.services,
    redactor: () => secrets.redactor,
    stopping: stop.stopping,
  };

  return new HostConverger({
    ...parts,
    loop,
    locks: attempts.locks,
    updates,
    driftRepair,
    driftWatch,
    follow,
    primaries,
    check: new ManifestCheck(parts),
    reports: new ServiceReports({ ...forCommands, run: host.run }),
    actions: new ServiceActions({ ...forCommands, host, tasks }),
    drills: new ApplicationDrills({ ...forCommands, host, facts }),
    commands: new ServiceCommands({ ...parts, attempts }),
    leftovers: new ServiceLeftovers({ host, loop, rendering }),
    operatorDrains: new OperatorDrains({ host, facts, checkDrain: options.checkDrain }),
    stopGraceMs: options.stopGraceMs ?? 10_000,
  });
}

/** The host, and the watcher of its services. The supervisor and the watcher notify each other. */
function watchedHost(
  options: ConvergerOptions,
  secrets: SecretStore,
  isFree: (service: string) => boolean,
): { readonly host: HostAccess; readonly watcher: ServiceWatcher } {
  const { listener, clock = systemClock, run: given = runCommand, probe: probeUrl = probeHealth } = options;
  const paths = convergePaths(options.dataDir, options.supervisor);
  const redactor = (): Redactor => secrets.redactor;
  const podman = new PodmanActivity(
    withReloadLock(wrapping(given, (command, more) => given(command, { ...more, redactor }))),
  );
  const { run } = podman;
  const units = new UnitChecks(run);
  const probe: Probe = async (health) => {
    const { url, command, unit, timeoutMs } = health;
    if (command !== undefined) return probeCommand(podman, command, timeoutMs);
    if (unit === undefined) return probeUrl(health);
    const asked = url === '' ? undefined : await probeUrl(health);
    return asked?.healthy === false ? asked : { ...asked, ...(await units.probe(unit, timeoutMs)) };
  };
  const nameOf = (original: string): string =>
    state.current.services.find(({ process }) => process.service === original)?.name ?? original;
  const supervisor: Supervisor = createSupervisor({ ...options, redactor }, run, clock, paths.run, {
    processChanged: (service) => watcher.processChanged(nameOf(service)),
    processOutput: (service, line) => listener.processOutput(nameOf(service), secrets.redactor.text(line)),
  });
  const stopped = (service: string): boolean => isStopped(service, state.current);
  const revive = async (service: ServiceInForce, isRunning: boolean): Promise<void> => {
    const isIdle = (): boolean => isFree(service.name);
    // Another unit may start its unit, and so does a reboot if the host itself has enabled it.
    if (stopped(service.name)) {
      const failed = (err: unknown) =>
        options.logger.warn({ err, service: service.name }, 'not stopped again');
      if (isRunning && isIdle()) await supervisor.stop(service.process).catch(failed);
    } else if (supervisor.kind === 'systemd')
      await reviveService(service, isRunning, { run, isIdle, logger: options.logger });
  };
  const isKeptOut = (service: string): boolean => state.current.keptOut?.includes(service) ?? false;
  const watcher = new ServiceWatcher({
    supervisor,
    probe,
    clock,
    listener,
    revive,
    isStopped: stopped,
    isKeptOut,
  });
  const state = new StateFile(paths.state, secrets);
  const { packages, cover } = options;
  return { host: { run, probe, clock, supervisor, state, paths, packages, cover }, watcher };
}
