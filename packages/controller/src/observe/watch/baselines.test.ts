import { builtinBlueprintsDir, loadBlueprints } from '@shoal/common';
import t from 'tap';
import { affectedServices, Baselines } from './baselines.js';
import { Topology } from './topology.js';

const turnAt = (startedAt: number) => [
  { node: 'web1', startedAt },
  { node: 'web2', startedAt: null },
];
const goodUntil = (baselines: Baselines, now: number): string[] =>
  [...baselines.begin(now)].flatMap(([service, nodes]) =>
    [...nodes].map(([node, at]) => `${service} ${node} ${at}`),
  );

t.test('each service is compared with the time before its own first bad revision', async (t) => {
  const baselines = new Baselines();
  baselines.noteBad(['files'], turnAt(1000), 10_000);
  t.same(goodUntil(baselines, 20_000), ['files web1 1000']);
  baselines.noteBad(['files', 'shop'], turnAt(20_000), 200_000);
  t.same(goodUntil(baselines, 210_000), ['files web1 1000', 'shop web1 20000']);
});

t.test("a bad revision is forgotten after its own service's restore", async (t) => {
  const baselines = new Baselines();
  baselines.noteBad(['files', 'shop'], turnAt(1000), 10_000);
  baselines.noteRestoring(['shop', 'wiki'], 60_000);
  t.same(goodUntil(baselines, 100_000), ['shop web1 1000']);
  t.same(goodUntil(baselines, 140_000), []);
});

t.test("a change affects the service's users and backends, but not its neighbors", async (t) => {
  const app = { blueprint: 'app', nodes: 'all', params: { port: 80 } } as const;
  const lb = { blueprint: 'haproxy', nodes: 'all', params: { service: 'shop', backendPort: 80 } } as const;
  const topology = new Topology({
    spec: { cluster: 'test', services: { db: app, wiki: app, shop: { ...app, needs: ['db'] }, lb } },
    blueprints: await loadBlueprints([builtinBlueprintsDir()]),
  });
  const affected = (changed: string) => affectedServices(new Set([changed]), topology);
  t.same(affected('db'), ['db', 'shop', 'lb']);
  t.same(affected('lb'), ['lb', 'shop']);
  t.same(affected('wiki'), ['wiki']);
});
