import { fstatSync, statSync } from 'node:fs';
import type { OperationInput, OperationOutput, TaskRunView } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { exchange } from './exchange.js';
import { toStandardOutput, withInput } from './local-files.js';

/** How long a program before a pipe gets to write its first byte, ms. */
const firstByteMs = 1000;

/** Runs a task with this process's input and output. It gets a terminal if both are one. */
export async function attachTask(
  client: Pick<ControllerClient, 'call'>,
  request: OperationInput<'task.run'>,
  { signal, onStart }: { readonly signal: AbortSignal; readonly onStart: (run: TaskRunView) => void },
): Promise<NonNullable<OperationOutput<'task.stream'>['result']>> {
  const { stdin, stdout, env } = process;
  const type = /^[\w.+-]{1,64}$/.exec(env['TERM'] ?? '')?.[0] ?? 'xterm';
  const terminal = stdin.isTTY && stdout.isTTY && { rows: stdout.rows, columns: stdout.columns, type };
  const { runs, stream = '' } = await client.call('task.run', {
    ...request,
    stream: true,
    ...(terminal && { terminal }),
  });
  const [run] = runs as [TaskRunView];
  if (run.result === 'missed') return { run, errors: '' };
  onStart(run);
  const address = { service: run.service, id: run.id, stream };
  return withInput('-', async (input) => {
    // Ctrl-C then goes to the task.
    if (terminal) stdin.setRawMode(true);
    try {
      const ends = { input, write: toStandardOutput, signal };
      return await exchange((part) => client.call('task.stream', { ...address, ...part }), ends);
    } catch (thrown) {
      await client.call('task.stream', { ...address, cancel: true }).catch(() => {});
      throw thrown;
    } finally {
      if (terminal && !stdin.destroyed) stdin.setRawMode(false);
    }
  });
}

/**
 * Whether a pipe or a file is this command's input. `given`: it has data, and was set up for this command alone.
 * `inherited`: it may belong to a script, such as a loop over lines, so it isn't read.
 */
export async function pipedInput(): Promise<'none' | 'given' | 'inherited'> {
  const own = fstatSync(0);
  if (!own.isFIFO() && !(own.isFile() && own.size > 0)) return 'none';
  const parent = inputOfParent();
  if (!parent || (parent.ino === own.ino && parent.dev === own.dev)) return 'inherited';
  const found = await new Promise<'none' | 'given' | 'inherited'>((resolve) => {
    setTimeout(resolve, firstByteMs, 'inherited').unref();
    process.stdin.once('data', () => resolve('given')).once('end', () => resolve('none'));
  });
  process.stdin.destroy();
  return found;
}

function inputOfParent(): { readonly ino: number; readonly dev: number } | undefined {
  try {
    return statSync(`/proc/${process.ppid}/fd/0`);
  } catch {
    return undefined;
  }
}
