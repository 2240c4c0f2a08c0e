import { basename, dirname } from 'node:path';
import { builtinBlueprintsDir, loadBlueprints, type RevisionDetail } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { javaOptions, serveFolder, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { oauth2ProxyPackage } from '../../cluster/oauth2-proxy.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import { ensureLoginLayer } from '../../machine/repository-layer.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';
import { ensureProtectionLayers } from '../protection/protection-layer.js';

// Built-in blueprints on Debian 13: applied, changed and rebooted. After each, a client must get the current answer.

process.env['SHOAL_LAB_SUITE'] = 'trixie';
t.setTimeout(3_000_000);
const notInstallable = ['adopted-krakend', 'krakend'];

const protection = (await ensureProtectionLayers()).installed;
const layers = {
  edge: protection,
  gateway: protection,
  // Without the packages, so that Debian's own servers would start.
  store: (await ensureDirectoryLayers()).bare,
  db: await ensurePostgresqlLayers(),
  box: (await ensureContainersLayers()).installed,
  old: await ensureLoginLayer(),
};
const proxyPackage = oauth2ProxyPackage();
const binds = { '/mnt/mirror': (await keycloakFiles()).mirror, '/mnt/conda': dirname(proxyPackage) };
const cluster = await createCluster({
  nodes: Object.keys(layers),
  layers,
  binds,
  containers: true,
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const at = (name: string): string => lab.host(name).address;
const floating = (round: number): string => at('edge').replace(/\d+$/, `20${round}`);
const [password, key] = ['only-for-this-test', btoa('only for this test')];
const registry = await startRegistry(lab.host('box'));
for (const version of ['1', '2']) await registry.push(await buildImage({ version }), `web:${version}`);
for (const [name, input] of Object.entries({ registry: registry.password, tsig: key, password }))
  await cluster.shoal(['secret', 'set', name], { input });
await lab.host('gateway').write(
  '/etc/bind/named.conf',
  `options { directory "/var/cache/bind"; recursion no; dnssec-validation no; notify no; };
controls { };
key key { algorithm hmac-sha256; secret "${key}"; };
zone "shop.test" { type primary; file "shop.test"; allow-update { key key; }; };
`,
);
await lab
  .host('gateway')
  .write(
    '/var/cache/bind/shop.test',
    `$TTL 60\n@ SOA ns admin 1 60 60 600 5\n@ NS ns\nns A ${at('gateway')}\n`,
  );
await lab.host('gateway').exec('systemctl enable --now named');
const mirror = await serveKeycloak(cluster);
const proxyUrl = `${await serveFolder(cluster.controller, '/mnt/conda', 8001)}/${basename(proxyPackage)}`;

const inner = 'certificate: { certificate: inner }';
const spec = (round: number): string => `
cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 20m, gate: { observe: 0s }, watch: 0s }
create:
  certificates: { inner: { hosts: [openldap.internal, redis.internal, files.internal, postgresql.internal] }, id: { hosts: [keycloak.internal] } }
signingKeys: { login: {} }
services:
  web: { blueprint: nginx, nodes: [edge], params: { listenPort: 8080, body: round ${round} } }
  front: { blueprint: haproxy, nodes: [edge], needs: [web], params: { service: web, maxConnections: 40${round} } }
  address: { blueprint: keepalived, nodes: [edge], needs: [front], params: { service: front, addresses: [${floating(round)}] } }
  dns:
    blueprint: dns-failover
    nodes: [edge]
    needs: [front]
    params: { service: front, names: [www${round}.shop.test], servers: [${at('gateway')}], zone: shop.test, keyName: key, secret: { secret: tsig } }
  guard: { blueprint: blocklist, nodes: [edge], params: { floodRate: 10${round} } }
  lb: { blueprint: nginx-lb, nodes: [gateway], needs: [web], params: { service: web, listenPort: 8${round} } }
  keys: { blueprint: jwks, nodes: [gateway], params: { signingKey: { signingKey: login }, path: /etc/keys${round}.json } }
  own:
    blueprint: app
    nodes: [gateway]
    params:
      package: python3
      command: [python3, -m, http.server, "8090", --directory, /run/shoal-app/own]
      port: 8090
      files: { page: round ${round} }
  ldap:
    blueprint: openldap
    nodes: [store]
    params: { ${inner}, suffix: o=test, adminPassword: { secret: password }, tlsPort: 63${round}, passwordPolicy: { history: ${round} } }
  ldap-client: { blueprint: openldap-client, nodes: [store], needs: [ldap], params: { service: ldap, ${inner}, tlsPort: 63${round} } }
  cache: { blueprint: redis, nodes: [store], params: { ${inner}, password: { secret: password }, backupsKept: ${round} } }
  cache-client: { blueprint: redis-client, nodes: [db], params: { service: cache, ${inner}, tunnelPort: 700${round} } }
  pages:
    blueprint: files
    nodes: [store]
    params:
      ${inner}
      folders: { uploads: { path: /srv/uploads, shared: true }, pages: { path: /srv/pages, files: { page: round ${round} } } }
  db:
    blueprint: postgresql
    nodes: [db]
    params: { ${inner}, databases: { keycloak: &login { password: { secret: password } }, app${round}: *login } }
  id:
    blueprint: keycloak
    nodes: [db]
    needs: [db]
    params:
      version: 26.7.3
      downloadFrom: ${mirror}
      javaOptions: ${JSON.stringify(javaOptions)}
      publicUrl: https://id${round}.shop.test
      certificate: { certificate: id }
      database: { address: ${at('db')}, port: 5432 }
      databasePassword: { secret: password }
      adminPassword: { secret: password }
      automationSecret: { secret: password }
      realms: { shop: { signingKey: { signingKey: login } } }
  sso:
    blueprint: oauth2-proxy
    nodes: [old]
    params:
      url: ${proxyUrl}
      issuer: https://id.shop.test
      endpoints: { authorization: https://id.shop.test/login, token: https://id.shop.test/token, jwks: https://id.shop.test/keys }
      clientId: shop${round}
      clientSecret: { secret: password }
      emailDomains: [shop.test]
  app:
    blueprint: container
    nodes: [box]
    params:
      image: ${registry.address}/web:${round}
      port: 8080
      registry: { username: ${registry.username}, password: { secret: registry }, ca: ${JSON.stringify(registry.ca)} }
`;

/** By blueprint: the client's host, its command, and a part of the answer. */
type Clients = Record<string, readonly [string, string, string]>;

const clients = (round: number): Clients => ({
  nginx: ['box', `curl -s ${at('edge')}:8080`, `round ${round}`],
  'haproxy, keepalived': ['box', `curl -sm 2 ${floating(round)}`, `round ${round}`],
  'dns-failover': ['edge', `dig +short @${at('gateway')} www${round}.shop.test`, at('edge')],
  'nginx-lb': ['box', `curl -s ${at('gateway')}:8${round}`, `round ${round}`],
  app: ['box', `curl -s ${at('gateway')}:8090/page`, `round ${round}`],
  jwks: ['gateway', `cat /etc/keys${round}.json`, '"kid"'],
  'openldap, openldap-client': [
    'store',
    `LDAPCONF=/etc/shoal-openldap-client/ldap-client/ldap.conf ldapwhoami -xD cn=admin,o=test -w ${password}`,
    'dn:cn=admin,o=test',
  ],
  'redis, redis-client': [
    'db',
    `bash -c 'exec 3<>/dev/tcp/127.0.0.1/700${round}; printf "AUTH ${password}\\r\\nSET a b\\r\\nPING\\r\\n" >&3; timeout 5 head -3 <&3' | tr -d '\\r\\n'`,
    '+OK+OK+PONG',
  ],
  files: ['store', 'cat /srv/pages/page', `round ${round}`],
  postgresql: [
    'db',
    `PGPASSWORD=${password} psql -Ath ${at('db')} -U app${round} -c 'select user'`,
    `app${round}`,
  ],
  keycloak: [
    'db',
    `curl -sk https://${at('db')}:8443/realms/shop/.well-known/openid-configuration`,
    `"issuer":"https://id${round}.shop.test/realms/shop"`,
  ],
  'oauth2-proxy': ['gateway', `curl -si ${at('old')}:4180/oauth2/start`, `client_id=shop${round}&`],
  container: ['edge', `curl -s ${at('box')}:8080`, `"version":"${round}"`],
  blocklist: [
    'edge',
    `curl -sf 127.0.0.1:8470/crowdsec && { shoal ban add 192.0.2.${round} --local >&2; nft list table inet shoal-blocklist-guard; }`,
    `192.0.2.${round}`,
  ],
});

const adopted = (text: string): Clients => ({
  'adopted-haproxy, adopted-nginx': ['box', `curl -s ${at('old')}:8000`, `nginx ${text}, haproxy ${text}`],
});

async function assertAnswers(t: Test, all: Clients): Promise<void> {
  await Promise.all(
    Object.entries(all).map(async ([name, [host, command, expected]]) => {
      let answer = '';
      const isRight = async (): Promise<boolean> => {
        const { stdout, stderr } = await lab.host(host).exec(command, { check: false });
        answer = stdout + stderr;
        return stdout.includes(expected);
      };
      const isAnswered = await lab
        .waitFor(isRight, { what: name, timeoutMs: 300_000, intervalMs: 2000 })
        .catch(() => false);
      t.ok(isAnswered, name, { answer });
    }),
  );
}

function timed(title: string, act: (t: Test) => Promise<void>): void {
  t.test(title, { timeout: 1_500_000, bail: true }, async (t) => {
    const start = Date.now();
    await act(t);
    t.comment(`${title}: ${Math.round((Date.now() - start) / 1000)} s`);
  });
}

t.test('each blueprint has a client, and each host has Debian 13', async (t) => {
  const tried = Object.keys({ ...clients(1), ...adopted('') }).flatMap((names) => names.split(', '));
  const all = await loadBlueprints([builtinBlueprintsDir()]);
  t.same(new Set([...tried, ...notInstallable]), new Set(all.list().map(({ name }) => name)));
  for (const host of [cluster.controller, ...cluster.nodes])
    t.match(await host.read('/etc/debian_version'), /^13\./);
  t.comment(
    `${tried.length} blueprints. Not run, because Debian has no package of KrakenD: ${notInstallable.join(', ')}`,
  );
});

for (const [index, title] of ['the blueprints run', 'each is changed'].entries()) {
  timed(title, async (t) => {
    await cluster.apply(spec(index + 1), title, { timeoutMs: 1_200_000 });
    await assertAnswers(t, clients(index + 1));
  });
}

timed('nginx and HAProxy are adopted and changed', async (t) => {
  const old = lab.host('old');
  await old.install('nginx');
  await old.install('haproxy');
  await old.write(
    '/etc/nginx/conf.d/shop.conf',
    'server { listen 8081; return 200 "nginx by hand, $http_via"; }\n',
  );
  await old.exec(`printf 'listen shop\\n bind :8000\\n http-request set-header via "haproxy by hand"\\n server web 127.0.0.1:8081\\n' >> /etc/haproxy/haproxy.cfg
    systemctl restart nginx haproxy`);
  await cluster.shoal(['host', 'adopt', 'old', '--yes'], { timeoutMs: 300_000 });
  const { spec } = await cluster.ask<RevisionDetail>('revision', 'show');
  await cluster.apply(spec.replaceAll('by hand', 'by Shoal'), 'adopted', { timeoutMs: 300_000 });
  await assertAnswers(t, adopted('by Shoal'));
});

timed('they survive a reboot', async (t) => {
  await Promise.all(cluster.nodes.map((node) => node.reboot()));
  await assertAnswers(t, { ...clients(2), ...adopted('by Shoal') });
  const packages =
    'python3 nginx haproxy keepalived crowdsec slapd redis-server syncthing postgresql patroni podman default-jre-headless';
  const query = `dpkg-query -Wf '\${Package} \${Version}\\n' ${packages} | grep ' .'`;
  const versions = await Promise.all(cluster.nodes.map((node) => node.exec(query)));
  t.comment([...new Set(versions.flatMap(({ stdout }) => stdout.trim().split('\n')))].sort().join(', '));
});

t.test('a plan says that a host has too old a Python', async (t) => {
  const box = lab.host('box');
  await box.exec('rm -f /usr/bin/python3');
  await box.write('/usr/bin/python3', '#!/bin/sh\necho Python 3.8.10\n', 0o755);
  await cluster.controller.write(
    '/root/old.yaml',
    `${spec(2)}  old: { blueprint: blocklist, nodes: [box] }\n`,
  );
  const { code, stdout } = await cluster.shoal(['plan', '/root/old.yaml', '--on-nodes'], { check: false });
  t.equal(code, 7);
  t.match(stdout, 'The blueprint blocklist needs systemd, apt, and Python 3.10 or later');
});
