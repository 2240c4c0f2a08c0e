import type { TestFile } from './catalog.js';

/** One process, and the files that it runs one after the other. */
export interface Job {
  readonly files: readonly TestFile[];
  /** Expected duration. */
  readonly seconds: number;
  /** The part of the machine that it gets, up to 1. */
  readonly share: number;
}

/** How many processes run at a time. Most files wait for more than half of their time. */
export interface Parallelism {
  readonly lab: number;
  readonly others: number;
}

/**
 * Clusters of programs that give each other half a second, and loads at a constant rate. The replicated stores keep two
 * cores busy: side by side, each takes four times as long and runs out of time.
 */
const alone = [
  'test/interop/',
  '/alone/',
  'test/load/',
  'test/lab/subjects/directory/',
  'apps-miniflux',
  'console/console-recipes.',
  'firewall-links',
  'firewall-throughput',
  'outage-identity',
  'outage-year-',
  'peer-names-',
  'requests-table',
  'teams-ten.',
  'test/lab/subjects/soak/',
];
/** Loading a package costs about a second. Larger groups would save little, and leave a core idle at the end. */
const groupSeconds = 20;

/** The part of the machine that a file gets. */
export function machineShare({ path, kind }: TestFile, parallelism: Parallelism): number {
  if (alone.some((folder) => path.includes(folder))) return 1;
  return 1 / (kind === 'lab' ? parallelism.lab : parallelism.others);
}

/**
 * Turns files into jobs; small files of a package share one. Jobs with the same share stay together, the longest
 * first, so that little of the machine is idle. The same files always give the same jobs.
 */
export function planJobs(files: readonly TestFile[], parallelism: Parallelism): Job[] {
  const jobs: { files: TestFile[]; seconds: number; share: number }[] = [];
  const open = new Map<string, (typeof jobs)[number]>();
  for (const file of files.toSorted((one, other) => (one.path < other.path ? -1 : 1))) {
    const group = file.kind === 'shared' ? file.path.split('/', 2).join('/') : file.path;
    let job = open.get(group);
    if (job === undefined || job.seconds + file.seconds > groupSeconds) {
      job = { files: [], seconds: 0, share: machineShare(file, parallelism) };
      open.set(group, job);
      jobs.push(job);
    }
    job.files.push(file);
    job.seconds += file.seconds;
  }
  return jobs.sort((one, other) => one.share - other.share || other.seconds - one.seconds);
}

/**
 * Runs jobs in their order, as many at a time as the machine has room for.
 * @param mayStart asked when it is a job's turn
 */
export async function runJobs(
  jobs: readonly Job[],
  run: (job: Job) => Promise<void>,
  mayStart: (job: Job) => boolean,
): Promise<void> {
  const running = new Map<Job, Promise<unknown>>();
  const used = (): number => [...running.keys()].reduce((sum, { share }) => sum + share, 0);
  for (const job of jobs) {
    while (mayStart(job) && used() + job.share > 1.001) await Promise.race(running.values());
    if (mayStart(job))
      running.set(
        job,
        run(job).then(() => running.delete(job)),
      );
  }
  await Promise.all(running.values());
}
