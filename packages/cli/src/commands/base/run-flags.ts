import type { Socket } from 'node:net';
import { ShoalError } from '@shoal/common';
import type { Command } from 'commander';

/** Flags of the `run` commands. */
export interface RunFlags {
  readonly config?: string;
  readonly set?: Readonly<Record<string, string>>;
}

/** Collects `--set key=value`, which can set any configuration key. */
function setting(text: string, before: Record<string, string> = {}): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) {
    throw new ShoalError('argument-invalid', `--set ${text}: expected key=value, e.g. --set log.level=debug`);
  }
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}

/**
 * Stops this process gracefully when its standard input ends. `shoal demo` holds the other end, so no process
 * outlives the demo, however that ended.
 */
function endWithParent(): void {
  let stopping = false;
  const end = (): void => {
    // A second signal would interrupt a graceful stop.
    if (!stopping) process.kill(process.pid, 'SIGTERM');
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      stopping = true;
    });
  }
  process.stdin.on('end', end);
  process.stdin.on('error', end);
  process.stdin.resume();
  // For Node, a pipe is a socket. It must not keep the process alive after everything else has stopped.
  (process.stdin as Partial<Socket>).unref?.();
}

/**
 * Converts the flags and environment to options of the long-running processes. Under `shoal demo`, the
 * process also ends with its parent.
 */
export function runOptions(flags: RunFlags): {
  configFile?: string;
  flags: Record<string, unknown>;
  env: NodeJS.ProcessEnv;
} {
  if (process.env['SHOAL_END_WITH_PARENT'] === '1') endWithParent();
  return {
    ...(flags.config === undefined ? {} : { configFile: flags.config }),
    flags: { ...flags.set },
    env: process.env,
  };
}

/** Adds the flags of both `run` commands. `file`: the default configuration file. */
export function addRunFlags(command: Command, file: string): Command {
  return command
    .option('-c, --config <file>', `Use this configuration file (default: ${file} if it exists)`)
    .option('--set <key=value>', 'Set a configuration key, e.g. log.level=debug; can be repeated', setting);
}

/** Who runs a command that changes the controller's files, for the audit log. */
export function localUser(): string {
  return process.env['SUDO_USER'] ?? process.env['USER'] ?? `uid ${process.getuid?.()}`;
}
