import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { ShoalError } from '@shoal/common';

/** How an ssh process ended, with the last part of its output. A signal counts as 255, like ssh's own errors. */
export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** One run of OpenSSH's client. */
export class SshProcess {
  readonly child: ChildProcessWithoutNullStreams;
  /** Rejects only if ssh couldn't be started. */
  readonly ended: Promise<ProcessResult>;
  readonly output: { stdout: string; stderr: string } = { stdout: '', stderr: '' };

  /** Without `terminal`, ssh can't prompt and doesn't receive Ctrl-C, so that the caller can still clean up. */
  constructor(args: readonly string[], terminal = false) {
    const child = spawn('ssh', args, { detached: !terminal });
    this.child = child;
    // A script doesn't have to read its input.
    child.stdin.on('error', () => {});
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream].setEncoding('utf8').on('data', (text: string) => {
        this.output[stream] = this.output[stream].slice(-65_536) + text;
      });
    }
    this.ended = new Promise((resolve, reject) => {
      child.on('error', (cause) => {
        const hint = "Install OpenSSH's client: the package openssh-client, or openssh-clients.";
        reject(new ShoalError('ssh-client-missing', `ssh can't be started: ${cause.message}`, { hint }));
      });
      // A proxy command can keep the pipes open after a failure.
      child.once(
        'exit',
        (code) => code !== 0 && setTimeout(() => setImmediate(() => void this.stop()), 1000).unref(),
      );
      child.once('close', (code) => resolve({ code: code ?? 255, ...this.output }));
    });
  }

  /** Ends the process and waits for that. */
  async stop(): Promise<void> {
    if (this.child.pid !== undefined) this.child.kill();
    for (const stream of this.child.stdio) stream?.destroy();
    await this.ended.catch(() => {});
  }
}

/** How long to wait for a host. */
export interface Limit {
  /** The host's name, for the error. */
  readonly name: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Waits for `work`. Rejects with the signal's reason, or with `ssh-timeout`. */
export function within<T>(work: Promise<T>, { name, timeoutMs, signal }: Limit): Promise<T> {
  let release = (): void => {};
  return new Promise<T>((resolve, reject) => {
    const abort = (): void => reject(signal?.reason);
    const timer = setTimeout(() => {
      const hint = "Check the host's load, and that its login scripts don't wait for input. Then retry.";
      reject(new ShoalError('ssh-timeout', `${name} didn't answer within ${timeoutMs / 1000} s`, { hint }));
    }, timeoutMs);
    release = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    };
    signal?.addEventListener('abort', abort);
    if (signal?.aborted) abort();
    work.then(resolve, reject);
  }).finally(() => release());
}

/** Runs ssh without input until it ends. */
export async function runSsh(args: readonly string[], limit: Limit): Promise<ProcessResult> {
  const ssh = new SshProcess(args);
  ssh.child.stdin.end();
  return await within(ssh.ended, limit).finally(() => ssh.stop());
}
