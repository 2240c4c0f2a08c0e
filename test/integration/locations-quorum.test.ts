import {
  builtinBlueprintsDir,
  checkImmutable,
  compileManifest,
  type Disruption,
  disruptionObstacle,
  type Instance,
  loadBlueprints,
  parseYaml,
  siteLossWarnings,
} from '@shoal/common';
import t from 'tap';
import { checkedSpec } from './checked-spec.js';

// Services with a quorum over several sites, and their voters. The lab runs them: postgresql-sites.test.ts.

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const nodes = ['e1', 'e2', 'e3', 's1', 's2', 'w1', 'w2'].map((name) => ({ name, site: name.charAt(0) }));
const hosts = ['postgresql.internal', 'redis.internal'];
const known = [{ name: 'db', source: 'cluster', hosts, notAfter: null }] as const;

async function content(where: string, params = '', { blueprint = 'postgresql', more = '' } = {}) {
  const text = `cluster: c
services:
  db:
    blueprint: ${blueprint}
    nodes: [${where}]
    params: { certificate: { certificate: db }, ${params} }
${more}`;
  const spec = await checkedSpec(text, blueprints, { nodes, certificates: { known, now: 0, running: [] } });
  return { spec, blueprints, source: parseYaml(text, 'c.yaml') };
}

t.test('the plan names each site whose loss would stop a service, and no other', async (t) => {
  const warnings = async (...args: Parameters<typeof content>) =>
    siteLossWarnings(await content(...args), nodes);
  t.same(await warnings('e1, e2, e3'), [], 'one site');
  t.same(await warnings('e1, e2, s1, w1, w2', 'voters: [s1]'), []);
  t.same(await warnings('e1, s1, w1', 'voters: [s1]'), []);
  t.same(await warnings('e1, e2, w1'), [
    'services.db: the loss of location "e" would stop it, because it needs 2 of its 3 nodes, and only w1 would be left; spread it evenly over three locations, one of which only needs a voter',
  ]);
  t.match(
    (await warnings('e1, e2, e3, s1, w1', 'voters: [s1, w1]')).join('\n'),
    /^[^\n]*"e".*all copies of its data[^\n]*$/,
  );
  t.match(await warnings('e1, w1, w2', 'password: x1234567890123456', { blueprint: 'redis' }), [
    /location "w" would stop it.*three locations$/,
  ]);
});

t.test('voters are a minority of the nodes, and the same on all', async (t) => {
  await t.rejects(content('e1, e2, w1', 'voters: [s1]'), /voter "s1" isn't one of the service's nodes/);
  await t.rejects(content('e1, s1, s2', 'voters: [s1, s2]'), /fewer than half .* found 2 of 3/);
  await t.rejects(content('s1', 'voters: [s1]'), /found 1 of 1/);
  const more = '    perNode: { s1: { voters: [s1] } }';
  await t.rejects(content('e1, s1, w1', '', { more }), /must be the same on all nodes/);
});

t.test('a node that stays keeps its role', async (t) => {
  const [plain, voting] = [await content('e1, s1, w1'), await content('e1, s1, w1', 'voters: [s1]')];
  const change = (from: typeof plain, to: typeof plain) => () => checkImmutable(to, from, nodes, to.source);
  t.throws(change(plain, voting), /s1 can't change between voter and node with data/);
  t.throws(change(voting, plain), /s1 can't change/);
  t.doesNotThrow(change(plain, await content('e1, s2, w1', 'voters: [s2]')));
  t.doesNotThrow(change(voting, await content('e1, e2, w1')));
});

t.test('a local proxy asks no voter', async (t) => {
  const more = `  shop:
    blueprint: app
    nodes: [e1]
    params: { package: shop, command: [shop], port: 80, environment: { DB: { address: db, via: proxy } } }`;
  const { spec } = await content('e1, s1, w1', 'voters: [s1]', { more });
  const node = { name: 'e1', site: 'e' };
  const [db, shop] = compileManifest({ spec, blueprints, clusterId: 'c', node, revision: 1 }).services;
  t.same([db?.peers, db?.voters, shop?.addresses?.[0]?.nodes], [['e1', 's1', 'w1'], ['s1'], ['e1', 'w1']]);
});

t.test('the guards count a voter as a vote, but not as a copy', async (t) => {
  const guard = (own: Instance, others: Record<string, Instance['state']>) => {
    const instances = Object.entries(others).map(([node, state]) => ({ node, state }));
    const disruption: Disruption = {
      service: 'db',
      own,
      others: instances,
      quorum: 'majority',
      voters: ['s1'],
    };
    return disruptionObstacle(disruption)?.guard;
  };
  const [replica, voter] = [
    { node: 'e1', state: 'serving' },
    { node: 's1', state: 'serving' },
  ] as const;
  t.equal(guard(replica, { s1: 'serving', w1: 'serving' }), undefined);
  t.equal(guard(replica, { s1: 'down', w1: 'serving' }), 'quorum');
  t.equal(guard(replica, { s1: 'serving', w1: 'drained' }), 'last-instance');
  t.equal(guard({ ...replica, isPrimary: true }, { s1: 'serving', w1: 'drained' }), 'hand-over');
  t.equal(guard(voter, { e1: 'serving', w1: 'down' }), 'quorum');
  t.equal(guard(voter, { e1: 'drained', w1: 'drained' }), undefined);
});
