import { type LogLine, type OperationInput, ShoalError } from '@shoal/common';
import { test } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { followLogs } from './follow-logs.js';

/** `web1 12`: a line of a node with its cursor. */
function lineOf(text: string): LogLine {
  const [node = '', cursor = ''] = text.split(' ');
  return {
    node,
    service: 'web',
    source: 'access',
    at: 1,
    line: text,
    fields: {},
    cursor: `${cursor}@${node}`,
  };
}

test('following logs continues after a restart of the controller, without gaps or duplicates', async (t) => {
  const interrupt = new AbortController();
  const clock = { now: 1_000_000 };
  const gone = new ShoalError('unavailable', 'gone');
  const streams: { readonly lines: readonly string[]; readonly error?: ShoalError; readonly ms: number }[] = [
    // Existing lines are sorted by time, so cursors may fall.
    { lines: ['web1 12', 'web1 11', 'web2 50', 'web1 13'], ms: 300_000 },
    { lines: ['web1 13', 'web2 50', 'web3 01', 'web1 14'], error: gone, ms: 0 },
    { lines: ['web1 14', 'web1 15', 'web2 51'], ms: 0 },
  ];
  let calls = 0;
  const inputs: OperationInput<'log.watch'>[] = [];
  const client = {
    call: async () => {
      calls += 1;
      if (calls !== 2) return {};
      // The first attempt to connect again.
      clock.now += 120_000;
      throw gone;
    },
    async *watch(_name: string, input: OperationInput<'log.watch'>): AsyncGenerator<LogLine> {
      inputs.push(input);
      const { lines = [], error, ms = 0 } = streams.shift() ?? {};
      clock.now += ms;
      for (const line of lines) yield lineOf(line);
      if (streams.length === 0) interrupt.abort();
      if (error !== undefined) throw error;
    },
  } as unknown as ControllerClient;
  const notes: string[] = [];
  const shown: string[] = [];
  await followLogs(
    { interrupted: interrupt.signal, note: (text) => notes.push(text) },
    client,
    { node: 'web1', backlog: 3 },
    ({ line }) => shown.push(line),
    () => clock.now,
  );
  t.strictSame(shown, [
    'web1 12',
    'web1 11',
    'web2 50',
    'web1 13',
    'web3 01',
    'web1 14',
    'web1 15',
    'web2 51',
  ]);
  t.strictSame([...new Set(notes)], ['The controller is unreachable. Waiting for it ...']);
  t.strictSame(inputs[0], { node: 'web1', backlog: 3 });
  t.strictSame(inputs[1], { node: 'web1', backlog: 3, arrivedWithin: 180_000 });
});

test('after a change of leaders, resent lines are shown once, and the missing controller is named', async (t) => {
  const interrupt = new AbortController();
  const streams: LogLine[][] = [
    [lineOf('web1 sx:1')],
    // The last line is from a new spool.
    [{ ...lineOf('web1 sx:1'), missing: ['c1'] }, lineOf('web1 sx:2'), lineOf('web1 sa:1')],
  ];
  const client = {
    call: async () => ({}),
    async *watch(): AsyncGenerator<LogLine> {
      yield* streams.shift() ?? [];
      if (streams.length === 0) interrupt.abort();
    },
  } as unknown as ControllerClient;
  const shown: string[] = [];
  await followLogs(
    { interrupted: interrupt.signal, note: (text) => shown.push(text) },
    client,
    {},
    ({ line }) => shown.push(line),
  );
  t.strictSame(shown, [
    'web1 sx:1',
    'Controller c1 did not answer, so the log lines that it received are missing.',
    'web1 sx:2',
    'web1 sa:1',
  ]);
});
