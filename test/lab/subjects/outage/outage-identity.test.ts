import t, { type Test } from 'tap';
import { javaOptions, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import type { Host } from '../../machine/host.js';
import { AgedCluster, secondsSince } from './outage-aging.js';

// Keycloak with PostgreSQL and the users of OpenLDAP, after a year without the controller.

t.setTimeout(3_000_000);
const aged = await AgedCluster.start(t, 365, { '/mnt/mirror': (await keycloakFiles()).mirror });
const { cluster } = aged;
const { nodes, lab } = cluster;
const client = lab.host('client');
const password = 'only-for-this-test';
const suffix = 'dc=example,dc=org';
const tlsPorts = [443, 636, 5432];

const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 20m, gate: { observe: 0s } }
create:
  secrets: [db, admin, automation, reader]
  certificates:
    db: { hosts: [postgresql.internal] }
    ldap: { hosts: [openldap.internal] }
    keycloak: { hosts: [keycloak.internal] }
    lb: { hosts: [lb.internal] }
    public: { hosts: [id.example] }
signingKeys:
  staff: { rotateEvery: 30d }
services:
  db:
    blueprint: postgresql
    nodes: &nodes [n1, n2, n3]
    params: { certificate: { certificate: db }, databases: { keycloak: { password: { secret: db } } } }
  ldap:
    blueprint: openldap
    nodes: *nodes
    params:
      certificate: { certificate: ldap }
      suffix: ${suffix}
      adminPassword: { secret: known }
      readerPassword: { secret: reader }
  lb:
    blueprint: haproxy
    nodes: *nodes
    params:
      backends:
        login:
          service: id
          port: 8443
          checkPort: 9000
          checkPath: /health/ready
          tls: { serverName: keycloak.internal, ca: cluster, clientCertificate: { certificate: lb } }
      sites: [{ hosts: [id.example], tls: { certificate: public }, backend: login }]
  id:
    blueprint: keycloak
    nodes: [n1, n2]
    needs: [db, ldap, lb]
    params:
      version: 26.7.3
      downloadFrom: ${await serveKeycloak(cluster)}
      javaOptions: ${JSON.stringify(javaOptions)}
      publicUrl: https://id.example
      certificate: { certificate: keycloak }
      database: { address: { host: db, via: proxy }, port: 9893 }
      databasePassword: { secret: db }
      adminPassword: { secret: admin }
      automationSecret: { secret: automation }
      realms:
        staff:
          signingKey: { signingKey: staff }
          directory: { service: ldap, suffix: "${suffix}", password: { secret: reader } }
          definition:
            ssoSessionIdleTimeout: 7200
            clients: [{ clientId: cli, publicClient: true, directAccessGrantsEnabled: true }]
`;

/** The refresh token of each user. */
const sessions = new Map<string, string>();
/** The ids of the keys that have signed tokens. */
const signers = new Set<string>();
let users = 0;

/** Gets tokens through a node's load balancer, as a client that verifies its certificate. Returns the refresh token. */
function grant(node: Host, form: Record<string, string>): Promise<string> {
  const body = `${new URLSearchParams({ client_id: 'cli', ...form })}`;
  const tls = ['--cacert', '/root/ca.pem', '--resolve', `id.example:443:${node.address}`];
  const url = 'https://id.example/realms/staff/protocol/openid-connect/token';
  return aged.until(`a token from ${node.name}`, async () => {
    const { stdout } = await client.exec(['curl', '-sSm', '20', '--fail-with-body', ...tls, '-d', body, url]);
    const tokens = JSON.parse(stdout) as { access_token: string; refresh_token: string };
    signers.add(JSON.parse(Buffer.from(tokens.access_token.split('.')[0] ?? '', 'base64url').toString()).kid);
    return tokens.refresh_token;
  });
}

async function ldap(node: Host, [program = '', ...args]: readonly string[], input = ''): Promise<string> {
  const login = ['-x', '-H', `ldaps://${node.address}`, '-D', `cn=admin,${suffix}`, '-w', password];
  return (await client.exec(['env', 'LDAPTLS_CACERT=/root/ca.pem', program, ...login, ...args], { input }))
    .stdout;
}

/** On each running node, adds a user who logs in. All earlier users and their sessions must still exist. */
async function logins(t: Test): Promise<void> {
  const began = performance.now();
  const running = nodes.filter((node) => node.running);
  for (const node of running) {
    const username = await aged.until(`a new user on ${node.name}`, async () => {
      const uid = `user${++users}`;
      const names = `cn: ${uid}\ngivenName: A\nsn: ${uid}\nmail: ${uid}@example.org`;
      await ldap(
        node,
        ['ldapadd'],
        `dn: uid=${uid},${suffix}\nobjectClass: inetOrgPerson\n${names}\nuserPassword: ${password}\n`,
      );
      return uid;
    });
    sessions.set(username, await grant(node, { grant_type: 'password', username, password }));
  }
  t.comment(`new users had logged in on ${running.length} nodes after ${secondsSince(began)} s`);
  for (const node of running) {
    await aged.until(`all users on ${node.name}`, async () => {
      const found = await ldap(node, ['ldapsearch', '-b', suffix, 'uid']);
      return [...sessions.keys()].every((uid) => found.includes(`uid: ${uid}\n`));
    });
    for (const token of sessions.values())
      await grant(node, { grant_type: 'refresh_token', refresh_token: token });
  }
  t.equal(signers.size, 1, 'the key that was due after 30 days still signs');
}

t.test('it was set up a year ago', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'known'], { input: password });
  await cluster.apply(spec, 'a test', { timeoutMs: 1_800_000 });
  await client.write('/root/ca.pem', (await cluster.shoal(['certificate', 'ca'])).stdout);
  await logins(t);
  await aged.loseController(t, tlsPorts);
});

t.test("PostgreSQL's primary loses its power", { bail: true }, async (t) => {
  await aged.healthy();
  const primary = await aged.primary(8009);
  await primary.powerCut();
  await logins(t);
});

t.test('all hosts reboot', { bail: true }, async (t) => {
  await Promise.all(nodes.map((node) => (node.running ? node.reboot() : node.boot())));
  await logins(t);
  await aged.healthy();
});

t.test('the controller returns', async (t) => {
  await aged.returnController(t, tlsPorts);
  await logins(t);
});
