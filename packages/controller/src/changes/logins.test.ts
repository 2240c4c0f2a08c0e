import type { Manifest, Params, Scope } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin } from '../controller.test.support.js';
import { countedCluster } from './counts.test.support.js';
import { withoutAge } from './identity/warnings.test.support.js';

const cluster = await countedCluster(t, { id1: 'here', lb1: 'here' });
const { specChanges, planner, secrets, scopes, manifests } = cluster.controller.parts;

const base = `cluster: shoal
rollout: { watch: 0s }
create:
  secrets: [password]
  certificates: { all: { hosts: [keycloak.internal, wiki.example, docs.example, "*.example"] } }
services:
  lb:
    blueprint: haproxy
    nodes: [lb1]
    params:
      backends: { wiki: { service: wiki, port: 8080 }, sso: { service: sso, port: 4180 } }
      sites:
        - hosts: [Wiki.example]
          tls: { certificate: all }
          backend: wiki
          routes: [{ path: /admin, backend: wiki, login: { backend: sso } }]
  wiki: { blueprint: app, nodes: [id1] }
  sso: { blueprint: oauth2-proxy, nodes: [lb1], params: { keycloak: id, realm: staff } }
  id:
    blueprint: keycloak
    nodes: [id1]
    params:
      publicUrl: https://id.example:443
      certificate: { certificate: all }
      databasePassword: { secret: password }
      adminPassword: { secret: password }
      automationSecret: { secret: password }
      realms: { staff: {} }
`;
const own = 'keycloak: id, realm: staff';
const outside = 'issuer: "https://login.example", clientId: wiki, clientSecret: { secret: password }';
const twoHosts = base.replace('[Wiki.example]', '[Wiki.example, docs.example]');
const text = (spec: string) => ({ spec, file: 'cluster.yaml', reason: '', confirmed: true });
const plan = (spec: string) => planner.plan({ ...text(spec), onNodes: false }, admin);
const changed = async (spec: string) => (await plan(spec)).nodes.flatMap(({ services }) => services).sort();

async function apply(spec: string, actor: Actor = admin): Promise<number> {
  const { revision } = await specChanges.apply(text(spec), actor);
  await cluster.settled(revision);
  return revision;
}

const services = (node: string): Manifest['services'] => cluster.agent(node).offers.at(-1)?.services ?? [];
const paramsOf = (node: string, service: string): Params =>
  services(node).find(({ name }) => name === service)?.params ?? {};
const secretsSentTo = (node: string) =>
  cluster
    .agent(node)
    .received.findLast(({ offer }) => offer !== null)
    ?.offer?.secrets.map(({ name }) => name)
    .sort();

t.test('three lines give a provider, a client and their secrets', async (t) => {
  const planned = await plan(base);
  t.same(planned.create?.secrets, ['password', 'sso.oauth2-cookie', 'sso.oauth2-client']);
  t.same(withoutAge(planned.warnings), []);
  await apply(base);
  const secret = { secret: 'sso.oauth2-client' };
  t.has(paramsOf('lb1', 'sso'), {
    issuer: 'https://id.example/realms/staff',
    clientId: 'shoal-login-sso',
    clientSecret: secret,
    certificate: { certificate: 'sso.oauth2-ca' },
  });
  t.strictSame(paramsOf('id1', 'id')['logins'], [
    {
      realm: 'staff',
      clientId: 'shoal-login-sso',
      secret,
      redirectUris: ['https://wiki.example/oauth2/callback'],
    },
  ]);
  t.same(secretsSentTo('id1'), ['password', 'sso.oauth2-client']);
  t.same(secretsSentTo('lb1'), ['sso.oauth2-client', 'sso.oauth2-cookie']);
  t.same(
    services('lb1').map(({ name }) => name),
    ['sso', 'lb'],
    'the login starts before its route',
  );
  t.same(await changed(base), []);
  await t.rejects(secrets.remove('sso.oauth2-cookie', false, admin), {
    message: /is used by the newest revision/,
  });
});

t.test('another host or port changes the client, and leaves oauth2-proxy alone', async (t) => {
  const spec = twoHosts.replace('      sites:', '      tlsPort: 8443\n      sites:');
  t.same(await changed(spec), ['id', 'lb']);
  await apply(spec);
  t.has(paramsOf('id1', 'id')['logins'], [
    {
      redirectUris: [
        'https://docs.example:8443/oauth2/callback',
        'https://wiki.example:8443/oauth2/callback',
      ],
    },
  ]);
});

t.test('without the rule there is no client, and a restore brings it back with its secret', async (t) => {
  const first = await apply(base);
  const before = services('id1');
  await apply(base.replace(', login: { backend: sso }', ''));
  t.same(paramsOf('id1', 'id')['logins'], []);
  await secrets.set('sso.oauth2-client', 'another value', admin);
  t.same((await plan(base)).secrets, [{ name: 'sso.oauth2-client', services: ['sso', 'id'] }]);
  await cluster.settled((await specChanges.restore({ revision: first }, admin)).revision);
  t.strictSame(services('id1'), before);
});

t.test("a scope without Keycloak can't add a callback, or get the login's secrets", async (t) => {
  const scope: Scope = { services: ['lb', 'wiki'] };
  const wim: Actor = { name: 'wim', role: 'operator', scope, door: 'grpc' };
  await apply(base);
  await t.rejects(apply(twoHosts, wim), { reason: 'outside-scope', message: /affects service id/ });
  await t.rejects(scopes.checkSecret('sso.oauth2-cookie', wim), { message: /a use of secret/ });
  const header = 'requestHeaders: { X-Key: { secret: sso.oauth2-cookie } }, login:';
  await t.rejects(apply(base.replace('login:', header), wim), { message: /secret sso.oauth2-cookie/ });
  await t.resolves(apply(base.replace('path: /admin', 'path: /settings'), wim));
});

t.test("the spec's own order wins over the implied one", async (t) => {
  const spec = base
    .replace('oauth2-proxy,', 'oauth2-proxy, needs: [id],')
    .replace('  id:\n', '  id:\n    needs: [lb]\n');
  t.equal((await manifests.content(await apply(spec))).spec.services['lb']?.needs, undefined);
});

t.test('another provider only gets a secret for cookies, with a valid name', async (t) => {
  const spec = base
    .replace(own, `${outside}, emailDomains: [example.com], providerVerifiesEmail: true`)
    .replace('Wiki.example', '"*.example"');
  const long = 's'.repeat(63);
  const renamed = spec.replace('service: sso', `service: ${long}`).replace('\n  sso:', `\n  ${long}:`);
  t.match((await plan(renamed)).create, { secrets: { length: 1, 0: /^s{40}\.[0-9a-f]{8}\.oauth2-cookie$/ } });
  await apply(renamed);
  t.same(paramsOf('id1', 'id')['logins'], []);
  t.same(paramsOf('lb1', long)['emailDomains'], ['example.com']);
});

t.test("a new login can't rely on addresses that its provider may not verify", async (t) => {
  const spec = base.replace(own, `${outside}, emailDomains: [example.com]`);
  await t.rejects(plan(spec), { message: /:18:\d+: .*if the provider omits email_verified/ });
  await t.resolves(plan(spec.replace('backend: sso }', 'backend: sso, groups: [staff] }')));
  await t.resolves(plan(spec.replace('login.example', 'accounts.google.com')));
  await t.resolves(plan(spec.replace('[example.com]', '["*"]')));
});

t.test('mistakes are reported at their line', async (t) => {
  const cases: [string, string, RegExp][] = [
    ['keycloak: id', 'keycloak: idd', /:18:\d+: .*unknown service "idd".*did you mean "id"/],
    ['keycloak: id', 'keycloak: wiki', /:18:\d+: .*needs the blueprint keycloak 1.1.0 or newer, but has app/],
    ['realm: staff', 'realm: staf', /:18:\d+: .*has no realm "staf".*did you mean "staff"/],
    [own, 'keycloak: id', /:18:\d+: .*set realm too/],
    [own, `${own}, ${outside}`, /:18:\d+: .*either keycloak or issuer/],
    [own, '', /:18:\d+: .*set keycloak and realm .* or issuer/],
    [own, outside, /:18:\d+: .*set emailDomains too/],
    [own, `${own}, emailDomains: [example.com]`, /:18:\d+: .*nobody has verified/],
    [own, `${own}, clientId: wiki`, /:18:\d+: .*clientId: with keycloak, Shoal sets this/],
    [own, `${own} }, perNode: { lb1: { realm: other }`, /:18:\d+: .*set this in params/],
    ['service: sso', 'service: wiki', /:16:\d+: .*login.backend: its service "wiki" has the blueprint app/],
    ['Wiki.example', '"*.example"', /:13:\d+: .*only returns to exact names/],
  ];
  for (const [from, to, message] of cases) await t.rejects(plan(base.replace(from, to)), { message }, to);
});
