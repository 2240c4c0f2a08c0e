import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { findChange } from './change.js';

t.test('the start of a change is found in a clone', { skip: needs('git') }, async (t) => {
  const cwd = t.testdir();
  let date = '';
  const git = (...args: string[]): string => {
    const env = { PATH: process.env['PATH'], GIT_COMMITTER_DATE: date };
    const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
    return execFileSync('git', [...identity, ...args], { cwd, env, encoding: 'utf8' }).trim();
  };
  const commit = (at: string, file: string): string => {
    date = `2026-01-${at}:00:00Z`;
    writeFileSync(join(cwd, file), at);
    git('add', '.');
    git('commit', '-m', file);
    return git('rev-parse', 'HEAD');
  };
  git('init', '--quiet');
  const first = commit('01T08', 'first');
  t.match(findChange(cwd, undefined), { paths: ['.'], turn: 1 }, 'without an earlier commit, all is unknown');
  commit('01T20', 'old');
  const morning = commit('02T01', 'b ä');
  git('mv', 'first', 'moved');
  commit('02T09', 'a');
  git('update-ref', 'refs/remotes/origin/main', commit('02T10', 'z'));
  t.strictSame(
    findChange(cwd, undefined).paths,
    ['z', 'a', 'first', 'moved', 'b ä'],
    'on main: 12 hours, newest first',
  );
  t.ok(findChange(cwd, first).paths.includes('old'), 'as given');
  git('update-ref', 'refs/remotes/origin/main', morning);
  t.strictSame(findChange(cwd, undefined).paths, ['z', 'a', 'first', 'moved'], 'on a branch');
  for (const file of ['new', 'old']) writeFileSync(join(cwd, file), 'edited');
  t.strictSame(findChange(cwd, 'HEAD').paths, ['new', 'old'], 'uncommitted files count');
  t.throws(() => findChange(cwd, 'nonsense'), { message: '--since: this clone has no commit "nonsense"' });
});
