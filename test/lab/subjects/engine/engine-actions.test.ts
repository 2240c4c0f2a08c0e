import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import t, { type Test } from 'tap';
import { parse, stringify } from 'yaml';

// Runs tests of the converger, and compares what it does to each service with actions.yaml. Arguments select files.
// After an intended change, `--record` runs them twice and rewrites their part of the recording.

/** Actions by test and service. */
type Sequences = Record<string, Record<string, string>>;

/**
 * These tests stop the agent in the middle of an update, so what the next agent undoes depends on the moment. The file
 * follow/follow isn't recorded at all: it replaces certificates while the agent polls them, so the reloads vary.
 */
const notRecorded = /serves each version that it accepts$/;

const root = join(import.meta.dirname, '../../../../..');
const path = join(root, 'test/lab/subjects/engine/actions.yaml');
const recorded: Record<string, Sequences> = parse(readFileSync(path, 'utf8'));
const { values, positionals } = parseArgs({
  options: { record: { type: 'boolean' } },
  allowPositionals: true,
});

async function play(t: Test, file: string): Promise<Sequences> {
  const log = join(t.testdir({ actions: '' }), 'actions');
  const program = [process.execPath, join(root, `packages/agent/dist/converge/${file}.test.js`)];
  // Its ports are fixed, and another run may be using them.
  const child = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program], {
    env: { ...process.env, SHOAL_TEST_ACTIONS: log, TAP_TIMEOUT: '600' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  t.equal(code, 0, 'it passes', { failed: output.match(/not ok.*/g) });
  const sequences: Sequences = {};
  for (const line of readFileSync(log, 'utf8').split('\n').filter(Boolean)) {
    const [test, service, action] = JSON.parse(line) as [string, string, string];
    if (notRecorded.test(test)) continue;
    const before = sequences[test]?.[service];
    sequences[test] = { ...sequences[test], [service]: before ? `${before} ${action}` : action };
  }
  return sequences;
}

async function record(t: Test, file: string): Promise<void> {
  const [first, second] = [await play(t, file), await play(t, file)];
  if (!t.strictSame(second, first, 'both runs do the same')) return;
  recorded[file] = first;
  writeFileSync(path, stringify(recorded, { lineWidth: 0 }));
}

let compared = 0;

/** These tests run in real time, where a slow machine can merge two changes. So a file that differs gets up to three runs. */
async function compare(t: Test, file: string): Promise<void> {
  const runs = [await play(t, file)];
  for (const [test, services] of Object.entries(recorded[file] ?? {})) {
    for (const service of Object.keys({ ...services, ...runs[0]?.[test] })) {
      const wanted = services[service];
      compared += 1;
      const same = () => runs.find((run) => run[test]?.[service] === wanted);
      while (!same() && runs.length < 3) runs.push(await play(t, file));
      t.strictSame(
        (same() ?? runs[0])?.[test]?.[service]?.split(' '),
        wanted?.split(' '),
        `${test}: ${service}`,
      );
    }
  }
}

t.setTimeout(1_800_000);
t.jobs = 3;
const files = Object.keys(recorded).filter(
  (file) => positionals.length === 0 || positionals.some((word) => file.includes(word)),
);
await Promise.all(
  files.map((file) =>
    t.test(file, { timeout: 1_200_000 }, (t) => (values.record ? record : compare)(t, file)),
  ),
);
if (!values.record) t.comment(`${compared} sequences compared`);
