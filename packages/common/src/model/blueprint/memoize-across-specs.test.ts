import t from 'tap';
import type { ServiceSpec } from '../spec/spec.js';
import { createBlueprintSet, type LoadedBlueprint, type SpecContent } from './blueprint-set.js';
import { memoizeAcrossSpecs } from './memoize-across-specs.js';

const blueprintOf = (name: string, version = '1.0.0') => ({ name, version }) as LoadedBlueprint;
const [app, db] = [blueprintOf('app'), blueprintOf('db')];
const shop: ServiceSpec = { blueprint: 'app', nodes: 'all' };
const on = (node: string): ServiceSpec => ({ blueprint: 'db', nodes: [node] });

/** Asks `read` about `shop` beside other services, and counts how often it really runs. */
function counted(read: (content: SpecContent) => unknown) {
  let runs = 0;
  const memoized = memoizeAcrossSpecs((_name, _service, content) => [read(content), ++runs]);
  return (others: Record<string, ServiceSpec>, blueprints = [app, db]) =>
    memoized('shop', shop, {
      spec: { services: { shop, ...others } },
      blueprints: createBlueprintSet(blueprints),
    });
}

t.test('a result holds until a service that was looked up changes, appears or disappears', async (t) => {
  const ask = counted(({ spec }) => spec.services['db']?.nodes);
  t.strictSame(ask({}), [undefined, 1]);
  t.strictSame(ask({ other: on('n1') }), [undefined, 1]);
  t.strictSame(ask({ db: on('n1') }), [['n1'], 2]);
  t.strictSame(ask({ db: on('n1'), other: on('n2') }), [['n1'], 2]);
  t.strictSame(ask({ db: on('n2') }), [['n2'], 3]);
  t.strictSame(ask({}), [undefined, 4]);
});

t.test('asking whether a service exists is a lookup too', async (t) => {
  for (const has of [(all: object) => Object.hasOwn(all, 'db'), (all: object) => 'db' in all]) {
    const ask = counted(({ spec }) => has(spec.services));
    t.strictSame([ask({})[0], ask({ db: on('n1') })[0]], [false, true]);
  }
});

t.test('another version of a blueprint that was looked up ends a result', async (t) => {
  const ask = counted(({ blueprints }) => blueprints.get('db')?.version);
  t.strictSame(ask({}), ['1.0.0', 1]);
  t.strictSame(ask({}, [app, db, blueprintOf('other')]), ['1.0.0', 1]);
  t.strictSame(ask({}, [app, blueprintOf('db', '2.0.0')]), ['2.0.0', 2]);
});

t.test('a result from a list of all services or blueprints is not used again', async (t) => {
  const services = counted(({ spec }) => Object.keys(spec.services).length);
  t.strictSame([services({})[0], services({ db: on('n1') })[0]], [1, 2]);
  const blueprints = counted((content) => content.blueprints.list().length);
  t.strictSame([blueprints({})[0], blueprints({}, [app])[0]], [2, 1]);
});
