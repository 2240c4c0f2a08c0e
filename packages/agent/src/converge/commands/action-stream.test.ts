import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ActionResult, StreamPart__Output } from '@shoal/common';
import t from 'tap';
import { runCommand } from '../../host/command.js';
import { ActionStream } from './action-stream.js';

/** Runs a shell script with both ends of a stream. */
function start(script: string, idleMs?: number) {
  let resolve: (result: ActionResult) => void;
  const ended = new Promise<ActionResult>((done) => {
    resolve = done;
  });
  const stream = new ActionStream(async (ends) => {
    const { code, signal } = await runCommand(['sh', '-c', script], { timeoutMs: 60_000, ...ends });
    resolve({ error: signal ?? (code === 0 ? '' : `code ${code}`) });
    return ended;
  }, idleMs);
  const nothing = {
    input: Buffer.alloc(0),
    inputOffset: 0,
    inputEnds: false,
    outputOffset: 0,
    cancel: false,
  };
  const exchange = (part: Partial<StreamPart__Output>) => stream.exchange({ ...nothing, ...part });
  return { exchange, ended };
}

t.test('a repeated part is neither given to the command twice, nor loses its output', async (t) => {
  const { exchange } = start('cat');
  const part = { input: Buffer.from('abc') };
  for (const _ of [1, 2]) t.match(await exchange(part), { progress: { inputOffset: 3 } });
  const last = { inputOffset: 3, inputEnds: true };
  for (const _ of [1, 2]) t.equal(String((await exchange(last)).progress?.output), 'abc');
  for (const _ of [1, 2]) t.strictSame(await exchange({ ...last, outputOffset: 3 }), { error: '' });
});

t.test('a command waits for its reader, who gets every byte', async (t) => {
  const done = join(t.testdir(), 'done');
  const { exchange } = start(`head -c 20000000 /dev/zero; touch ${done}`);
  let outputOffset = 0;
  let readAtEnd = Infinity;
  for (;;) {
    const { progress } = await exchange({ outputOffset });
    if (!progress) break;
    outputOffset += progress.output?.length ?? 0;
    if (existsSync(done)) readAtEnd = Math.min(readAtEnd, outputOffset);
  }
  t.equal(outputOffset, 20_000_000);
  t.ok(readAtEnd > 17_000_000, `it ended after ${readAtEnd} bytes`);
});

t.test(
  'a command whose caller cancels or vanishes is terminated, and never sees the end of its input',
  async (t) => {
    const whole = join(t.testdir(), 'whole');
    const script = `cat > /dev/null; touch ${whole}`;
    t.strictSame(await start(script).exchange({ cancel: true }), { error: 'SIGTERM' });
    t.strictSame(await start(script, 50).ended, { error: 'SIGTERM' });
    t.strictSame(await start('yes', 50).ended, { error: 'SIGTERM' });
    t.notOk(existsSync(whole));
  },
);
