import t from 'tap';
import { blocksOf, commandsOf } from './blocks.js';

t.test('a console block in a list is split into commands and their output', async (t) => {
  const lines = ['```console', '$ a \\', '  b', "# it's out", '$ cat <<END', '$ x', 'END', '```'];
  const blocks = blocksOf(`## Task\n### Step\n1. Run:\n${lines.map((line) => `   ${line}\n`).join('')}`);
  t.match(blocks, [{ section: 'Task', heading: 'Step' }]);
  t.strictSame(blocks.flatMap(commandsOf), [
    { text: 'a \\\n  b', output: "# it's out\n" },
    { text: 'cat <<END\n$ x\nEND', output: '' },
  ]);
});
