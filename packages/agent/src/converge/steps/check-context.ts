import { wrapping } from '../../host/command.js';
import type { HostAccess } from '../context/host-access.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedService } from '../model/rendered.js';
import { isStopped } from '../model/state.js';

/**
 * For checks outside of attempts: nothing is reported or saved. Commands without a signal of their own are
 * terminated by `signal`.
 */
export function checkContext(service: RenderedService, host: HostAccess, signal: AbortSignal): StepContext {
  const { supervisor, probe, clock, state, paths } = host;
  const run = wrapping(host.run, (command, options) =>
    host.run(command, { ...options, signal: options.signal ?? signal }),
  );
  return {
    service,
    ask: run,
    run,
    supervisor,
    probe,
    clock,
    signal,
    guard: paths.guard(service.process.service),
    output: () => {},
    directory: paths.dryRun,
    applied: state.current.applied[service.name],
    asked: isStopped(service.name, state.current) ? 'stop' : undefined,
    saveApplied: async () => {},
  };
}
