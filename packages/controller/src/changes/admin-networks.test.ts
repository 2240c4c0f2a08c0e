import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin } from '../controller.test.support.js';
import { countedCluster } from './counts.test.support.js';
import { withoutAge } from './identity/warnings.test.support.js';

// The agent's routing/admin-networks.test.ts sends requests to the load balancers.

const plain = (name: string, more: string) => `name: ${name}
version: 1.0.0
description: for tests
steps: [{ type: service, id: service }]
process: { unit: ${name}.service }
${more}
`;
const cluster = await countedCluster(
  t,
  { id1: 'here', lb1: 'here' },
  {
    'old-keycloak': plain('old-keycloak', 'kind: identity-server\nparameters: {}'),
    caddy: plain(
      'caddy',
      'parameters: { service: { type: string, refersTo: service, description: Its backend } }',
    ),
  },
);
const { specChanges, planner, routes, logs } = cluster.controller.parts;

const keycloak = {
  publicUrl: 'https://id.example',
  certificate: { certificate: 'all' },
  ...Object.fromEntries(
    ['databasePassword', 'adminPassword', 'automationSecret'].map((key) => [key, { secret: 'password' }]),
  ),
};
const site = { hosts: ['id.example'], backend: 'id' };

/** `id` and `lb`: more parameters. `services`: more or other ones. */
function specOf(id: object = {}, lb: object = {}, services: object = {}): string {
  const params = { backends: { id: { service: 'id', port: 8443 } }, sites: [site], ...lb };
  return JSON.stringify({
    cluster: 'shoal',
    rollout: { watch: '0s' },
    create: { secrets: ['password'], certificates: { all: { hosts: ['keycloak.internal'] } } },
    services: {
      lb: { blueprint: 'haproxy', nodes: ['lb1'], params },
      id: { blueprint: 'keycloak', nodes: ['id1'], params: { ...keycloak, ...id } },
      ...services,
    },
  });
}

const text = (spec: string) => ({ spec, file: 'cluster.yaml', reason: '' });
const plan = (spec: string) => planner.plan({ ...text(spec), onNodes: false }, admin);
const lockouts = async (spec: string) =>
  ((await plan(spec)).losses ?? []).filter(({ kind }) => kind === 'lockout').map(({ text }) => text);
async function apply(spec: string, more: object = {}): Promise<number> {
  const { revision } = await specChanges.apply({ ...text(spec), ...more }, admin);
  await cluster.settled(revision);
  return revision;
}
const sentToBalancer = () => JSON.stringify(cluster.agent('lb1').offers.at(-1)?.services[0]?.params['sites']);
async function guarded(spec: string, url: string, client = '198.51.100.7'): Promise<boolean> {
  const { balancers } = await routes.test({ spec, url, client }, admin);
  return JSON.stringify(balancers).includes('"refuses"');
}

let sequence = 0;
async function log(client: string, path: string, { status = '200', host = 'id.example', count = 1 } = {}) {
  const fields = { client, path, status, host };
  const sequences = Array.from({ length: count }, () => ++sequence);
  const record = {
    service: 'lb',
    atMs: Date.now(),
    line: JSON.stringify(fields).replaceAll('/', '\\/'),
    fields,
  };
  await cluster.agent('lb1').shipLogs('spool', sequences, record);
  await until('the lines', async () => (await logs.search({ search: `client=${client}` })).lines.length > 0);
}

t.test('the change that first closes a running service names its admins, and asks', async (t) => {
  const old = await apply(specOf({}, {}, { id: { blueprint: 'old-keycloak', nodes: ['id1'] } }));
  t.notMatch(sentToBalancer(), 'allow', 'an older blueprint implies nothing');
  t.match(await lockouts(specOf()), [
    /to private addresses, the cluster's nodes\. .* show no admin whom that locks out/,
  ]);

  await log('203.0.113.7', 'https://id.example/admin/realms/staff/users');
  await log('2001:db8::7', '/realms/master/protocol/openid-connect/token', { host: 'ID.example:443' });
  await log('198.51.100.1', '/admin/master/console/');
  await log('198.51.100.4', '/realms/staff?next=/admin/realms');
  await log('198.51.100.2', '/admin/realms', { status: '401' });
  await log('198.51.100.3', '/admin/realms', { host: 'shop.example' });
  await log('10.0.0.7', '/admin/realms', { count: 2100 });
  t.same(await lockouts(specOf()), [
    "It limits the admin console and the realm master of id to private addresses, the cluster's nodes. " +
      'That locks out admins who came from 203.0.113.7, 2001:db8::7 in the last 30 days. Those from 10.0.0.7 keep their access. ' +
      'To keep them, set services.id.params.adminNetworks to [private, nodes, 203.0.113.7, "2001:db8::7"].',
  ]);
  t.same(await lockouts(specOf({ adminNetworks: ['all'] })), []);
  await t.rejects(apply(specOf(), { editOf: old }), {
    reason: 'apply-unconfirmed',
    message: /203\.0\.113\.7/,
  });

  const planned = await plan(specOf());
  t.match(planned.ports?.at(-1), "of id will only answer private addresses, the cluster's nodes");
  t.same(withoutAge(planned.warnings), []);
  await apply(specOf(), { editOf: old, confirmed: true });
  t.match(
    sentToBalancer(),
    /"path":"\/realms\/master"/,
    'an edit of Keycloak alone also changes its load balancer',
  );
});

t.test('later changes only ask if they lock out a recent admin', async (t) => {
  t.same(await lockouts(specOf({ heapMegabytes: 512 })), []);
  t.same(await lockouts(specOf({ adminNetworks: ['10.0.0.0/24'] })), []);
  t.match(await lockouts(specOf({ adminNetworks: ['10.1.0.0/24'] })), [/came from 10\.0\.0\.7 in/]);
  const wider = await plan(specOf({ adminNetworks: ['private', '203.0.113.0/24'] }));
  t.same(wider.nodes.find(({ node }) => node === 'lb1')?.services, ['lb']);
  t.match((await plan(specOf({ adminNetworks: ['all'] }))).ports, [/no longer be limited/]);
});

t.test('the table of routes shows the rule', async (t) => {
  const { tables } = await routes.list({ service: 'lb' }, admin);
  t.match(tables[0]?.routes.slice(1), [
    {
      match: { path: '/admin' },
      isImplied: true,
      rules: [{ rule: 'allow', text: /10\.0\.0\.0.*by adminNetworks/ }],
    },
    { match: { path: '/realms/master' } },
    { match: { path: '/.well-known/oauth-authorization-server/realms/master' } },
  ]);
});

t.test('each way of naming Keycloak is covered, and no other application', async (t) => {
  const url = 'http://id.example/admin';
  const servers = (address: unknown) => ({ backends: { id: { servers: [{ address }] } } });
  t.ok(await guarded(specOf(), url));
  t.notOk(await guarded(specOf(), url, '10.0.0.7'));
  t.ok(await guarded(specOf({}, servers('10.0.0.5:8443')), url), 'by the public name');
  const renamed = { ...servers({ address: 'id' }), sites: [{ ...site, hosts: ['sso.example'] }] };
  t.ok(await guarded(specOf({}, renamed), 'http://sso.example/admin'), 'by a reference');
  const backends = { id: { service: 'id', port: 8443 }, shop: { servers: [{ address: '10.0.0.5:80' }] } };
  const shop = { ...site, backend: 'shop', routes: [{ path: '/realms/staff', backend: 'id' }] };
  t.notOk(await guarded(specOf({}, { backends, sites: [shop] }), url));
  const lb = {
    blueprint: 'nginx-lb',
    nodes: ['lb1'],
    params: { backends },
    perNode: { lb1: { sites: [site] } },
  };
  t.ok(await guarded(specOf({}, {}, { lb }), url), 'in an override');
});

t.test("the plan and the status say where it can't be enforced", async (t) => {
  const warnings = async (...args: Parameters<typeof specOf>) =>
    (await plan(specOf(...args))).warnings.filter((one) => one.includes('adminNetworks'));
  const tcp = { tcp: [{ listenPort: 9443, backend: 'id' }] };
  t.match(await warnings({}, tcp), [/can't enforce adminNetworks of id on TCP port 9443 of lb/]);
  t.same(await warnings({ adminNetworks: ['all'] }, tcp), []);
  t.match(await warnings({}, { service: 'id' }), [/parameters service and paths of lb/]);
  t.match(await warnings({ trustedProxies: ['10.0.0.9'] }), [/in your own load balancer/]);
  const caddy = { blueprint: 'caddy', nodes: ['lb1'], params: { service: 'id' } };
  t.match(await warnings({}, {}, { caddy }), [/on caddy, whose blueprint has no access rules/]);
  t.match(await warnings({}, { sites: [{ ...site, allow: ['203.0.113.0/24'] }] }), [
    /Nobody can reach id.example\/admin/,
  ]);
  t.match(await warnings({}, { trustedProxies: ['10.0.0.9'], trustUserHeaders: true }), [
    /trustUserHeaders of lb/,
  ]);
  await apply(specOf({}, tcp));
  t.match(await routes.notices(), [{ code: 'admin-networks-ineffective', text: /TCP port 9443/ }]);
});

t.test('mistakes in the list are refused', async (t) => {
  for (const adminNetworks of [[], ['office'], ['::/0'], ['10.0.0.0/33']])
    await t.rejects(plan(specOf({ adminNetworks })), /adminNetworks/);
  const id = {
    blueprint: 'keycloak',
    nodes: ['id1'],
    params: keycloak,
    perNode: { id1: { adminNetworks: ['all'] } },
  };
  await t.rejects(plan(specOf({}, {}, { id })), /set this in params/);
  const forged = { sites: [{ ...site, routes: [{ path: '/x', backend: 'id', implied: 'route' }] }] };
  await t.rejects(plan(specOf({}, forged)), /implied/);
});
