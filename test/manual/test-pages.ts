import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '@shoal/common/testing/needs';
import type { Test } from 'tap';
import { manual } from '../integration/manual-pages.js';
import { guidesOnHosts } from '../runner/guides-on-hosts.js';
import { root } from '../runner/repository.js';
import type { Outcome } from './follow.js';

/** Tests the guides, the tutorial and the examples if their names match, without hosts. */
export function testPages(t: Test, names: RegExp): void {
  const options = { skip: needs('mount', 'network-namespace', 'iproute2', 'openssl'), timeout: 600_000 };
  for (const { path, blocks } of manual) {
    const [, name = ''] = /^(?:docs\/guides|docs\/start(?=\/tutorial)|examples)\/(.+)/.exec(path) ?? [];
    if (names.test(name) && blocks.some(({ language }) => language === 'console'))
      t.test(path, options, (t) => testPage(t, path));
  }
}

/** Unlike `testPages`, this also runs the commands that need running services, such as curl. */
export function testPagesOnHosts(t: Test, group: keyof typeof guidesOnHosts): void {
  for (const name of guidesOnHosts[group].split(' '))
    t.test(name, { timeout: 600_000 }, (t) => testPage(t, `docs/guides/${name}.md`, '--hosts'));
}

/** Follows a page with `try.js`. Each command is an assertion, and those that can't run are listed with the reason. */
async function testPage(t: Test, page: string, ...flags: string[]): Promise<void> {
  const args = [join(import.meta.dirname, 'try.js'), '--json', ...flags, page];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root, timeout: 550_000 });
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
