import { t } from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { formatProblem } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import type { BlueprintFiles } from '../blueprint-loader/blueprint-files.js';
import { lintBlueprint } from '../blueprint-loader/lint-blueprint.js';
import { parseBlueprint } from '../blueprint-loader/parse-blueprint.js';
import type { CertificateContext } from '../certificates/check-certificates.js';
import { checkPorts } from '../ports/check-ports.js';
import { certificatePlaces, certificateUses } from '../references/certificate-references.js';
import { secretWarnings } from '../references/secret-uses.js';
import { serviceGraph } from '../references/service-graph.js';
import { parseSpec } from '../spec/parse-spec.js';
import { runBlueprintChecks } from '../spec-checks/blueprint-checks.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import { compileManifest } from './compile-manifest.js';

const definition = `name: lb
version: 1.0.0
description: A balancer
checks: checks.liquid
parameters:
  listenPort: { type: integer, description: Port, default: 80, formerName: port }
  key: { type: string, description: Key, default: "", pattern: "^(/.*)?$", secret: true, formerName: pem }
  mode: { type: string, description: Mode, default: a, enum: [a, b] }
  data: { type: object, description: Anything, default: {} }
  tcp: { type: array, description: More ports, default: [], items: { type: integer } }
  backends:
    type: object
    description: Backends
    default: {}
    additionalProperties:
      type: object
      properties: { service: { type: string, refersTo: service }, ca: { type: string } }
  sites:
    type: array
    description: Sites
    default: []
    examples: [[{ hosts: [a.example] }]]
    items:
      type: object
      properties:
        hosts: { type: array, items: { type: string } }
        tls: { type: string, certificateFor: hosts }
        backend: { type: string }
steps: [{ id: run, type: service }]
process: { command: [lb] }
ports:
  - { name: http, port: "{{ params.listenPort }}" }
  - name: tcp
    port: |
      {% for port in params.tcp %}
        {{ port }}
      {% endfor %}
`;
const checks = `{% for site in params.sites %}
  {% if site.backend %}{% unless params.backends[site.backend] %}
    sites.{{ forloop.index0 }}.backend: unknown backend "{{ site.backend }}"{{ site.backend | did_you_mean: params.backends }}
  {% endunless %}{% endif %}
  {% if site.tls and site.hosts == nil %}sites.{{ forloop.index0 }}.hosts: {{ site.tls }} needs hosts{% endif %}
{% endfor %}
{% for backend in params.backends %}{% assign service = backend[1].service %}
  {% if service %}{% unless services contains service %}
    backends.{{ backend[0] }}.service: unknown service{{ service | did_you_mean: services }}
  {% endunless %}{% endif %}
{% endfor %}
{% if params.listenPort == 22 %}listenPort: is for SSH{% endif %}
{% if params.listenPort == 23 %}Sorry: no telnet{% endif %}
{% if params.listenPort == 24 %}{{ params.data.missing }}{% endif %}`;

function filesOf(yaml: string = definition, template: string = checks): BlueprintFiles {
  const texts = new Map([
    ['blueprint.yaml', yaml],
    ['templates/checks.liquid', template],
  ]);
  return { place: 'lb', texts };
}

const blueprint = await parseBlueprint(filesOf());
const blueprints = createBlueprintSet([blueprint]);
const node = { name: 'n1', site: 'east' };
const nodes = [node, { name: 'n2', site: 'west' }];
const certificates: CertificateContext = {
  known: [
    {
      name: 'shop',
      source: 'imported',
      hosts: ['shop.example', '*.shop.example'],
      notAfter: Date.UTC(2031, 0),
    },
    { name: 'old', source: 'acme', hosts: ['old.example'], notAfter: Date.UTC(2029, 0) },
    { name: 'internal', source: 'cluster', hosts: [], notAfter: null },
  ],
  now: Date.UTC(2030, 0),
  running: [],
};

/** The first of `lines` is line 6. */
function textOf(...lines: string[]): string {
  const head = ['cluster: c', 'services:', '  edge:', '    blueprint: lb', '    nodes: all'];
  return [...head, ...lines.map((line) => `    ${line}`)].join('\n');
}

/** Errors, or warnings with a prefix. */
async function problemsOf(text: string, around: object = { certificates }): Promise<string[]> {
  const [spec, document] = [parseSpec(text, 'c.yaml'), parseYaml(text, 'c.yaml')];
  try {
    const warnings = checkSpec(spec, blueprints, { nodes, ...around }, document);
    await runBlueprintChecks(spec, blueprints, nodes, document);
    await checkPorts(spec, blueprints, nodes, document);
    return warnings.map((warning) => `warning: ${formatProblem(warning)}`);
  } catch (thrown) {
    if (!ShoalError.is(thrown)) throw thrown;
    return thrown.problems.map(formatProblem);
  }
}

function compiled(...lines: string[]) {
  const spec = parseSpec(textOf(...lines), 'c.yaml');
  return compileManifest({ spec, blueprints, clusterId: 'c', node, revision: 1 }).services[0];
}

t.test('a certificate is a reference only where the schema expects text', async (t) => {
  const params =
    'params: { key: { certificate: shop }, data: { certificate: x }, backends: { a.b: { ca: { certificate: internal } } } }';
  t.strictSame(await problemsOf(textOf(params)), []);
  t.strictSame(compiled(params)?.certificates, [
    { path: ['key'], name: 'shop' },
    { path: ['backends', 'a.b', 'ca'], name: 'internal' },
  ]);
  t.strictSame(
    await secretWarnings(parseSpec(textOf(params), 'c.yaml'), blueprints),
    [],
    'it is no plain text',
  );
  t.notOk('certificates' in (compiled('params: { data: { certificate: x } }') ?? {}));
  t.strictSame(
    await problemsOf(textOf('params: { port: { certificate: shop }, mode: { certificate: shop } }')),
    [
      'c.yaml:6:21: services.edge.params.port: expected an integer, found a mapping',
      'c.yaml:6:50: services.edge.params.mode: expected one of "a", "b", found a certificate',
    ],
  );
});

t.test('places and uses list the hosts that a certificate must cover', async (t) => {
  const sites = [
    { hosts: ['a'], tls: { certificate: 'shop' } },
    { hosts: ['b'] },
    { hosts: ['c'], tls: '/c.pem' },
  ];
  t.strictSame(certificatePlaces(blueprint, { sites }), [
    { path: ['sites', 0, 'tls'], hosts: ['a'], name: 'shop' },
    { path: ['sites', 1, 'tls'], hosts: ['b'], name: undefined },
    { path: ['sites', 2, 'tls'], hosts: ['c'], name: undefined },
  ]);
  const text = textOf(
    `params: { sites: ${JSON.stringify(sites)} }`,
    'perSite: { west: { sites: [{ hosts: [a, d], tls: { certificate: shop } }] } }',
    'perNode: { n1: { pem: { certificate: old } } }',
  );
  t.strictSame(certificateUses(parseSpec(text, 'c.yaml'), blueprints), [
    { service: 'edge', name: 'shop', hosts: ['a', 'd'] },
    { service: 'edge', name: 'old', hosts: [] },
  ]);
});

t.test('an unknown certificate is refused, and so is any on a standalone host', async (t) => {
  const text = textOf(
    'params: { key: { certificate: shpo } }',
    'perNode: { n2: { key: { certificate: blog } } }',
  );
  t.strictSame(await problemsOf(text), [
    'c.yaml:6:35: unknown certificate "shpo"; add it first: shoal certificate add shpo FILE...',
    'c.yaml:7:42: unknown certificate "blog"; add it first: shoal certificate add blog FILE...',
  ]);
  t.strictSame(await problemsOf(textOf('params: { key: { certificate: shop } }'), {}), [
    'c.yaml:6:35: certificate "shop" needs a controller, and this host is standalone; use the path of a PEM file instead, or join a cluster',
  ]);
});

t.test('a certificate that is expired or for another name is refused, unless it runs already', async (t) => {
  const text = textOf(
    'params:',
    '  key: { certificate: old }',
    '  sites: [{ hosts: [www.shop.example, blog.example], tls: { certificate: shop } }]',
  );
  const problems = [
    'c.yaml:7:27: certificate "old" expired on 2029-01-01 00:00 UTC; renew it: shoal certificate renew old',
    'c.yaml:8:78: certificate "shop" is for shop.example, *.shop.example, not for blog.example; use a certificate that covers every host',
  ];
  t.strictSame(await problemsOf(text), problems);
  const running = certificateUses(parseSpec(text, 'c.yaml'), blueprints);
  const warnings = problems.map((problem) => `warning: ${problem}`);
  t.strictSame(await problemsOf(text, { certificates: { ...certificates, running } }), warnings);
  const others = running.map((use) => ({ ...use, service: 'other' }));
  t.strictSame(await problemsOf(text, { certificates: { ...certificates, running: others } }), problems);
});

t.test('a parameter can be set by its former name in any layer', async (t) => {
  t.strictSame(compiled('params: { port: 81 }'), compiled('params: { listenPort: 81 }'));
  t.equal(compiled('params: { listenPort: 81 }', 'perNode: { n1: { port: 82 } }')?.params['listenPort'], 82);
  t.strictSame(await problemsOf(textOf('params: { port: 81, listenPort: 81 }')), []);
  t.strictSame(await problemsOf(textOf('params: { port: 81, listenPort: 82 }')), [
    'c.yaml:6:15: services.edge.params: "port" is the former name of "listenPort", and the two have different values; remove "port"',
  ]);
  const plain = parseSpec(textOf('params: { pem: /key }'), 'c.yaml');
  t.match(await secretWarnings(plain, blueprints), [/^services.edge.params.pem is a secret, but/]);
});

t.test("each line of a blueprint's checks is an error at its place in the spec", async (t) => {
  const text = textOf(
    'params:',
    '  port: 22',
    '  backends: { shop.v2: { service: egde } }',
    '  sites:',
    '    - { hosts: [a], backend: shpo.v2 }',
    '    - { tls: { certificate: shop } }',
  );
  t.strictSame(await problemsOf(text), [
    'c.yaml:7:13: services.edge.params.port: is for SSH',
    'c.yaml:8:39: services.edge.params.backends["shop.v2"].service: unknown service; did you mean "edge"?',
    'c.yaml:10:34: services.edge.params.sites[0].backend: unknown backend "shpo.v2"; did you mean "shop.v2"?',
    'c.yaml:11:11: services.edge.params.sites[1].hosts: { certificate: shop } needs hosts',
  ]);
  const spec = parseSpec(textOf('params: { backends: { a: { service: web } } }'), 'c.yaml');
  t.match(serviceGraph({ spec, blueprints }).from('edge', 'backend'), [
    { path: ['params', 'backends', 'a', 'service'], to: 'web' },
  ]);
  t.strictSame(await problemsOf(textOf('params: { port: 23 }')), [
    'c.yaml:3:3: services.edge: Sorry: no telnet',
  ]);
  t.match(await problemsOf(textOf('params: { port: 24 }')), [
    /^c.yaml:4:16: .*checks of blueprint "lb" can't be rendered: checks.liquid:14:\d+: undefined variable/,
  ]);
  t.notMatch(JSON.stringify(compiled()), /telnet/, 'checks are no part of a manifest');
});

t.test('checks see the values of each node, and name the override that causes a problem', async (t) => {
  const text = textOf(
    'params: { backends: { a: {} }, sites: [{ backend: a }] }',
    'perSite: { west: { backends: {} } }',
    'perNode: { n1: { listenPort: 22 } }',
  );
  t.strictSame(await problemsOf(text), [
    'c.yaml:6:55: services.edge.params.sites[0].backend: unknown backend "a"; none exist yet (with perSite.west)',
    'c.yaml:8:34: services.edge.perNode.n1.listenPort: is for SSH',
  ]);
});

t.test('each line of an entry of ports is a port, and a conflict points to its value', async (t) => {
  const other = (params: string) =>
    `${textOf('params: { tcp: [5432, 6379] }')}\n  b: { blueprint: lb, nodes: [n1], params: ${params} }`;
  t.strictSame(await problemsOf(other('{ port: 81, tcp: [] }')), []);
  const clash = 'services "edge" and "b" both listen on port 6379 of node n1; give one of them another port';
  t.strictSame(await problemsOf(other('{ port: 81, tcp: [1, 6379] }')), [`c.yaml:7:65: ${clash}`]);
  t.strictSame(await problemsOf(other('{ port: 6379 }')), [`c.yaml:7:52: ${clash}`]);
});

t.test('lint finds mistakes in checks and in the keywords', async (t) => {
  const errorsOf = async (yaml: string, template?: string) => {
    const { findings } = await lintBlueprint(filesOf(yaml, template));
    return findings.filter(({ message }) => !/isn't used|"health"/.test(message)).map(formatProblem);
  };
  t.strictSame(await errorsOf(definition), []);
  t.strictSame(await errorsOf(definition, '{{ node.name }}'), [
    'lb/templates/checks.liquid:1:4: undefined variable node; checks see only params and services',
  ]);
  t.match(await errorsOf(definition, '\n{% for site in params.sites %}{{ site.host }}{% endfor %}'), [
    /^lb\/templates\/checks.liquid:2:34: undefined variable site.host.*rendered with sample parameters/,
  ]);
  const wrong = definition
    .replace('checks.liquid', 'check.liquid')
    .replace('formerName: pem', 'formerName: mode')
    .replace('certificateFor: hosts', 'certificateFor: host')
    .replace('ca: { type: string', 'ca: { formerName: x, type: string');
  t.match(
    (await errorsOf(wrong)).join('\n'),
    new RegExp(
      [
        'key.formerName: "mode" is already the name of a parameter',
        'ca.formerName: only a parameter can have a former name',
        'tls.certificateFor: unknown sibling "host"; did you mean "hosts"',
        'checks: template lb/templates/check.liquid doesn\'t exist; did you mean "checks.liquid"',
      ].join('.*'),
      's',
    ),
  );
});
