import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Test, t } from 'tap';

const program = `const { ask } = await import("${import.meta.resolve('./confirm.js')}");
console.log("answer:", String(await ask("Update them now?")))`;

/** Types the keys once the question is on the terminal. Returns the exit code and the answer. */
async function answerTo(t: Test, keys: string): Promise<string> {
  const terminal = spawn('script', ['-qec', `'${process.execPath}' -e '${program}'`, '/dev/null']);
  t.teardown(() => void terminal.kill());
  let output = '';
  const isAsked = () => output.includes('Update them now? [y/N] ');
  terminal.stdout.on('data', (text) => {
    const wasAsked = isAsked();
    output += text;
    if (!wasAsked && isAsked()) terminal.stdin.write(keys);
  });
  const [code] = await once(terminal, 'close');
  return `${code} ${/answer: (\w+)/.exec(output)?.[1]}`;
}

t.test('"y" and "yes" answer a question with yes, in any case', async (t) => {
  for (const keys of ['y\r', ' YES \r']) t.equal(await answerTo(t, keys), '0 true', JSON.stringify(keys));
});

t.test('other text, Enter, Ctrl-C and Ctrl-D answer it with no, and the command continues', async (t) => {
  for (const keys of ['yes and no\r', '\r', '\x03', '\x04'])
    t.equal(await answerTo(t, keys), '0 false', JSON.stringify(keys));
});
