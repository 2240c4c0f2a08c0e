import { type LogLine, parseLogPosition } from '@shoal/common';
import type { SearchLogs } from '@shoal/common/log-search';
import { test } from 'tap';
import { groupsAround } from './logs-around.js';

const line = (node: string, at: number): LogLine => ({
  ...{ node, service: 'web', source: 'error' },
  ...{ at, line: '', fields: {}, cursor: `${at}@${node}` },
});

/** Each node has a line at each time. */
const search: SearchLogs = async ({ node = '', before, after }) => {
  const { at } = parseLogPosition(before ?? after ?? '');
  return { lines: [line(node, before === undefined ? at + 1 : at - 1)], truncated: true };
};

test('close hits of one node share their context, and no line is repeated', async (t) => {
  const groups = await groupsAround(search, [line('a', 2), line('b', 2), line('a', 3), line('a', 9)], 1);
  t.strictSame(
    groups.map((group) => group.map(({ node, at, hit }) => `${node}${at}${hit ? '!' : ''}`).join(' ')),
    ['a1 a2! a3! a4', 'b1 b2! b3', 'a8 a9! a10'],
  );
});

test('after Ctrl-C, hits are shown without their context', async (t) => {
  t.strictSame(await groupsAround(search, [line('a', 2)], 1, AbortSignal.abort()), [
    [{ ...line('a', 2), hit: true }],
  ]);
});
