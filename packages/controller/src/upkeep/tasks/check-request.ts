import { type OperationInput, ShoalError } from '@shoal/common';
import type { ServiceTask } from '../../fleet/tasks/rollout-tasks.js';

const mostArgumentBytes = 8192;

/** Checks that a task takes the arguments and the input of a request. @throws ShoalError `invalid_input` */
export function checkRequest(task: ServiceTask, request: OperationInput<'task.run'>): void {
  const { arguments: args = [], stream = false, terminal } = request;
  const refusal = (reason: 'task-arguments-invalid' | 'task-input-invalid') => (text: string, hint: string) =>
    new ShoalError(reason, `Task ${task.name} of ${task.service} ${text}`, { hint });
  const [badArguments, badInput] = [refusal('task-arguments-invalid'), refusal('task-input-invalid')];
  const bytes = Buffer.from(args.join(''));
  if (args.length > 0 && !task.arguments)
    throw badArguments('takes no arguments', 'To allow them, give the task "arguments: true" in the spec.');
  if (bytes.length > mostArgumentBytes)
    throw badArguments(
      `takes up to ${mostArgumentBytes} bytes of arguments, found ${bytes.length}`,
      'Put long texts into the parameter "files", or give the task "input: true" and pipe them in.',
    );
  if (bytes.includes(0)) throw badArguments("can't take an argument with a NUL character", 'Remove it.');
  if ((stream || terminal) && !task.input)
    throw badInput('takes no input', 'To allow it, give the task "input: true" in the spec.');
  if (task.input && !stream)
    throw badInput(
      'needs a terminal or a pipe',
      `Run, with the command of Shoal 0.4.0 or later: shoal task run ${task.service} ${task.name}`,
    );
}
