import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { beginRun, withFilesLocked } from './other-runs.js';

/** Above Linux's highest process ID. */
const ended = 5_000_000;
const logsOf = (pids: readonly number[]) =>
  Object.fromEntries(pids.map((pid, index) => [`20200101T0000${10 + index}-${pid}`, {}]));

t.test('a run leaves the files of a run in progress alone', async (t) => {
  const logs = logsOf([process.pid, ...Array(11).fill(ended)]);
  const checkout = t.testdir({ '.tap': { fixtures: { used: '' }, logs } });
  await beginRun(checkout);
  t.ok(existsSync(join(checkout, '.tap/fixtures/used')));
  t.equal(readdirSync(join(checkout, '.tap/logs')).length, 13);
});

t.test('the only run removes fixtures, and keeps the logs of the ten runs before it', async (t) => {
  const logs = logsOf(Array(12).fill(ended));
  const checkout = t.testdir({ '.tap': { fixtures: { left: '' }, logs } });
  await beginRun(checkout);
  t.notOk(existsSync(join(checkout, '.tap/fixtures')));
  t.strictSame(readdirSync(join(checkout, '.tap/logs')).sort().slice(0, -1), Object.keys(logs).slice(2));
});

t.test('a file waits for itself, but not for other files', async (t) => {
  const events: string[] = [];
  const [never, stop] = [new AbortController(), new AbortController()];
  const run = (name: string, paths: string[], { signal } = never) =>
    withFilesLocked(paths, signal, async () => void events.push(name));
  let waiting: Promise<void> | undefined;
  await withFilesLocked(['a', 'b'], never.signal, async () => {
    waiting = run('same', ['b']);
    const interrupted = run('interrupted', ['a'], stop);
    await run('other', ['c']);
    stop.abort();
    await interrupted;
    events.push('first');
  });
  await waiting;
  t.strictSame(events, ['other', 'first', 'same']);
});
