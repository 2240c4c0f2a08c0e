import { type EventView, type OperationInput, ShoalError } from '@shoal/common';
import { test } from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { createProgram } from '../../program.js';
import type { CommandContext } from '../../terminal/context.js';
import { eventLine } from '../../terminal/output/event-line.js';
import { palette } from '../../terminal/output/text.js';
import { completionTargetAt } from '../serve/complete.js';
import { followEvents } from './events.js';

const plain = palette({ isTTY: false });

function eventOf(id: string, part: Partial<EventView> = {}): EventView {
  return {
    id,
    at: Number(id),
    kind: 'node-crashed',
    severity: 'critical',
    node: 'gw-3',
    service: null,
    by: null,
    text: `event ${id}`,
    link: null,
    ...part,
  };
}

test('an event is one line with its kind, and controls no terminal', async (t) => {
  const line = eventLine(eventOf('1', { text: 'gw-3 \u001b[2Jcrashed' }), plain);
  t.match(line, /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d node-crashed {7}gw-3 \\x1b\[2Jcrashed\n$/);
  const colored = eventLine(eventOf('1'), palette({ isTTY: true }, {}));
  t.match(colored, '\u001b[31mnode-crashed\u001b[0m');
});

test('following continues after a restart of the controller, without a gap or duplicates', async (t) => {
  const interrupt = new AbortController();
  const printed = { out: '', notes: '' };
  const context = {
    paint: plain,
    note: (text: string) => {
      printed.notes += `${text}\n`;
    },
    showLine: (event: EventView) => {
      printed.out += `${event.id} `;
    },
    interrupted: interrupt.signal,
  } as unknown as CommandContext;
  const streams: (readonly EventView[] | ShoalError)[] = [
    [eventOf('1'), eventOf('2')],
    new ShoalError('unavailable', 'gone'),
    [eventOf('1'), eventOf('2'), eventOf('3')],
  ];
  const inputs: OperationInput<'event.follow'>[] = [];
  const client = {
    call: async () => ({ events: [], truncated: false }),
    async *watch(_name: string, input: OperationInput<'event.follow'>): AsyncGenerator<EventView> {
      inputs.push(input);
      const stream = streams.shift() ?? [];
      if (streams.length === 0) interrupt.abort();
      if (ShoalError.is(stream)) throw stream;
      yield* stream;
    },
  } as unknown as ControllerClient;
  await followEvents(context, client, { node: 'gw-3' }, 2);
  t.equal(printed.out, '1 2 3 ');
  t.equal(printed.notes, 'The controller is unreachable. Waiting for it ...\n');
  t.same(
    inputs.map(({ node, backlog }) => [node, backlog]),
    [
      ['gw-3', 2],
      ['gw-3', 1000],
      ['gw-3', 1000],
    ],
  );
});

test('kinds, nodes and services are completed', async (t) => {
  const program = createProgram();
  const { words } = completionTargetAt(program, ['events', '--kind', '']);
  for (const kind of ['alert', 'alert-resolved', 'backup']) t.ok(words.includes(kind), kind);
  t.equal(completionTargetAt(program, ['events', '--node', '']).kind, 'nodes');
  t.equal(completionTargetAt(program, ['events', '--service', '']).kind, 'services');
});
