import { spawn } from 'node:child_process';
import { ShoalError } from '@shoal/common';

/** How to run a program. It gets no variables of the controller except `PATH`. */
export interface Run {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Default: 30 s. */
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** How a program ended. */
export interface ProcessResult {
  readonly isOk: boolean;
  readonly stdout: Buffer;
  /** Its last part. */
  readonly stderr: string;
}

const largestOutput = 32 * 2 ** 20;

/** The error for a program that the controller's host lacks. */
export function missingProgram(name: string): ShoalError {
  const known: Record<string, string> = { git: 'git (2.34 or later)', gpg: 'gpg (Red Hat: gnupg2)' };
  return new ShoalError('git-missing', `${name} isn't installed on the controller's host, or is too old`, {
    hint: `Install the package ${known[name] ?? 'openssh-client (Red Hat: openssh-clients)'} there.`,
  });
}

/**
 * Runs a program until it ends. At a limit or the signal, it is killed with all that it has started.
 * @throws ShoalError `git-missing`, `git-timeout`, `git-repository-too-large`; the reason of the signal
 */
export async function runProgram(name: string, args: readonly string[], run: Run): Promise<ProcessResult> {
  const { cwd = '/', input = '', timeoutMs = 30_000, signal } = run;
  signal.throwIfAborted();
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin', LC_ALL: 'C', ...run.env };
  const child = spawn(name, args, { cwd, env, detached: true });
  const chunks: Buffer[] = [];
  let [bytes, stderr] = [0, ''];
  let failure: unknown;
  const kill = (why: unknown): void => {
    failure ??= why;
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // It has just ended.
    }
  };
  const abort = (): void => kill(signal.reason);
  const late = `${name} didn't finish within ${timeoutMs / 1000} s`;
  const timer = setTimeout(() => kill(new ShoalError('git-timeout', late)), timeoutMs);
  signal.addEventListener('abort', abort);
  child.on('error', (error: NodeJS.ErrnoException) => {
    failure = error.code === 'ENOENT' ? missingProgram(name) : error;
  });
  child.stdin.on('error', () => undefined).end(input);
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-8192);
  });
  child.stdout.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= largestOutput) chunks.push(chunk);
    else kill(new ShoalError('git-repository-too-large', 'The folder has too many files'));
  });
  const code = await new Promise((resolve) => child.once('close', resolve));
  clearTimeout(timer);
  signal.removeEventListener('abort', abort);
  if (failure !== undefined) throw failure;
  return { isOk: code === 0, stdout: Buffer.concat(chunks), stderr };
}
