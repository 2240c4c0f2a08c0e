import { builtinBlueprintsDir, loadBlueprints, parseSpec, withImplied } from '@shoal/common';
import t from 'tap';
import { identityServers } from './identity-servers.js';
import { downgradeLosses, needsDowntime, versionWarnings, withDowntime } from './keycloak-versions.js';
import { realmWarnings } from './realm-removals.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function contentOf(params: object, ldap: object = {}) {
  const services = {
    id: { blueprint: 'keycloak', nodes: ['a'], params },
    ldap: { blueprint: 'openldap', nodes: ['a'], params: { readerPassword: { secret: 'reader' }, ...ldap } },
  };
  return { spec: parseSpec(JSON.stringify({ cluster: 'c', services }), 'cluster.yaml'), blueprints };
}

const change = (before: object, after: object) =>
  identityServers(contentOf(before), contentOf(after), ['id']);
const realm = (definition: unknown) => ({ realms: { staff: { definition } } });
const directory = { service: 'ldap', suffix: 'o=a', password: { secret: 'reader' } };

t.test('only another minor version has downtime, and only an older one asks', async (t) => {
  const [up, down] = [change({}, { version: '26.10.0' }), change({ version: '26.10.0' }, {})];
  const others = [change({}, { version: '26.7.2' }), identityServers(undefined, contentOf({}), ['id'])];
  t.same([up, down, ...others].map(needsDowntime), [true, true, false, false]);
  t.same(
    [up, down, ...others].map((one) => downgradeLosses(one).length),
    [0, 1, 0, 0],
  );
  t.match(versionWarnings(up, 0), [/^id has downtime .* 26\.7\.\d+ and 26\.10\.0 can't run together/]);
  t.match(withDowntime({ strategy: 'canary', onFailure: 'stop', nodeDeadline: '2h' }), {
    strategy: 'one-by-one',
    onFailure: 'undo',
    nodeDeadline: '2h',
  });
});

t.test('a minor version is outdated after half a year', async (t) => {
  const at = (version: string, day: string) =>
    versionWarnings(change({ version }, { version }), Date.parse(day));
  t.same([at('26.7.4', '2026-12-31'), at('26.8.0', '2027-02-01')], [[], []]);
  t.match(at('26.7.4', '2027-02-10'), [/26\.7 is about 7 months old/]);
});

t.test('the plan says what is taken back, and what stays', async (t) => {
  const before = {
    registrationAllowed: true,
    smtpServer: { host: 'a', port: 25 },
    users: [{ username: 'ann' }],
    identityProviders: [{ alias: 'github' }],
    clients: [{ clientId: 'old' }, { clientId: 'app', name: 'App', protocolMappers: [{ name: 'groups' }] }],
  };
  const after = { smtpServer: { host: 'b' }, clients: [{ clientId: 'app' }] };
  const text =
    'id, realm staff: Reset: registrationAllowed, smtpServer.port, name of app. Clients to disable: old. ' +
    'Identity providers to disable: github. Mappers to delete: groups of app. Left in Keycloak: users (ann).';
  t.match(realmWarnings(change(realm(before), realm(after))), [text]);
  t.match(realmWarnings(change(realm(JSON.stringify(before)), realm(after))), [text]);
  t.same(realmWarnings(change(realm({ clients: after.clients }), realm(before))), []);
  t.match(realmWarnings(change(realm({ secret: 'file' }), {})), ['are reset, and clients disabled']);
  t.match(realmWarnings(change({ realms: { staff: { directory } } }, {})), ['Its directory is disabled']);
});

t.test("a realm writes to the cluster's directory, unless that could widen its access", async (t) => {
  const writes = (more: object, ldap: object = {}): boolean => {
    const { spec } = contentOf({ realms: { staff: { directory: { ...directory, ...more } } } }, ldap);
    const { services, create } = withImplied(spec, blueprints);
    const parts = [services['id'], services['ldap'], create].map((one) => JSON.stringify(one ?? {}));
    t.equal(new Set(parts.map((text) => text.includes('"ldap.writer"'))).size, 1);
    return services['id']?.needs?.includes('ldap') === true;
  };
  const access = { access: ['to * by users read'] };
  t.same([writes({}), writes({ writable: true }, access)], [true, true]);
  const refused = [{ writable: false }, { password: { secret: 'other' } }, { settings: { bindDn: 'cn=a' } }];
  t.same([writes({}, access), ...refused.map((more) => writes(more))], [false, false, false, false]);
});
