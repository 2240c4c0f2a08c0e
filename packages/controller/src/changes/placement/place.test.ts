import t from 'tap';
import type { Demand, Host } from './model.js';
import { place } from './place.js';

function host(name: string, more: Partial<Host> = {}): Host {
  return { name, site: 'berlin', memoryBytes: 4, state: 'ready', forMs: 1000, ...more };
}

function demand(service: string, current: readonly string[], more: Partial<Demand>): Demand {
  const usual = {
    nodes: 'all',
    memoryBytes: 0,
    spreadsOverSites: false,
    moveAfterMs: 1000,
    settleMs: 0,
  } as const;
  return {
    ...usual,
    service,
    current: new Set(current),
    spare: new Set(),
    failed: new Set(),
    ports: () => [],
    ...more,
  };
}

t.test('the site decides first, then the number of services, then memory', async (t) => {
  const hosts = [
    host('a'),
    host('b'),
    host('c'),
    host('d', { memoryBytes: 8 }),
    host('e', { site: 'paris' }),
  ];
  const [api] = place(hosts, [
    demand('lb', [], { nodes: ['b', 'e'] }),
    demand('api', ['a'], { count: 5, spreadsOverSites: true }),
  ]);
  t.same(api?.starts, [
    { node: 'e', by: 'site' },
    { node: 'd', by: 'services' },
    { node: 'c', by: 'services' },
    { node: 'b', by: 'only' },
  ]);
  t.same(place(hosts, [demand('api', [], { count: 1 })])[0]?.starts, [{ node: 'd', by: 'memory' }]);
});

t.test('a lost instance is replaced after moveAfter, and stays without a replacement', async (t) => {
  const api = [demand('api', ['a'], { count: 1 })];
  t.same(place([host('a', { state: 'missing', forMs: 999 }), host('b')], api)[0]?.nodes, ['a']);
  const lost = host('a', { state: 'missing' });
  t.match(place([lost, host('b')], api), [{ nodes: ['b'], stops: [{ node: 'a', why: { kind: 'gone' } }] }]);
  t.match(place([lost, host('b', { state: 'drained' })], api), [{ nodes: ['a'], stranded: ['a'] }]);
});

t.test('a running instance never makes room, but a new one does', async (t) => {
  const hosts = [host('a'), host('b')];
  const picky = demand('picky', [], { count: 1, nodes: ['a'], memoryBytes: 3 });
  const nodesWith = (current: string[]) =>
    place(hosts, [demand('api', current, { count: 1, memoryBytes: 3 }), picky]).map(({ nodes }) => nodes);
  t.same(nodesWith(['a']), [['a'], []]);
  t.same(nodesWith([]), [['b'], ['a']]);
});
