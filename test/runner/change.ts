import { spawnSync } from 'node:child_process';

/** What CI has to test. */
export interface Change {
  /** Where it starts and why there, for people. */
  readonly description: string;
  /** Changed paths, the most recent first. Uncommitted changes count. */
  readonly paths: readonly string[];
  /** The number of commits, as the turn of the rotation. */
  readonly turn: number;
}

/** Many commits arrive at once, and a clone doesn't know which of them were tested before. */
const recentHours = 12;

/**
 * Finds the change in a clone. It starts at `since`, else where the branch left `origin/main`, else before the
 * commits of the last 12 hours of work. Without such a commit, the change is the unknown path `.`.
 * @throws Error if `since` isn't a commit
 */
export function findChange(cwd: string, since: string | undefined): Change {
  const git = (...args: string[]): string => {
    const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 });
    return status === 0 ? stdout.trim() : '';
  };
  const turn = Number(git('rev-list', '--count', 'HEAD'));
  const [start, why] = findStart(git, since);
  if (start === '')
    return { description: 'everything, because its start is not in this clone', paths: ['.'], turn };
  const names = (...args: string[]): string[] => git(...args).split('\0');
  const flags = ['-z', '--name-only', '--no-renames'];
  const added = names('ls-files', '-z', '--others', '--exclude-standard');
  const different = new Set([...added, ...names('diff', ...flags, start)]);
  const newestFirst = [
    ...added,
    ...names('diff', ...flags, 'HEAD'),
    ...names('log', ...flags, '--format=', `${start}..`),
  ];
  const paths = [...new Set([...newestFirst, ...different])].filter(
    (path) => path !== '' && different.has(path),
  );
  const commits = git('rev-list', '--count', `${start}..`);
  return {
    description: `${paths.length} paths, ${commits} commits after ${start.slice(0, 8)} (${why})`,
    paths,
    turn,
  };
}

function findStart(
  git: (...args: string[]) => string,
  since: string | undefined,
): [commit: string, why: string] {
  if (since !== undefined) {
    const given = git('rev-parse', '--verify', '--end-of-options', `${since}^{commit}`);
    if (given === '') throw new Error(`--since: this clone has no commit "${since}"`);
    return [given, 'as given'];
  }
  const fork = git('merge-base', 'HEAD', 'origin/main');
  if (fork !== '' && fork !== git('rev-parse', 'HEAD')) return [fork, 'where it left origin/main'];
  const before = Number(git('log', '-1', '--format=%ct')) - recentHours * 3600;
  const older = git('rev-list', '-1', '--first-parent', `--min-age=${before}`, 'HEAD');
  return [older, `the last ${recentHours} hours of work`];
}
