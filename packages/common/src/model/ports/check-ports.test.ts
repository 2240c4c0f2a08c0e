import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { formatProblems } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import type { Blueprint, PortDefinition } from '../blueprint/blueprint.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { parseSpec } from '../spec/parse-spec.js';
import { checkPorts } from './check-ports.js';
import { addressesOverlap, plainAddress } from './listening-port.js';

const text = { type: 'string', description: 'A text', default: '' } as const;

function blueprint(
  name: string,
  port: number,
  ports?: readonly PortDefinition[],
): Blueprint & { directory: string } {
  return {
    name,
    version: '1.0.0',
    description: name,
    parameters: { port: { type: 'integer', description: 'Port', default: port }, address: text },
    variables: {
      own: "{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}",
    },
    steps: [],
    process: {},
    directory: '',
    ...(ports === undefined ? {} : { ports }),
  };
}

const port = '{{ params.port }}';
const blueprints = createBlueprintSet([
  blueprint('web', 80, [{ name: 'http', port, address: '{{ params.address }}' }]),
  blueprint('own', 80, [{ name: 'http', port, address: '{{ own }}' }]),
  blueprint('dns', 80, [{ name: 'dns', port, protocol: 'udp' }]),
  blueprint('unit', 80, [{ name: 'http', port, when: "supervisor == 'systemd'" }]),
  blueprint('host', 80, [{ name: 'http', port, when: "facts.os == 'debian'" }]),
  blueprint('old', 80),
  blueprint('named', 80, [{ name: 'http', port: "{% if node.name == 'n2' %}80{% else %}81{% endif %}" }]),
]);
const nodes = [
  { name: 'n1', site: 'north', address: '10.0.0.1' },
  { name: 'n2', site: 'south', address: '10.0.0.2' },
  { name: 'n6', site: 'six', address: 'fd00::6' },
  { name: 'new', site: 'new' },
];

async function complaint(...services: string[]): Promise<string> {
  const spec = `cluster: demo\nservices:\n${services.map((service) => `  ${service}\n`).join('')}`;
  try {
    await checkPorts(parseSpec(spec, 's.yaml'), blueprints, nodes, parseYaml(spec, 's.yaml'));
    return 'fine';
  } catch (thrown) {
    return formatProblems(ShoalError.from(thrown));
  }
}

t.test('two services on one port of a node are refused where the spec says it', async (t) => {
  const both = (place: string, where: string, number = 80) =>
    `s.yaml:${place}: services "a" and "b" both listen on port ${number} of ${where}; give one of them another port`;
  const a = 'a: { blueprint: web, nodes: all }';
  t.equal(await complaint(a, 'b: { blueprint: web, nodes: [n1] }'), both('4:3', 'node n1'));
  t.equal(
    await complaint(a, 'b: { blueprint: web, nodes: all, params: { port: 80 } }'),
    both('4:52', 'nodes n1, n2, n6 and 1 more'),
  );
  t.equal(
    await complaint(
      a,
      'b: { blueprint: web, nodes: all, params: { port: 81 }, perSite: { south: { port: 80 } } }',
    ),
    both('4:84', 'node n2'),
  );
  t.equal(
    await complaint(
      a,
      'b: { blueprint: web, nodes: all, params: { port: 81 }, perNode: { n1: { port: 80 } } }',
    ),
    both('4:81', 'node n1'),
  );
  t.equal(
    await complaint(a, 'b: { blueprint: own, nodes: all }'),
    both('4:3', 'nodes n1, n2'),
    'all addresses and one',
  );
  t.equal(
    await complaint(
      'a: { blueprint: web, nodes: all, params: { address: 10.0.0.2 } }',
      'b: { blueprint: own, nodes: all }',
    ),
    both('4:3', 'node n2'),
  );
});

t.test(
  'a conflict is found on a node that differs from an earlier one only by name or address',
  async (t) => {
    const onSecond = /both listen on port 80 of node n2;/;
    t.match(
      await complaint('a: { blueprint: web, nodes: all }', 'b: { blueprint: named, nodes: all }'),
      onSecond,
    );
    const bound = 'a: { blueprint: web, nodes: [n1, n2], params: { address: 10.0.0.2 } }';
    t.match(await complaint(bound, 'b: { blueprint: own, nodes: all }'), onSecond);
  },
);

t.test('services that can run side by side are accepted', async (t) => {
  const a = 'a: { blueprint: web, nodes: all }';
  const others = {
    'another node': ['a: { blueprint: web, nodes: [n1] }', 'b: { blueprint: web, nodes: [n2] }'],
    'another port': [a, 'b: { blueprint: web, nodes: all, params: { port: 81 } }'],
    'ports that two services exchange': [
      'a: { blueprint: web, nodes: all, params: { port: 81 } }',
      'b: { blueprint: web, nodes: all, params: { port: 80 } }',
    ],
    'another address': [
      'a: { blueprint: web, nodes: all, params: { address: 127.0.0.1 } }',
      'b: { blueprint: own, nodes: all }',
    ],
    'IPv6 beside IPv4': [a, 'b: { blueprint: web, nodes: all, params: { address: "::" } }'],
    'another protocol': [a, 'b: { blueprint: dns, nodes: all }'],
    'one supervisor only': [a, 'b: { blueprint: unit, nodes: all }'],
    'what only the host knows': [a, 'b: { blueprint: host, nodes: all }'],
    'no declared ports': [a, 'b: { blueprint: old, nodes: all }'],
    'no port': [
      a,
      'b: { blueprint: web, nodes: all, params: { port: 0 } }',
      'c: { blueprint: web, nodes: all, params: { port: 0 } }',
    ],
  };
  for (const [name, services] of Object.entries(others)) t.equal(await complaint(...services), 'fine', name);
});

t.test('addresses are compared by what they mean', async (t) => {
  const same = ['', '*', '0.0.0.0', '[::ffff:0.0.0.0]'];
  t.strictSame(new Set(same.map(plainAddress)), new Set(['0.0.0.0']));
  t.equal(plainAddress('[FD00:0:0::0001]'), 'fd00::1');
  t.equal(plainAddress('::ffff:10.0.0.1'), '10.0.0.1');
  t.equal(plainAddress('fe80::1%eth0'), 'fe80::1%eth0');
  t.ok(addressesOverlap('::', 'fd00::1'));
  t.notOk(addressesOverlap('::', '10.0.0.1'));
  t.notOk(addressesOverlap('fd00::2', 'fd00::1'));
  t.notOk(addressesOverlap('gateway.internal', '0.0.0.0'), 'what a name means is not known');
});
