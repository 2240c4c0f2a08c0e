import { ShoalError } from '@shoal/common';
import t from 'tap';
import type { LineBlock, PlacedLine } from '../log-line.js';
import { BatchedSelection } from './batched-selection.js';

function piece(offset: number, line?: string): LineBlock[] {
  const lines: LineBlock['lines'] = line === undefined ? [] : [[1, 1, 'web', 'access', line]];
  return [{ header: { spool: 'a', received: 1 }, segment: 1, offset, lines }];
}

const placed = (block: LineBlock): PlacedLine => ({ stored: [1, 1, '', '', ''], block, index: 0 });
const offsets = (lines: readonly PlacedLine[]): number[] => lines.map(({ block }) => block.offset);

t.test('pieces with few lines wait for more, and each is selected once', async (t) => {
  const selection = new BatchedSelection((blocks) => blocks.map(placed));
  const pieces = [piece(1, ''), piece(2), piece(3, 'x'.repeat(200_000)), piece(4, 'x')];
  t.same(
    [...pieces.map((blocks) => selection.add(blocks)), selection.take(), selection.take()].map(offsets),
    [[], [], [1, 3], [], [4], []],
  );
});

t.test('a pattern is only refused if it is too slow for a single piece', async (t) => {
  const selection = new BatchedSelection((blocks) => {
    if (blocks.length > 1 || blocks[0]?.offset === 3) throw new ShoalError('pattern-too-slow', 'too slow');
    return blocks.map(placed);
  });
  for (const offset of [1, 2]) selection.add(piece(offset, 'x'));
  t.same(offsets(selection.take()), [1, 2]);
  for (const offset of [2, 3]) selection.add(piece(offset, 'x'));
  t.throws(() => selection.take(), { message: 'too slow' });
});
