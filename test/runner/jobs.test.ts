import { setImmediate as turn } from 'node:timers/promises';
import t from 'tap';
import type { Kind } from './catalog.js';
import { planJobs, runJobs } from './jobs.js';

const file = (path: string, kind: Kind, seconds: number) => ({ path, kind, seconds });
const parallelism = { lab: 2, others: 4 };

t.test("a package's small files share a process, and long jobs start first", async (t) => {
  const files = [
    file('test/lab/alone/x', 'lab', 500),
    file('test/lab/y', 'lab', 100),
    file('packages/a/3', 'shared', 8),
    file('packages/a/1', 'shared', 8),
    file('packages/a/2', 'shared', 8),
    file('packages/a/4', 'own', 1),
    file('packages/b/1', 'shared', 2),
    file('packages/b/2', 'slow', 60),
  ];
  t.strictSame(
    planJobs(files, parallelism).map(({ files, share }) => `${share}: ${files.map(({ path }) => path)}`),
    [
      '0.25: packages/b/2',
      '0.25: packages/a/1,packages/a/2',
      '0.25: packages/a/3',
      '0.25: packages/b/1',
      '0.25: packages/a/4',
      '0.5: test/lab/y',
      '1: test/lab/alone/x',
    ],
  );
});

t.test('jobs fill the machine but never overfill it, and one that may not start is left out', async (t) => {
  const jobs = [1 / 3, 1 / 3, 1 / 3, 1, 0.25, 0.5].map((share, seconds) => ({ files: [], seconds, share }));
  const log: string[] = [];
  const run = async ({ seconds: number }: { seconds: number }): Promise<void> => {
    log.push(`+${number}`);
    await turn();
    log.push(`-${number}`);
  };
  await runJobs(jobs, run, ({ seconds: number }) => number !== 4);
  t.equal(log.join(' '), '+0 +1 +2 -0 -1 -2 +3 -3 +5 -5');
});
