import type { Redactor } from '@shoal/common';
import type { Clock } from '../host/clock.js';
import type { RunCommand } from '../host/command.js';
import type { SupervisorKind } from '../host/config.js';
import { ProcessSupervisor } from './process-supervisor.js';
import type { ProcessTiming } from './supervised-process.js';
import type { Supervisor, SupervisorListener } from './supervisor.js';
import { SystemdSupervisor } from './systemd-supervisor.js';

/** Creates the configured supervisor. `directory`: for files of child processes. */
export function createSupervisor(
  options: {
    readonly supervisor: SupervisorKind;
    /** Timing of child processes. */
    readonly processTiming?: Partial<ProcessTiming>;
    readonly redactor: () => Redactor;
  },
  run: RunCommand,
  clock: Clock,
  directory: string,
  listener: SupervisorListener,
): Supervisor {
  if (options.supervisor === 'systemd') return new SystemdSupervisor(run, listener);
  const { processTiming: timing = {}, redactor } = options;
  return new ProcessSupervisor({ directory, listener, clock, timing, redactor });
}
