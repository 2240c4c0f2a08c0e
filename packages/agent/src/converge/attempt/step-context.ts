import type { CommandOptions, RunCommand } from '../../host/command.js';
import { identifyProcess } from '../../host/proc-stat.js';
import { mustRun, type StepContext, type UndoContext } from '../context/step-handler.js';
import { imagesOf } from '../images/fetch-image.js';
import type { RenderedService } from '../model/rendered.js';
import { setApplied } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { pendingCommand } from './pending-command.js';

/** The parts of an attempt that steps need. */
export type StepDeps = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'progress'>;

/** Creates what one step of an attempt works with. */
export function stepContext(service: RenderedService, step: string, attempt: StepDeps): StepContext {
  const { state, supervisor, probe, paths } = attempt.host;
  return {
    ...undoContext(service.name, step, attempt),
    service,
    supervisor,
    probe,
    packages: attempt.host.packages,
    ahead: paths.ahead,
    images: imagesOf(service.name, paths.images, attempt.host),
    guard: paths.guard(service.process.service),
    directory: attempt.journal.directory,
    applied: state.current.applied[service.name],
    asked: pendingCommand(service.name, state.current, attempt.journal.begin),
    saveApplied: async (applied) => {
      const { id, asked } = attempt.journal.begin;
      // A rollback must know what the process has, even if the disk is full.
      const error = await state.remember(
        setApplied(service.name, {
          ...applied,
          ...(service.port && { port: service.port }),
          ...(asked && { askedIn: id }),
        }),
      );
      if (error !== undefined) throw error;
    },
  };
}

/** Creates what one undo works with. */
export function undoContext(service: string, step: string, attempt: StepDeps): UndoContext {
  const { host, signals, progress } = attempt;
  const output = (line: string) => progress.event(service, step, 'output', line);
  return {
    ask: host.run,
    output,
    run: observedRun(output, attempt),
    clock: host.clock,
    signal: signals.ending,
    superseded: signals.superseded,
  };
}

/** Runs the `validate` command of a service, if it has one, as part of `step`. Throws StepError. */
export async function validateService(
  service: RenderedService,
  step: string,
  attempt: StepDeps,
): Promise<void> {
  const { validate } = service.steps.find((one) => one.type === 'service') ?? {};
  if (validate) await mustRun(undoContext(service.name, step, attempt).run, validate, { timeoutMs: 60_000 });
}

/** Reports output as it arrives, and journals the process so that the next agent waits for it. */
function observedRun(output: (line: string) => void, { journal, host, signals }: StepDeps): RunCommand {
  return async (command, options) => {
    let noted: Promise<unknown> | undefined;
    const observed: CommandOptions = {
      ...options,
      signal: anyOf(signals.ending, options.signal),
      onLine: output,
      onSpawn: (pid) => {
        const identity = identifyProcess(pid);
        const deadline = host.clock.now() + options.timeoutMs;
        if (identity !== undefined) {
          noted = journal.append({ kind: 'command', ...identity, deadline }).catch((error: unknown) => error);
        }
      },
    };
    const result = await host.run(command, observed);
    // Report a failed journal entry only now: the command was already running.
    const error = await noted;
    if (error !== undefined) throw error;
    return result;
  };
}

function anyOf(ending: AbortSignal, own: AbortSignal | undefined): AbortSignal {
  return own === undefined ? ending : AbortSignal.any([ending, own]);
}
