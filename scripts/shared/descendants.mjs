// Ends what a test run has started. Services leave their process group and their parent, and get a new environment,
// but they keep their resource limits. So a run marks itself with a random limit on file locks, which Linux ignores.
// As a program, `descendants.mjs MARK` cleans up after a run that was killed.
import { spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';

/** From now on, no descendant outlives this process, however it ends. Does nothing without util-linux's `prlimit`. */
export function endDescendantsOnExit() {
  const mark = String(randomInt(2 ** 32, 2 ** 47));
  if (spawnSync('prlimit', [`--pid=${process.pid}`, `--locks=${mark}:`]).status !== 0) return;
  process.once('exit', () => endMarked(mark));
  // Its input ends when this process dies.
  const watchdog = ['-c', 'read _; exec "$@"', 'sh', process.execPath, import.meta.filename, mark];
  spawn('sh', watchdog, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] }).unref();
}

/** Sends SIGTERM, and SIGKILL to whatever is left after three seconds. */
function endMarked(mark) {
  for (let tenths = 0; tenths < 50; tenths++) {
    const pids = readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0 && pid !== process.pid && isMarked(pid, mark));
    if (pids.length === 0) return;
    if (tenths === 0 || tenths >= 30) for (const pid of pids) kill(pid, tenths === 0 ? 'SIGTERM' : 'SIGKILL');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  }
}

function isMarked(pid, mark) {
  try {
    const read = (file) => readFileSync(`/proc/${pid}/${file}`, 'utf8');
    return (
      /^Max file locks +(\d+)/m.exec(read('limits'))?.[1] === mark && !/^State:\s+Z/m.test(read('status'))
    );
  } catch {
    return false;
  }
}

function kill(pid, signal) {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended meanwhile.
  }
}

if (process.argv[1] === import.meta.filename && process.argv[2] !== undefined) {
  endMarked(process.argv[2]);
  // Lab hosts have limits of their own, and leave mounts and namespaces.
  const records = new URL('../../test/dist/lab/machine/run-record.js', import.meta.url);
  if (process.getuid() === 0 && existsSync(records)) (await import(records)).sweepDeadRuns();
}
