import t from 'tap';
import { keys } from '../base/store/keys.js';
import { decide } from './decision.js';
import { merge } from './merge.js';
import { Snapshot } from './snapshot.js';

function merged(local: object, copy: object): Snapshot {
  const mark = { kind: 'checkpoint', run: 'x', at: 1, revision: 0, digest: '' } as const;
  const snapshot = new Snapshot(Object.entries(copy));
  return merge(new Snapshot(Object.entries(local)), { mark, history: {}, snapshot }).snapshot;
}

t.test('a node that one side removed also loses the certificate that the other side renewed', async (t) => {
  const node = (...serials: string[]) => ({
    [keys.node('a')]: { name: 'a', certificates: serials.map((serial) => ({ serial })) },
  });
  const replaced = { ...node('new host'), [keys.revokedSerial('first')]: { serial: 'first', node: 'a' } };
  const renewed = node('first', 'second');
  for (const next of [merged(replaced, renewed), merged(renewed, replaced)]) {
    t.same(Object.fromEntries(next), {
      ...replaced,
      [keys.revokedSerial('second')]: { serial: 'second', node: 'a' },
      [keys.head]: { latest: 0, active: 0 },
    });
  }
});

t.test("an aborted revision isn't active because its rollout ended here without the nodes", async (t) => {
  const side = (status: string, active: number) => ({
    [keys.head]: { latest: 2, active },
    [keys.revision(1)]: { number: 1, createdAt: 1 },
    [keys.revision(2)]: { number: 2, createdAt: 2 },
    [keys.rollout(2)]: { revision: 2, from: 1, status },
  });
  t.same(merged(side('succeeded', 2), side('aborted', 1)).head, { latest: 2, active: 1 });
  t.same(merged(side('running', 1), side('succeeded', 2)).head, { latest: 2, active: 2 });
});

t.test('a node that one side renamed stays one node, with its drain', async (t) => {
  const side = (name: string, more = {}) => ({
    [keys.node(name)]: { name, enrolledAt: 5, certificates: [{ serial: 'first' }], ...more },
    [keys.drain(name)]: { node: name, services: ['*'] },
    [keys.head]: { latest: 0, active: 0 },
  });
  const renamed = side('b', { formerNames: [{ name: 'a', until: 0 }] });
  for (const next of [merged(side('a'), renamed), merged(renamed, side('a'))])
    t.same(Object.fromEntries(next), renamed);
});

t.test('the spec of a backup is applied with the names that the nodes have now', async (t) => {
  const spec = (node: string) => `cluster: shop\nservices: { web: { blueprint: web, nodes: [${node}] } }\n`;
  const side = (name: string, number: number, more = {}) =>
    new Snapshot([
      [keys.node(name), { name, enrolledAt: 5, certificates: [], ...more }],
      [keys.head, { latest: number, active: number }],
      [
        keys.revision(number),
        { number, createdAt: number, spec: spec(name), file: 'cluster.yaml', blueprints: {} },
      ],
    ]);
  const mark = { kind: 'checkpoint', run: 'x', at: 2, revision: 2, digest: '' } as const;
  const copy = { mark, history: {}, snapshot: side('b', 2, { formerNames: [{ name: 'a', until: 1 }] }) };
  const { next } = await decide(
    'apply',
    { local: side('a', 1), copy, ahead: [], reports: new Map() },
    { by: 'ann', at: 3 },
  );
  t.hasStrict(next.wanted, { number: 3, spec: spec('b') });
});

t.test("a revision that retention has removed doesn't return as the newest", async (t) => {
  const side = (...numbers: number[]) => ({
    [keys.head]: { latest: 3, active: 3 },
    ...Object.fromEntries(numbers.map((number) => [keys.revision(number), { number, createdAt: number }])),
  });
  t.same(Object.fromEntries(merged(side(3), side(1, 2, 3))), side(1, 2, 3));
});
