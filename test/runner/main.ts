// The command behind `npm test` and its relatives. scripts/test.mjs compiles it first.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  catalog,
  filesNamed,
  formatDurations,
  groups,
  type Kind,
  parseDurations,
  type TestFile,
} from './catalog.js';
import { findChange } from './change.js';
import { fixturesRoot } from './fixtures.js';
import { importGraph } from './imports.js';
import { machineShare, planJobs } from './jobs.js';
import { beginRun } from './other-runs.js';
import type { Outcome } from './outcome.js';
import { summaryLines } from './report.js';
import { root, sourceFiles } from './repository.js';
import { runFiles } from './run-files.js';
import { fitInto, rotate, selectFiles } from './select.js';
import { subjects } from './subjects.js';

const help = `npm test [-- WORD...]              Run lint, types and the fast tests. Needs only Node.
npm run test:all [-- WORD...]      Run all tests that need no root.
npm run test:lab [-- WORD...]      Run the tests on systemd hosts. Needs root and Debian.
npm run test:changed [-- WORD...]  Run the tests of all three that a change touches.

WORD            Run only files with this in their name; with a slash, in their path. Print what they measured.
                With test:lab, also the files outside of the lab whose name begins with WORD-.
                These words stand for a group of files: ${[...groups.keys()].join(', ')}.
--except WORD   Leave out such files.
--list          Print the files instead of running them.
--record        Write the times of the files that passed to test/durations.txt.
--minutes N     Start only the files that fit into this time. With test:changed, fill it with unaffected ones.
--since COMMIT  Set the start of the change (test:changed).`;

const suites: Readonly<Record<string, readonly Kind[]>> = {
  fast: ['shared', 'own'],
  all: ['shared', 'own', 'slow'],
  lab: ['lab'],
  changed: ['shared', 'own', 'slow', 'lab'],
};
const durations = join(root, 'test/durations.txt');
const parallelism = { lab: positive('SHOAL_LAB_JOBS', 2), others: positive('SHOAL_TEST_JOBS', 4) };

/** Files in the order of their importance, and those that should run. */
interface Choice {
  readonly tiers: readonly (readonly TestFile[])[];
  readonly selected: readonly TestFile[];
}

async function main(): Promise<void> {
  const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const;
  const { values: flags, positionals } = parseArgs({
    options: {
      help: flag,
      list: flag,
      record: flag,
      minutes: text,
      since: text,
      except: { ...text, multiple: true },
    },
    allowPositionals: true,
  });
  const [suite = '', ...words] = positionals;
  // A file that is asked for by name runs with `npm test`, too, however slow it is.
  const kinds = suites[suite === 'fast' && words.length > 0 ? 'all' : suite];
  if (flags.help || kinds === undefined) return console.log(help);
  const seconds = 60 * positive('--minutes', Number.POSITIVE_INFINITY, flags.minutes);

  const listed = parseDurations(readFileSync(durations, 'utf8'));
  const all = catalog(sourceFiles(), listed);
  // An acceptance can have parts that need no hosts.
  const isPart = ({ path }: TestFile) => suite === 'lab' && words.some((word) => path.includes(`/${word}-`));
  const grouped = filesNamed(
    all,
    words.filter((word) => groups.has(word)),
  );
  const isGrouped = (file: TestFile) => suite === 'lab' && grouped.includes(file);
  const ofSuite = all.filter((file) => kinds.includes(file.kind) || isPart(file) || isGrouped(file));
  const excepted = filesNamed(all, flags.except ?? []);
  const files = (words.length > 0 ? filesNamed(ofSuite, words) : ofSuite).filter(
    (one) => !excepted.includes(one),
  );
  const choice = suite === 'changed' ? chooseByChange(all, flags.since) : { tiers: [files], selected: files };
  const selected = choice.selected.filter((file) => files.includes(file));
  const candidates = choice.tiers.map((tier) =>
    tier.filter((file) => (flags.minutes === undefined ? selected : files).includes(file)),
  );
  const tiers = fitInto(candidates, seconds, (file) => file.seconds * machineShare(file, parallelism));
  if (flags.list)
    return console.log(
      tiers
        .flat()
        .map(({ path }) => path)
        .join('\n'),
    );

  const begun = performance.now();
  const elapsed = (): number => (performance.now() - begun) / 1000;
  const hasLab = tiers.flat().some(({ kind }) => kind === 'lab') && prepareLab(tiers.flat());
  const jobs = tiers.flatMap((tier) =>
    planJobs(
      tier.filter(({ kind }) => hasLab || kind !== 'lab'),
      parallelism,
    ),
  );
  await beginRun();
  process.env['TAP_CWD'] = fixturesRoot(root);
  const outcomes = await runFiles(jobs, { seconds: seconds - elapsed(), figures: words.length > 0 });
  if (hasLab) (await import('../lab/machine/run-record.js')).sweepDeadRuns();
  if (flags.record) {
    // The others have only a guess.
    const isKnown = (file: TestFile): boolean => listed.includes(file) || !all.includes(file);
    writeFileSync(durations, formatDurations(all.map((file) => withTime(file, outcomes)).filter(isKnown)));
  }

  const left = selected.filter((file) => !outcomes.some(({ path }) => path === file.path));
  if (left.length > 0) console.log(`Selected, but not run (${left.length}):`);
  for (const { path } of left) console.log(`  ${path}`);
  console.log(summaryLines(outcomes, elapsed()).join('\n'));
  if (outcomes.some(({ failures }) => failures.length > 0)) process.exitCode = 1;
}

function chooseByChange(files: readonly TestFile[], since: string | undefined): Choice {
  const { description, paths, turn } = findChange(root, since);
  const graph = importGraph(sourceFiles(), (path) => readFileSync(join(root, path), 'utf8'));
  const { nearest, further, unaffected, unknown } = selectFiles(paths, { files, graph, subjects });
  console.error(`The change: ${description}.`);
  if (unknown.length > 0)
    console.error(`Everything is selected, because no subject declares ${unknown.slice(0, 5).join(', ')}.`);
  console.error(
    `Test files: ${nearest.length} nearest, ${further.length} further, ${unaffected.length} unaffected.`,
  );
  return {
    tiers: [nearest, rotate(further, turn), rotate(unaffected, turn)],
    selected: [...nearest, ...further],
  };
}

/** False if this machine can't run the lab, which the script then says. */
function prepareLab(files: readonly TestFile[]): boolean {
  const argv = ['scripts/lab.mjs', ...files.filter(({ kind }) => kind === 'lab').map(({ path }) => path)];
  const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
  if (status !== 0 && status !== 77) throw new Error("The lab couldn't be prepared.");
  return status === 0;
}

/** A file that failed or skipped tests took an unusual time. */
function withTime(file: TestFile, outcomes: readonly Outcome[]): TestFile {
  const outcome = outcomes.find(({ path }) => path === file.path);
  const isUsual = outcome !== undefined && outcome.failures.length + outcome.skips.length === 0;
  return isUsual ? { ...file, seconds: outcome.seconds } : file;
}

function positive(name: string, fallback: number, text = process.env[name]): number {
  if (text !== undefined && !(Number(text) > 0))
    throw new Error(`${name}: expected a positive number, found "${text}"`);
  return Number(text ?? fallback);
}

await main().catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 2;
});
