import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { parseSpec } from '../spec/parse-spec.js';
import { type InboundPort, withNetworkInbound } from './inbound-ports.js';
import { manifestInbound } from './manifest-inbound.js';
import { specInbound } from './spec-inbound.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const at = (number: number) => ({ name: `n${number}`, site: 's', address: `10.0.0.${number}` });
const [node, others] = [at(1), [2, 3, 4].map(at)];

/** The ports by the numbers of the nodes that connect. `?`: they only may. */
function summary(needs: readonly InboundPort[]): Record<string, string> {
  const found: Record<string, string> = {};
  for (const { port, protocol, from, fromEach } of needs) {
    const who =
      from.flatMap((one) => (one === node.address ? [] : one.slice(-1))).join('') + (fromEach ? '' : '?');
    if (who !== '') found[who] = `${found[who] ?? ''} ${port || protocol}`.trim();
  }
  return found;
}

/** What n1 must let in, according to the controller and to its agent. */
async function inbound(services: string) {
  const spec = parseSpec(`{ cluster: c, services: { ${services} } }`, 'c.yaml');
  const manifest = compileManifest({ spec, blueprints, clusterId: 'c', revision: 1, node });
  return [
    summary(await specInbound(spec, blueprints, [node, ...others])(node)),
    summary(await manifestInbound(manifest, node, others)),
  ];
}

const shop =
  'shop: { blueprint: app, nodes: [n1], params: { package: shop, command: [shop], port: 8080, surgePort: 8081 } }';
const edge = (nodes: string, params = 'service: shop') =>
  `edge: { blueprint: haproxy, nodes: [${nodes}], params: { ${params} } }`;
const certificate = 'certificate: { certificate: c }';

t.test("load balancers need an application's port and its surgePort", async (t) => {
  t.strictSame(await inbound(`${shop}, ${edge('n2')}`), [{ 2: '8080 8081' }, { '234?': '8080 8081' }]);
});

t.test(
  "a backend beside its load balancer needs no port, and neither does the balancer's admin",
  async (t) => {
    t.strictSame(
      await inbound(`${shop}, ${edge('n1', 'service: shop, listenOn: node')}`),
      Array(2).fill({ '?': '80' }),
    );
  },
);

t.test("callers need the port that they call, and the second copy's", async (t) => {
  const caller = (options: string) =>
    `front: { blueprint: nginx, nodes: [n2], params: { upstreams: [{ address: shop, via: proxy${options} }] } }`;
  t.strictSame(await inbound(`${shop}, ${caller('')}`), [{ 2: '8080 8081' }, { '234?': '8080 8081' }]);
  t.strictSame((await inbound(`${shop}, ${caller(', port: 9090')}`))[0], { 2: '9090' });
});

t.test("a database's internal ports are only for its own nodes", async (t) => {
  const db = `db: { blueprint: postgresql, nodes: [n1, n2, n3], params: { ${certificate} } }`;
  const pool = 'backends: { db: { service: db, port: 5432, checkPort: 8009 } }';
  const peers = { 23: '5432 8009 8008 2479 2480' };
  t.strictSame(await inbound(`${db}, ${edge('n4', pool)}`), [{ ...peers, 4: '5432 8009' }, peers]);
});

t.test('clients of Redis also need its sentinel and monitor', async (t) => {
  const [planned] =
    await inbound(`cache: { blueprint: redis, nodes: [n1, n2, n3], params: { ${certificate}, password: a-long-enough-password } },
    client: { blueprint: redis-client, nodes: [n4], params: { service: cache, ${certificate} } }`);
  t.strictSame(planned, { 23: '6379 26379 8379 8380', 4: '6379 26379 8379' });
});

t.test('a floating address needs VRRP', async (t) => {
  const address =
    'address: { blueprint: keepalived, nodes: [n1, n2], params: { service: edge, addresses: [10.0.0.9] } }';
  t.strictSame(
    await inbound(`${edge('n1, n2', 'service: shop, tlsCertificate: { certificate: c }')}, ${address}`),
    Array(2).fill({ '?': '80 443', 2: '8112 vrrp' }),
  );
});

t.test("a container's published port bypasses the rules for input", async (t) => {
  const web = (network: string) =>
    `web: { blueprint: container, nodes: [n1], params: { image: "web:1", port: 80, network: ${network} } }`;
  t.strictSame(await inbound(web('bridge')), [{}, {}]);
  t.strictSame(await inbound(web('host')), [{ '?': '80' }, { '234?': '80' }]);
});

t.test("a firewall must also admit the neighbors' private addresses, and the tunnel", async (t) => {
  const behindNat = (number: number, site: string) =>
    ({ site, host: `203.0.113.${number}`, privateHost: `10.0.0.${number}`, isTranslated: true }) as const;
  const list = new Map(
    Object.entries({ own: behindNat(1, 'a'), near: behindNat(2, 'a'), far: behindNat(3, 'b') }),
  );
  const need = { service: 'shop', name: 'http', protocol: 'tcp', port: 8080, fromEach: true } as const;
  const needs = [{ ...need, from: ['203.0.113.2', '203.0.113.3'] }];
  const widened = { ...need, from: ['10.0.0.2', '203.0.113.2', '203.0.113.3'] };
  t.same(withNetworkInbound(needs, 'own', list, { phase: 'off', port: 9894 }), [widened]);
  t.same(withNetworkInbound(needs, 'own', list, { phase: 'trial', port: 9894 }), [
    widened,
    {
      service: '',
      name: 'tunnel',
      protocol: 'udp',
      port: 9894,
      from: ['203.0.113.2', '10.0.0.2', '203.0.113.3'],
      fromEach: true,
    },
  ]);
});
