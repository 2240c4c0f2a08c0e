import t from 'tap';
import { withHostsBlock } from './hosts-block.js';

const nodes = new Map(Object.entries({ b: 'fd00::2', a: '10.0.0.1' }));
const block = withHostsBlock('', nodes);

t.test('the rest of the file stays as it is', async (t) => {
  t.match(block, /^# BEGIN.*\n10.0.0.1\ta\t# shoal-node\nfd00::2\tb\t# shoal-node\n# END.*\n$/);
  for (const text of ['', '\n\n', '::1 x', '::1 x\r\n::2 y\r\n', '::1 x\r::2 y\r', '::1 x\n# B\xfcro']) {
    const written = withHostsBlock(text, nodes);
    t.ok(`\n${written}`.includes(`\n${block}`));
    t.equal(withHostsBlock(written, nodes), written);
    t.equal(withHostsBlock(written, undefined), text);
  }
});

t.test('a damaged block is repaired without losing a line', async (t) => {
  const reversed = block
    .split(/(?<=\n)/)
    .reverse()
    .join('');
  const reformatted = block.replaceAll('\t', '  ').replaceAll('\n', ' \r\n');
  for (const damaged of [
    block.replace(/# END.*\n/, ''),
    block.replace(/.*\n/, ''),
    block + block,
    reversed,
    reformatted,
  ])
    t.equal(withHostsBlock(`::1 x\n${damaged}::2 y\n`, nodes), `::1 x\n${block}::2 y\n`);
  t.equal(withHostsBlock(block.replace('\n', '\n::3 inside\n'), nodes), `${block}::3 inside\n`);
});

t.test("the operator's own names win, and invalid entries are left out", async (t) => {
  t.match(withHostsBlock('127.0.1.1 A # b\n', nodes), /# a is defined outside.*\nfd00::2\tb/);
  const invalid = Object.entries({ 'c\nd': '10.0.0.3', e: 'not an address', localhost: '10.0.0.4' });
  t.equal(withHostsBlock('', new Map([...nodes, ...invalid])), block);
});
