import type { NodeReport } from '@shoal/common';
import { systemClock as clock } from '../host/clock.js';
import { isRedHat } from '../host/host-facts.js';
import { ServiceChecks } from '../upkeep/maintenance/service-checks.js';
import { TaskRunner } from '../upkeep/maintenance/task-runner.js';
import { AptSystem } from '../upkeep/system-update/apt-system.js';
import { DnfSystem } from '../upkeep/system-update/dnf-system.js';
import { managesHost } from '../upkeep/system-update/systemd-host.js';
import { UpdateTask } from '../upkeep/system-update/update-task.js';
import { UpdateWatch } from '../upkeep/system-update/update-watch.js';
import type { ControllerLink } from './link/link.js';
import type { ClusterOptions } from './options.js';
import { taskHandlers } from './task-handlers.js';

/** Connects the task runner and the check for updates with the link. */
export class HostMaintenance {
  readonly tasks: TaskRunner;
  /** Undefined if this agent must not touch the host's packages. */
  readonly updates: UpdateWatch | undefined;

  constructor(options: ClusterOptions, link: Pick<ControllerLink, 'client' | 'reportChanged'>) {
    const { config, logger, converger, telemetry, secrets } = options;
    const { dataDir } = config;
    const changed = () => link.reportChanged();
    const handlers = taskHandlers(options, () => link.client);
    if (managesHost(isRedHat() ? 'dnf' : 'apt-get')) {
      const pinned = () => converger.pinnedPackages();
      const system = isRedHat() ? new DnfSystem(pinned) : new AptSystem(dataDir, pinned);
      this.updates = new UpdateWatch(system, clock, changed);
      const processes = () => converger.inForce().services.map(({ process }) => process);
      handlers['system-update'] = new UpdateTask(system, this.updates, processes);
    }
    const checks = new ServiceChecks({ converger, traffic: telemetry.traffic, clock });
    const redact = (text: string) => secrets.redactor.text(text);
    this.tasks = new TaskRunner({ dataDir, logger, handlers, checks, redact, changed });
    const isBusy = () => Boolean(this.tasks.report().id || converger.report().convergingHash);
    void this.updates?.run(config.updates.intervalMs, isBusy);
  }

  report(): Pick<NodeReport, 'tasks' | 'updates'> {
    return { tasks: this.tasks.report(), updates: this.updates?.report() ?? null };
  }

  stop(): void {
    this.tasks.stop();
    this.updates?.stop();
  }
}
