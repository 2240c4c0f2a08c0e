import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { shellWord, taskCommand } from '../model/task-arguments.js';
import { writeSegments } from '../render/task-recorder.js';
import { LiveOutput } from './live-output.js';

const run = { service: 'shop', task: 'manage', id: 'abc' };
const linuxOnly = { skip: process.platform !== 'linux' };

function record(t: Test) {
  const directory = t.testdir({ 'shop_manage.abc': {} });
  const segments = join(directory, 'shop_manage.abc');
  const writer = spawn('sh', ['-c', `${writeSegments}; write_segments "$0"`, segments]);
  const live = new LiveOutput(directory);
  /** Ends the run with this output, and returns all that a follower reads. */
  async function end(last: string): Promise<string> {
    writer.stdin.end(last);
    await once(writer, 'close');
    for (let [all, offset] = ['', 0]; ;) {
      const part = await live.read(run, offset, true);
      if (part === undefined || part.next === offset) return all;
      [all, offset] = [all + part.text, part.next];
    }
  }
  return { live, segments, input: writer.stdin, end };
}

t.test('lines can be read during the run, and no offset gives a part of one', linuxOnly, async (t) => {
  const { live, input, end } = record(t);
  input.write('one\nsesa');
  await until('a line', async () => (await live.read(run, 0, false))?.text);
  t.same(await live.read(run, 0, false), { text: 'one\n', next: 4 });
  t.equal(await end('me\nlast'), 'one\nsesame\nlast');
  for (let offset = 5; offset < 20; offset += 1)
    t.equal((await live.read(run, offset, true))?.text, offset <= 11 ? 'last' : '');
});

const lines = (count: number) => Array.from({ length: count }, (_, line) => `größe ${line}\n`).join('');

t.test('output that spans segments arrives unchanged', linuxOnly, async (t) => {
  const { live, end } = record(t);
  t.ok((await end(lines(200_000))) === lines(200_000));
  t.match((await live.read(run, undefined, true))?.text, /^größe 198\d{3}\n.* 199999\n$/s);
});

t.test('what is too old or too long is left out with a note', linuxOnly, async (t) => {
  const { segments, end } = record(t);
  const text = await end(`${lines(600_000)}${'x'.repeat(1_200_000)}\nlast\n`);
  t.match(text.slice(0, 99), /^\(some output is no longer kept\)\ngröße \d+\n/);
  t.match(text.slice(-99), / 599999\n\(a line of over 512 KiB is left out\)\nlast\n$/);
  t.equal(readdirSync(segments).length, 5);
});

t.test('output is deleted a while after its run', linuxOnly, async (t) => {
  const { live, end } = record(t);
  await end('one\n');
  await live.prune([run], Date.now() + 3_600_000);
  await live.prune([], Date.now());
  t.ok(await live.read(run, 0, true));
  await live.prune([], Date.now() + 3_600_000);
  t.notOk(await live.read(run, 0, true));
});

t.test('arguments reach the program as they are', async (t) => {
  const [shell = '', ...words] = taskCommand({ arguments: true }, ['printf', '<%s>', '$0 a']);
  for (const given of [[], ['', "it's", '"$(echo a)"', '`echo b`; *', '\\', '--größe=%i', 'a\n\n']]) {
    const { stdout } = spawnSync(shell, words, { input: given.map(shellWord).join(' '), encoding: 'utf8' });
    t.equal(stdout, ['$0 a', ...given].map((word) => `<${word}>`).join(''));
  }
});
