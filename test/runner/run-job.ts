import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { compiledPath } from './catalog.js';
import type { Job } from './jobs.js';
import { logFolder } from './other-runs.js';
import { type Outcome, readOutcomes } from './outcome.js';
import { root } from './repository.js';

/** What a job's process did. */
export interface JobResult {
  readonly outcomes: readonly Outcome[];
  readonly stderr: string;
  /** The file with all of its TAP, relative to the repository. */
  readonly log: string;
}

/** Tap gets this long to report a timeout and run teardowns. */
const graceMs = 30_000;
const preload = `--import=${new URL('./tap-line-breaks.js', import.meta.url)}`;

/**
 * Runs a job in a process. The output goes to files, so that a service that outlives its test can't keep a pipe open.
 * @param timeout seconds after which the process is stopped
 * @param signal stops it earlier
 */
export async function runJob(job: Job, timeout: number, signal: AbortSignal): Promise<JobResult> {
  const paths = job.files.map(({ path }) => path);
  const log = `${logFolder}/${paths[0]?.replaceAll('/', '-')}.tap`;
  const [out, err] = [join(root, log), join(root, `${log}.stderr`)];
  mkdirSync(dirname(out), { recursive: true });
  const descriptors = [openSync(out, 'w'), openSync(err, 'w')];
  const argv =
    paths.length === 1 ? paths.map(compiledPath) : [join(import.meta.dirname, 'shared-process.js'), ...paths];
  // Without the saved fixtures, a test's directory is removed before its teardown has stopped what writes there.
  // Tests check the single steps of rollouts, which `shoal` prints only when it is verbose.
  const env = { ...process.env, TAP_TIMEOUT: String(timeout), TAP_SAVE_FIXTURE: '1', SHOAL_VERBOSE: '1' };
  const begun = performance.now();
  const child = spawn(process.execPath, [preload, ...argv], {
    cwd: root,
    env,
    stdio: ['ignore', ...descriptors],
  });
  descriptors.forEach(closeSync);

  let stopped: string | undefined;
  const stop = (why: string, how: NodeJS.Signals): void => {
    stopped ??= why;
    child.kill(how);
    setTimeout(() => child.kill('SIGKILL'), graceMs).unref();
  };
  // On SIGALRM, tap reports what keeps the process alive.
  const timer = setTimeout(
    () => stop(`still running after ${timeout} s`, 'SIGALRM'),
    timeout * 1000 + graceMs,
  );
  const abort = (): void => stop(String(signal.reason), 'SIGTERM');
  signal.addEventListener('abort', abort);
  const [code, killedBy] = await once(child, 'exit');
  clearTimeout(timer);
  signal.removeEventListener('abort', abort);

  const problem = stopped ?? (code === 0 ? undefined : (killedBy ?? `exit code ${code}`));
  const ended = { stdout: readFileSync(out, 'utf8'), seconds: (performance.now() - begun) / 1000, problem };
  return { outcomes: readOutcomes(paths, ended), stderr: readFileSync(err, 'utf8'), log };
}
