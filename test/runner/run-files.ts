import { type Job, runJobs } from './jobs.js';
import { withFilesLocked } from './other-runs.js';
import type { Outcome } from './outcome.js';
import { failureLines, formatSeconds, totals } from './report.js';
import { runJob } from './run-job.js';

/** Options of a run. */
export interface RunOptions {
  /** A job isn't started unless it is expected to end within this time. */
  readonly seconds: number;
  /** Prints the comments of all files, not only of the lab's. */
  readonly figures: boolean;
}

/** Jobs that take this much longer than the run should are stopped and fail. */
const overtimeSeconds = 15 * 60;

/** Runs jobs, and prints progress and failures as they happen. Returns the outcomes of the files that ran. */
export async function runFiles(jobs: readonly Job[], { seconds, figures }: RunOptions): Promise<Outcome[]> {
  const begun = performance.now();
  const elapsed = (): number => (performance.now() - begun) / 1000;
  const count = jobs.flatMap(({ files }) => files).length;
  const outcomes: Outcome[] = [];
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort(`stopped by ${signal}`));

  let reported = { at: 0, files: 0 };
  const ticks = setInterval(() => {
    if (elapsed() > seconds + overtimeSeconds) stop.abort('the run is out of time');
    if (outcomes.length === reported.files && elapsed() - reported.at < 120) return;
    reported = { at: elapsed(), files: outcomes.length };
    console.log(`[${formatSeconds(elapsed())}] ${outcomes.length} of ${count} files: ${totals(outcomes)}`);
  }, 15_000);

  const run = async (job: Job): Promise<void> => {
    const isLab = job.files[0]?.kind === 'lab';
    const usual = isLab ? Number(process.env['SHOAL_LAB_TIMEOUT'] ?? 900) : 600;
    const limit = Math.max(usual, ...job.files.map(({ timeout = 0 }) => timeout));
    const result = await runJob(job, limit, stop.signal);
    outcomes.push(...result.outcomes);
    for (const outcome of isLab || figures ? result.outcomes : []) {
      console.log(`${outcome.path}, ${formatSeconds(outcome.seconds)}: ${totals([outcome])}`);
      for (const figure of outcome.figures) console.log(`  ${figure}`);
    }
    for (const line of failureLines(result)) console.log(line);
  };
  const runLocked = (job: Job): Promise<void> => {
    const paths = job.files.map(({ path }) => path);
    return withFilesLocked(paths, stop.signal, () => run(job));
  };
  await runJobs(jobs, runLocked, (job) => !stop.signal.aborted && elapsed() + job.seconds <= seconds);
  clearInterval(ticks);
  if (stop.signal.aborted) process.exitCode = 1;
  return outcomes;
}
