import { symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import t, { type Test } from 'tap';
import { failureLines, summaryLines } from './report.js';
import { root } from './repository.js';
import { runJob } from './run-job.js';

/** Runs these programs as the files of one job. */
function run(t: Test, programs: readonly string[], signal = new AbortController().signal) {
  const texts = programs.map((text, index) => [`${index}.mjs`, `import t, { test } from 'tap';\n${text}`]);
  const directory = t.testdir(Object.fromEntries(texts));
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  const folder = relative(root, directory);
  const files = texts.map(([name]) => ({ path: `${folder}/${name}`, kind: 'own' as const, seconds: 1 }));
  return runJob({ files, seconds: 1, share: 1 }, 60, signal);
}

const passing = "t.test('fine', async (t) => t.pass('it is'));";

t.test('each file in a shared process has its own hooks, results and figures', async (t) => {
  const result = await run(t, [
    `t.beforeEach(() => { globalThis.hooks = (globalThis.hooks ?? 0) + 1; });
     t.teardown(() => { globalThis.ended = true; });
     t.test('first', async (t) => { t.pass(); t.pass(); t.comment('7 ms'); });
     t.test('absent', { skip: 'needs x' }, async (t) => t.fail());`,
    "test('second', async (t) => t.same([globalThis.hooks, globalThis.ended], [1, true]));",
    "t.test('outer', async (t) => t.test('inner', async (t) => t.equal(1, 2, 'one is two')));",
    "throw new Error('at the top');",
    "t.test('later', (t) => void setTimeout(() => { throw new Error('in a timer'); }));",
    '',
    passing,
  ]);
  t.match(result.outcomes, [
    { passed: 2, skips: ['needs x'], figures: ['7 ms'] },
    { passed: 1 },
    { failures: [/^outer > inner > one is two\n.*-2\n.*\+1/s] },
    { failures: [/at the top/] },
    { failures: [/in a timer/] },
    { failures: [/^no test ran/] },
    { passed: 1 },
  ]);
  const summary = summaryLines(result.outcomes, 61);
  t.equal(summary[0], 'Skipped 1: needs x');
  t.match(summary[1], /^Failed: \S+\/2\.mjs: outer > inner > one is two .*-2 \+1$/);
  t.strictSame(summary.slice(-2), ['7 files in 1 min 1 s', '4 passed, 4 failed, 1 skipped']);
  t.match(failureLines(result)[0], /^FAILED \S+\/2\.mjs: outer > inner > one is two$/);
});

t.test('the summary of a failed command has its name, and the end of its output', async (t) => {
  const message = JSON.stringify(`deploy: exit 7\n${'web1 app/run done\n'.repeat(200)}the disk is full`);
  const { outcomes } = await run(t, [`t.test('long', async () => { throw new Error(${message}); });`]);
  const [line = ''] = summaryLines(outcomes, 1);
  t.match(line, /^Failed: \S+ long > deploy: exit 7 .* \[\.\.\.\] .* the disk is full/);
  t.ok(line.length < 1500);
});

t.test('when a shared process dies, its remaining files fail', async (t) => {
  const dying =
    "t.test('dies', async (t) => { t.pass(); console.error('last words'); process.kill(process.pid, 9); });";
  const result = await run(t, [passing, dying, passing]);
  t.strictSame(
    result.outcomes.map(({ failures }) => failures.length),
    [0, 1, 1],
  );
  t.ok(failureLines(result).includes('  | last words'));
});

for (const [what, program, failure] of [
  ['has no test', '', /^no test ran/],
  ['fails after its tests', `${passing} process.on('exit', () => process.exit(3));`, /exit code 3/],
  [
    'ends too early with exit code 0',
    `${passing} t.test('x', () => process.reallyExit(0));`,
    /incomplete|broke off/,
  ],
  [
    'fails after a comment with a carriage return',
    "t.test('x', async (t) => { t.comment('1 %\\r2 %\\u2028'); t.fail('later'); });",
    /^x > later/,
  ],
  ['runs fewer tests than planned', `t.plan(2); ${passing}`, /test count|exit code 1/],
] as const) {
  t.test(`a file fails if it ${what}`, async (t) => {
    t.match((await run(t, [program])).outcomes, [{ failures: [failure] }]);
  });
}

t.test('a job that is stopped fails', async (t) => {
  const stop = new AbortController();
  const result = run(t, ['setInterval(() => {}, 1000);'], stop.signal);
  stop.abort('out of time');
  t.match((await result).outcomes, [{ failures: [/out of time/] }]);
});
