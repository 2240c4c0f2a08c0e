import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'tap';
import { runCommand } from './command.js';

/** Whether a process is running. A zombie isn't. */
function runs(pid: number): boolean {
  try {
    return !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

test('what a timed-out command started is ended with it, even when it ignores SIGTERM', async (t) => {
  const note = join(t.testdir(), 'pid');
  const stubborn = `trap '' TERM; echo $$ >${note}; while :; do sleep 0.05; done`;
  const result = await runCommand(['sh', '-c', `sh -c "$0" >/dev/null 2>&1 & wait`, stubborn], {
    timeoutMs: 3000,
  });
  t.equal(result.timedOut, true);
  const pid = Number(readFileSync(note, 'utf8'));
  t.ok(pid > 0);
  const deadline = performance.now() + 10_000;
  while (runs(pid) && performance.now() < deadline) await new Promise((resolve) => setImmediate(resolve));
  t.equal(runs(pid), false);
});

test('a flood of output leaves turns for other work, and arrives whole', async (t) => {
  let [all, inTurn, most] = [0, 0, 0];
  const onLine = () => {
    if (inTurn === 0)
      setImmediate(() => {
        inTurn = 0;
      });
    all += 1;
    inTurn += 1;
    most = Math.max(most, inTurn);
  };
  await runCommand(['sh', '-c', 'yes 123456789 | head -n 400000'], { timeoutMs: 60_000, onLine });
  t.equal(all, 400_000);
  t.ok(most < 100_000, `${most} lines in one turn`);
});
