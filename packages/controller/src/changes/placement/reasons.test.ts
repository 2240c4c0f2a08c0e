import t from 'tap';
import type { Demand, Placed } from './model.js';
import { shortageText } from './reasons.js';

t.test('a shortage names the nodes that are not allowed last', async (t) => {
  const refusals = [
    { node: 'lb', why: { kind: 'not-allowed' } },
    { node: 'web2', why: { kind: 'offline' } },
  ] as const;
  const placed: Placed = {
    service: 'web',
    count: 2,
    nodes: ['web1'],
    stranded: [],
    starts: [],
    stops: [],
    refusals,
  };
  t.equal(
    shortageText(placed, {} as Demand),
    'only 1 of 2 instances have a node. web2: offline; lb: not among `nodes`',
  );
});
