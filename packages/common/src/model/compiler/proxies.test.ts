import { t } from 'tap';
import type { Blueprint } from '../blueprint/blueprint.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { manifestHash } from '../manifest/manifest-content.js';
import { schemaMistakes } from '../references/parameters.js';
import type { ServiceSpec } from '../spec/spec.js';
import { compileManifest } from './compile-manifest.js';
import { unknownServiceWarnings, usesProxies } from './proxies.js';

const target = { type: 'string', description: 'Service', refersTo: 'service' } as const;

function blueprint(name: string, parts: Partial<Blueprint>) {
  const run = { type: 'service', id: 'run' } as const;
  return { name, version: '1.0.0', description: name, parameters: {}, steps: [run], process: {}, ...parts };
}

const balancer = blueprint('balancer', {
  parameters: {
    service: { ...target, default: 'web' },
    paths: {
      type: 'array',
      description: 'Paths',
      default: [],
      items: { type: 'object', properties: { service: target } },
    },
  },
});
const web = blueprint('web', { variables: { trusted: '{{ proxies | join: " " }}' } });
const plain = blueprint('plain', { variables: { trusted: 'no proxies' } });
const blueprints = createBlueprintSet(
  [balancer, web, plain].map((one) => ({ ...one, hash: one.name, directory: '' })),
);

function compile(services: Readonly<Record<string, ServiceSpec>>) {
  const spec = { cluster: 'c', services };
  const manifest = compileManifest({
    spec,
    blueprints,
    clusterId: 'c',
    node: { name: 'n1', site: 's' },
    revision: 1,
  });
  return { spec, manifest, of: (name: string) => manifest.services.find((one) => one.name === name) };
}

t.test('a manifest holds where the balancers of a service run, if its templates ask for them', async (t) => {
  const services: Record<string, ServiceSpec> = {
    web: { blueprint: 'web', nodes: 'all' },
    api: { blueprint: 'web', nodes: 'all' },
    old: { blueprint: 'plain', nodes: 'all' },
    lb: { blueprint: 'balancer', nodes: ['l1'], params: { paths: [{ service: 'api' }, { service: 'old' }] } },
    lb2: {
      blueprint: 'balancer',
      nodes: ['l1'],
      params: { service: 'old' },
      perNode: { l1: { service: 'api' } },
    },
    lb3: {
      blueprint: 'balancer',
      nodes: { site: 'edge' },
      perSite: { edge: { paths: [{ service: 'api' }] } },
    },
  };
  const { of, manifest } = compile(services);
  t.strictSame(of('web')?.proxies, [['l1'], { site: 'edge' }], 'a default counts');
  t.strictSame(of('api')?.proxies, [['l1'], { site: 'edge' }]);
  t.notOk('proxies' in (of('old') ?? {}), 'what has no use for it keeps its content hash');
  const { lb3: _, ...fewer } = services;
  t.not(manifestHash(compile(fewer).manifest), manifestHash(manifest));
});

t.test('the balancers of a balancer count as well, also in a circle', async (t) => {
  const to = (service: string, node: string): ServiceSpec => ({
    blueprint: 'balancer',
    nodes: [node],
    params: { service },
  });
  const { of } = compile({
    web: { blueprint: 'web', nodes: 'all' },
    edge: to('inner', 'l1'),
    inner: to('web', 'l2'),
    other: to('edge', 'l3'),
    circle: to('circle', 'l4'),
  });
  t.strictSame(of('web')?.proxies, [['l1'], ['l2'], ['l3']]);
});

t.test('templates use the built-in name, not one of their own', async (t) => {
  const uses = (parts: Partial<Blueprint>) => usesProxies(blueprint('x', parts));
  t.ok(uses({ steps: [{ type: 'service', id: 'run', when: 'proxies.size > 0' }] }));
  t.ok(uses({ variables: { x: '{% for one in proxies %}{{ one }}{% endfor %}' } }));
  t.notOk(uses({ variables: { x: '{{ params.proxies }} proxies' } }));
  t.notOk(uses({ variables: { x: '{{ proxies }}', proxies: 'mine' } }));
});

t.test('a parameter that names an unknown service is warned about', async (t) => {
  const { spec } = compile({
    web: { blueprint: 'web', nodes: 'all' },
    lb: { blueprint: 'balancer', nodes: ['l1'], params: { service: 'wbe', paths: [{ service: 'web' }] } },
  });
  t.strictSame(unknownServiceWarnings(spec, blueprints), [
    'services.lb.params.service: unknown service "wbe"; did you mean "web"?',
  ]);
  const mistakes = schemaMistakes({ ...target, refersTo: 'node' as 'service' }, ['parameters', 'x']);
  t.match(mistakes, [{ message: /invalid schema.*refersTo/ }]);
});
