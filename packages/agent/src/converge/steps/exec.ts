import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { holds, mustRun, type StepContext, type StepHandler } from '../context/step-handler.js';
import type { RenderedExec } from '../model/rendered.js';

export interface ExecUndo {
  readonly command: readonly string[] | null;
  readonly directory?: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/**
 * Runs a command unless its check succeeds. Only the program's name is reported, because arguments may
 * contain secrets.
 */
export const execHandler: StepHandler<RenderedExec, ExecUndo> = {
  async check(step, context) {
    if (step.check === undefined) return { holds: false, difference: `${step.command[0]} will run` };
    const result = await context.ask(step.check, optionsOf(step));
    if (result.timedOut) {
      throw new StepError(
        coded('check-timeout', { step: step.id, seconds: step.timeoutMs / 1000 }),
        result.lines,
      );
    }
    if (result.code === 0) return holds;
    // 1 is a check's ordinary "no", and would read like a failure.
    if (result.code === 1) return { holds: false, difference: `${step.command[0]} must run` };
    const found = result.missing
      ? `${step.check[0]} isn't installed`
      : `its check exited with ${result.code}`;
    return { holds: false, difference: `${step.command[0]} must run: ${found}` };
  },

  async prepareUndo(step) {
    return { command: step.undo ?? null, ...optionsOf(step) };
  },

  async apply(step: RenderedExec, context: StepContext) {
    await mustRun(context.run, step.command, optionsOf(step));
    return `${step.command[0]} exited with 0`;
  },

  async undo(undo, context) {
    if (undo.command === null) return 'nothing was undone: the step has no undo command';
    await mustRun(context.run, undo.command, undo);
    return `${undo.command[0]} exited with 0`;
  },
};

function optionsOf(step: RenderedExec): Omit<ExecUndo, 'command'> {
  const { environment, timeoutMs, directory } = step;
  return { environment, timeoutMs, ...(directory === undefined ? {} : { directory }) };
}
