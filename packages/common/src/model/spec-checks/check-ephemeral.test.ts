import t from 'tap';
import { builtinBlueprintsDir, loadBlueprints } from '../../index.js';
import type { ServiceSpec } from '../spec/spec.js';
import { ephemeralConflicts, labelWarnings } from './check-ephemeral.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const node = { name: 'gw-1', site: 'fra', labels: ['gateway', 'spot'] };
const specOf = (service: ServiceSpec) => ({ cluster: 'c', services: { one: service } });
const conflicts = (service: ServiceSpec) =>
  ephemeralConflicts({ spec: specOf(service), blueprints }, node).map(({ text }) => text);

t.test('an ephemeral node gets no store, and no application with data', async (t) => {
  t.match(conflicts({ blueprint: 'redis', nodes: 'all' }), [/would keep data/]);
  t.match(conflicts({ blueprint: 'app', nodes: { site: 'fra' }, params: { dataPaths: ['uploads'] } }), [
    /would keep data/,
  ]);
  t.same(conflicts({ blueprint: 'app', nodes: { labels: ['gateway'] } }), []);
  t.same(conflicts({ blueprint: 'redis', nodes: ['db-1'] }), []);
});

t.test("it can't take a name that the spec has", async (t) => {
  t.match(conflicts({ blueprint: 'nginx', nodes: ['gw-1'] }), [/names the node gw-1/]);
  t.match(conflicts({ blueprint: 'nginx', nodes: 'all', perNode: { 'gw-1': {} } }), [/names the node gw-1/]);
});

t.test('a node needs all labels of a selector, and its location', async (t) => {
  const warns = (nodes: ServiceSpec['nodes']) =>
    labelWarnings(specOf({ blueprint: 'nginx', nodes }), [node]).length > 0;
  t.notOk(warns({ labels: ['spot', 'gateway'], site: 'fra' }));
  t.ok(warns({ labels: ['gateway', 'large'] }));
  t.ok(warns({ labels: ['gateway'], site: 'ams' }));
});
