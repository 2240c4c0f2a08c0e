import { join } from 'node:path';
import { didYouMean, lockHolder, ShoalError } from '@shoal/common';
import type { CommandContext } from '../../terminal/context.js';
import { layoutOf } from './configuration.js';
import { until } from './until.js';
import { userCommand } from './user-command.js';

/** Ends the process that has this data directory, and returns its id; undefined if there is none. */
export async function endLockHolder(
  name: string,
  directory: string,
  signal: NodeJS.Signals,
): Promise<number | undefined> {
  const pid = await lockHolder(directory);
  if (pid === undefined) return undefined;
  process.kill(pid, signal);
  await until(async () => (await lockHolder(directory)) !== pid, `${name} (process ${pid}) to exit`, {
    ref: true,
  });
  return pid;
}

/**
 * Stops one process of a demo gracefully, so that the user can watch how the others react, and prints how to
 * start it again.
 *
 * @param directory - the demo's directory
 * @throws ShoalError `invalid_input` for an unknown name, `failed_precondition` if the process isn't running
 */
export async function stopDemoProcess(
  context: CommandContext,
  name: string,
  directory: string,
): Promise<void> {
  const layout = layoutOf(directory);
  const parts = [
    {
      name: 'controller',
      directory: join(layout.directory, 'controller'),
      start: `controller run --config ${layout.controllerConfig}`,
    },
    ...layout.nodes.map((node) => ({ ...node, start: `agent run --config ${node.configFile}` })),
  ];
  const names = parts.map((part) => part.name);
  const part = parts.find((one) => one.name === name);
  if (part === undefined) {
    throw new ShoalError(
      'argument-invalid',
      `Unknown process "${name}"${didYouMean(name, names) || `. Choose one of: ${names.join(', ')}`}`,
    );
  }
  const pid = await endLockHolder(name, part.directory, 'SIGTERM');
  if (pid === undefined) {
    throw new ShoalError(
      'demo-not-running',
      `${name} isn't running. The demo's directory is ${layout.directory}`,
    );
  }
  const start = `${userCommand()} ${part.start}`;
  context.show({ name, pid, start }, () => `stopped ${name} (process ${pid})\n`);
  if (!context.json) context.note(`To start it again: ${start}`);
}
