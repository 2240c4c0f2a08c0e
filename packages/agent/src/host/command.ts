import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { LongTimer, noRedactor, type Redactor } from '@shoal/common';
import { LineSplitter } from './line-splitter.js';
import { proxyEnvironment } from './node-proxy.js';

/** Options of a command. */
export interface CommandOptions {
  /** Then the command and everything it started get SIGTERM, and SIGKILL five seconds later. */
  readonly timeoutMs: number;
  /** Working directory; default `/`. */
  readonly directory?: string;
  /**
   * Added to the agent's own environment. Shoal's settings are removed from that, because they may contain a
   * token.
   */
  readonly environment?: Readonly<Record<string, string>>;
  /** Called with each line of output and error output. */
  readonly onLine?: (line: string) => void;
  /** Gets the standard output as it is. Lines are then only those of the error output. */
  readonly onOutput?: (chunk: Buffer) => void;
  /** Its standard input. Default: none. */
  readonly input?: Readable;
  /** Like `onOutput`, but the command waits while this is full, and only ends when all its output is here. */
  readonly output?: Writable;
  /** Called when the process has started; its id is also that of its process group. */
  readonly onSpawn?: (pid: number) => void;
  /** Terminates the command like the timeout does. */
  readonly signal?: AbortSignal;
  /** Knows the secrets, so that a long line isn't split within one. Default: there are none. */
  readonly redactor?: () => Redactor;
}

/** How a command ended. */
export interface CommandResult {
  /** Exit code; null if it was terminated by a signal or never ran. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The program isn't installed. */
  readonly missing: boolean;
  readonly timedOut: boolean;
  /** The last lines of output, oldest first. */
  readonly lines: readonly string[];
}

/** Runs a command without a shell. A failure is returned in the result; only defects of Shoal reject. */
export type RunCommand = (command: readonly string[], options: CommandOptions) => Promise<CommandResult>;

const keptLines = 200;
const killDelayMs = 5000;
/** How long to wait for output of processes that the command left running. */
const lingerMs = 300;

/** Runs a child process in its own process group, so that everything it starts can be terminated with it. */
export const runCommand: RunCommand = (command, options) =>
  new Promise((resolve) => {
    const lines: string[] = [];
    const onLine = (line: string) => {
      if (lines.push(line) > keptLines) lines.shift();
      options.onLine?.(line);
    };
    const [program = '', ...args] = command;
    const child = spawn(program, args, {
      cwd: options.directory ?? '/',
      env: commandEnvironment({ ...proxyEnvironment(command), ...options.environment }),
      stdio: [options.input ? 'pipe' : 'ignore', 'pipe', 'pipe'],
      detached: true,
    }) as ChildProcessByStdio<Writable | null, Readable, Readable>;
    // A command needn't read all its input.
    if (child.stdin) options.input?.pipe(child.stdin).on('error', () => {});
    if (options.output !== undefined) child.stdout.pipe(options.output, { end: false });
    if (options.onOutput !== undefined) child.stdout.on('data', options.onOutput);
    const streams = (options.onOutput ?? options.output) ? [child.stderr] : [child.stdout, child.stderr];
    const splitters = streams.map((stream) => {
      const splitter = new LineSplitter({ splitBetween: options.redactor ?? (() => noRedactor) });
      stream.on('data', (chunk: Buffer) => {
        for (const { text } of splitter.push(chunk)) onLine(text);
        if (child.exitCode !== null) return;
        // Node reads up to 2 MB at a time. As short lines, that would hold up the gossip and the link for seconds.
        stream.pause();
        setImmediate(() => stream.resume());
      });
      return splitter;
    });
    const ending = limit(child, options, () => finish({ code: null, signal: 'SIGKILL', missing: false }));
    const finish = (result: Pick<CommandResult, 'code' | 'signal' | 'missing'>) => {
      ending.cancel();
      for (const splitter of splitters) {
        const rest = splitter.flush();
        if (rest !== undefined) onLine(rest.text);
      }
      child.stdout.destroy();
      child.stderr.destroy();
      resolve({ ...result, timedOut: ending.timedOut(), lines });
    };
    child.on('error', (error: NodeJS.ErrnoException) => {
      if (child.pid !== undefined) return;
      onLine(error.code === 'ENOENT' ? `${program}: not found` : `${program}: ${error.message}`);
      finish({ code: null, signal: null, missing: error.code === 'ENOENT' });
    });
    child.on('exit', (code, signal) => {
      const end = () => finish({ code, signal, missing: false });
      const linger = options.output ? undefined : setTimeout(end, lingerMs);
      child.on('close', () => {
        clearTimeout(linger);
        end();
      });
    });
    if (child.pid !== undefined) options.onSpawn?.(child.pid);
  });

const real = new WeakSet<RunCommand>([runCommand]);

/** Whether this runs commands on this host, so that their information may also be read directly. */
export function isReal(run: RunCommand): boolean {
  return real.has(run);
}

/** Marks `wrapper`, which passes commands to `run`, as real if `run` is. */
export function wrapping(run: RunCommand, wrapper: RunCommand): RunCommand {
  if (real.has(run)) real.add(wrapper);
  return wrapper;
}

/** The agent's environment without Shoal's settings, and with the administrator's directories in PATH. */
export function commandEnvironment(added: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !name.startsWith('SHOAL_'));
  const path = process.env['PATH'] ?? '/usr/local/bin:/usr/bin:/bin';
  return { ...Object.fromEntries(kept), PATH: `${path}:/usr/local/sbin:/usr/sbin:/sbin`, ...added };
}

/** Why a command failed, in one sentence; undefined if it exited with 0. */
export function failureOf(program: string, result: CommandResult, timeoutMs: number): string | undefined {
  if (result.missing) return `${program} isn't installed`;
  if (result.timedOut) return `${program} took longer than ${timeoutMs / 1000} s and was terminated`;
  if (result.signal !== null) return `${program} was terminated by ${result.signal}`;
  if (result.code === null) return `${program} couldn't be started`;
  return result.code === 0 ? undefined : `${program} exited with ${result.code}`;
}

interface Ending {
  cancel(): void;
  timedOut(): boolean;
}

/** `abandon` is called for a process that outlasts SIGKILL, as one does while it waits for a disk that hangs. */
function limit(child: ChildProcess, options: CommandOptions, abandon: () => void): Ending {
  let timedOut = false;
  let killTimer: NodeJS.Timeout | undefined;
  const end = () => {
    if (killTimer !== undefined) return;
    killGroup(child.pid, 'SIGTERM');
    killTimer = setTimeout(() => {
      killGroup(child.pid, 'SIGKILL');
      killTimer = setTimeout(abandon, killDelayMs);
    }, killDelayMs);
  };
  const timer = new LongTimer(() => {
    timedOut = true;
    end();
  }, options.timeoutMs);
  if (options.signal?.aborted) end();
  options.signal?.addEventListener('abort', end);
  return {
    cancel: () => {
      timer.clear();
      if (killTimer !== undefined) {
        // The command has exited, but processes that it started and that ignore SIGTERM must not continue
        // during the next attempt.
        clearTimeout(killTimer);
        killGroup(child.pid, 'SIGKILL');
      }
      options.signal?.removeEventListener('abort', end);
    },
    timedOut: () => timedOut,
  };
}

/** Sends a signal to a process group, if it still exists. */
export function killGroup(group: number | undefined, signal: NodeJS.Signals): void {
  if (group === undefined) return;
  try {
    process.kill(-group, signal);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ESRCH') throw thrown;
  }
}
