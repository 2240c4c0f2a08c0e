import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installed } from '@shoal/common/testing/needs';

const root = join(import.meta.dirname, '../../..');
const settings = join(root, 'scripts/lint');

/** The files that only pyflakes checks: their SHA-256 by their path. The list never grows. */
export const oldPython: ReadonlyMap<string, string> = new Map(
  readFileSync(join(settings, 'old-python.sha256'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => [line.slice(66), line.slice(0, 64)]),
);

/** The Python files of a Git work tree that aren't ignored, old, copies of old ones, or links. */
export function newPython(cwd: string): string[] {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.py'];
  const digests = new Set(oldPython.values());
  const digestOf = (file: string) =>
    createHash('sha256')
      .update(readFileSync(join(cwd, file)))
      .digest('hex');
  return execFileSync('git', list, { cwd, encoding: 'utf8' })
    .split('\0')
    .filter((file) => lstatSync(join(cwd, file), { throwIfNoEntry: false })?.isFile())
    .filter((file) => !oldPython.has(file) && !digests.has(digestOf(file)))
    .sort();
}

/** What ruff finds in the new files of a work tree, and mypy in those outside of `test/`. Empty if all pass. */
export function pythonFaults(cwd: string): string {
  const { ruff, mypy } = installed<{ ruff: string; mypy: string }>('python-tools');
  const check = (program: string, args: string[], files: string[]): string => {
    if (files.length === 0) return '';
    const { status, stdout, stderr, error } = spawnSync(program, [...args, ...files], {
      cwd,
      encoding: 'utf8',
    });
    return status === 0 ? '' : `${program} failed:\n${error ?? stdout + stderr}`;
  };
  const files = newPython(cwd);
  const sources = files.filter((file) => !file.startsWith('test/'));
  const ruffFlags = ['--no-cache', '--config', join(settings, 'ruff.toml'), '--output-format=concise'];
  const mypyFlags = ['--cache-dir=/dev/null', '--config-file', join(settings, 'mypy.ini')];
  return [
    check(ruff, ['check', ...ruffFlags], files),
    check(ruff, ['format', '--check', ...ruffFlags], files),
    // One run for each folder, because the programs of blueprints have modules with the same names.
    ...[...new Set(sources.map(dirname))].map((folder) =>
      check(
        mypy,
        mypyFlags,
        sources.filter((file) => dirname(file) === folder),
      ),
    ),
  ].join('');
}
