import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Test } from 'tap';
import { root } from '../runner/repository.js';
import type { Outcome } from './follow.js';

/** Follows a page with `try.js`. Each command is an assertion, and those that can't run are listed with the reason. */
export async function testPage(t: Test, page: string, ...flags: string[]): Promise<void> {
  const args = [join(import.meta.dirname, 'try.js'), '--json', ...flags, page];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root });
  const outcomes: Outcome[] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  for (const { command, printed, skipped, failure } of outcomes) {
    if (skipped === undefined) t.equal(failure, undefined, command, { printed });
    else t.comment(`not run (${skipped}): ${command}`);
  }
  t.comment(
    `${page}: ran ${outcomes.filter(({ skipped }) => !skipped).length} of ${outcomes.length} commands`,
  );
}
