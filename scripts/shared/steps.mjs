// The steps of a build, with their progress on standard error.
import { spawn } from 'node:child_process';
import process from 'node:process';

const { stderr } = process;
/** The steps in progress, with their start in ms. */
const running = new Map();
const secondsSince = (start) => (performance.now() - start) / 1000;
const clearLine = stderr.isTTY ? '\r\x1b[K' : '';

/** Prints a line above the one that counts the seconds. */
export function note(text) {
  stderr.write(`${clearLine}${text}\n`);
}

function showRunning() {
  const steps = [...running].map(([what, start]) => `${what} ... ${secondsSince(start).toFixed(0)} s`);
  stderr.write(clearLine + steps.join(', ').slice(0, (stderr.columns || 80) - 1));
}

/**
 * Runs `action` and prints how long it took. Meanwhile, a terminal shows the seconds. If it fails, this prints
 * the error's message. Resolves with whether it worked.
 */
export async function step(what, action) {
  const start = performance.now();
  running.set(what, start);
  const timer = stderr.isTTY ? setInterval(showRunning, 250) : note(`${what} ...`);
  try {
    await action();
    note(`${what}: ${secondsSince(start).toFixed(1)} s`);
    return true;
  } catch ({ message }) {
    note(`${message}\n${what}: failed`);
    return false;
  } finally {
    clearInterval(timer);
    running.delete(what);
  }
}

/** Runs a program silently. If it fails, this rejects with its output. */
export function run(command, args, options) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text) => (output += text));
    child.once('error', reject);
    child.once('close', (code) => (code === 0 ? resolve() : reject(new Error(output))));
  });
}
