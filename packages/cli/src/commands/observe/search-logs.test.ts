import type { LogPage } from '@shoal/common/log-search';
import { test } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { palette } from '../../terminal/output/text.js';
import { printNewest } from './search-logs.js';

test('a slow search shows its progress, and Ctrl-C prints what it has found without waiting', async (t) => {
  const interrupt = new AbortController();
  const line = { node: 'a', service: 'web', source: 'error', at: 9, line: 'boom', fields: {}, cursor: '1@a' };
  const pages: LogPage[] = [{ lines: [line], truncated: true, next: '5/~' }];
  const call = (): Promise<LogPage> =>
    new Promise((resolve) => {
      const page = pages.shift();
      if (page === undefined) interrupt.abort();
      else resolve(page);
    });
  const output: string[] = [];
  const paint = palette({});
  const context: Partial<CommandContext> = {
    ...{ paint, interrupted: interrupt.signal },
    note: (text) => output.push(text),
    progress: (text) => output.push(text(paint)),
    showLine: (value, text) => output.push(text(value)),
  };
  const client = { call } as unknown as ControllerClient;
  await printNewest({ context: context as CommandContext, client, filter: {}, raw: false, limit: undefined });
  t.match(output, [
    /^Searched back to .*, found 1\. Ctrl-C stops/,
    / web\/error boom\n/,
    /narrow the search/,
  ]);
});
