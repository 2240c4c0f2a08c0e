import { basename, dirname } from 'node:path';
import type { Cluster } from '../../cluster/cluster.js';
import { javaOptions, serveFolder, serveKeycloak } from '../../cluster/identity.js';
import { keycloakFiles } from '../../cluster/keycloak.js';
import { oauth2ProxyPackage } from '../../cluster/oauth2-proxy.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import type { Host } from '../../machine/host.js';
import { ensureLoginLayer } from '../../machine/repository-layer.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';
import { ensureProtectionLayers } from '../protection/protection-layer.js';

const protection = async (): Promise<string> => (await ensureProtectionLayers()).installed;
const containers = async (): Promise<string> => (await ensureContainersLayers()).installed;
// Without the packages, so that Debian's own servers would start.
const directory = async (): Promise<string> => (await ensureDirectoryLayers()).bare;

/** The layers of each host on plain Debian. */
export const plainLayers: Record<HostName, () => Promise<string>> = {
  edge: protection,
  gateway: protection,
  legacy: ensureLoginLayer,
  nameserver: protection,
  store: directory,
  cache: directory,
  box: containers,
  registry: containers,
  db: ensurePostgresqlLayers,
  id: ensurePostgresqlLayers,
};

/** What the cases install, for a repository that serves all their nodes. The base has nginx, HAProxy and nftables. */
export const casePackages: readonly string[] = [
  'keepalived crowdsec python3-dnspython unzip zstd',
  'slapd ldap-utils python3-ldap redis-server python3-redis stunnel4 syncthing runc podman iptables',
  'postgresql etcd-server python3-etcd patroni pgbackrest default-jre-headless',
].flatMap((names) => names.split(' '));

/** A host of these cases. */
export type HostName =
  'edge' | 'gateway' | 'legacy' | 'nameserver' | 'store' | 'cache' | 'box' | 'registry' | 'db' | 'id';

/** The client's host, its command, and a part of the answer. */
export type Client = readonly [host: string, command: string, expected: string];

/** A service, which is named after its blueprint, and how a client sees that it has these parameters. */
export interface Case {
  readonly node: HostName;
  readonly needs?: readonly string[];
  readonly params: object;
  readonly client: Client;
}

/** Blueprints that are tested together. */
export interface Group {
  /** Refusals are tried on the first one. */
  readonly nodes: readonly [HostName, ...HostName[]];
  /** Hosts with other servers, and without Shoal. */
  readonly spares: readonly HostName[];
  binds?(): Promise<Record<string, string>>;
  /** Starts those servers. The result gives the cases by blueprint, for round 1 and 2. */
  start(cluster: Cluster): Promise<(round: number) => Record<string, Case>>;
}

/** The value of the secret `password`. */
export const password = 'only-for-this-test';
const secret = { secret: 'password' };
const certificate = { certificate: 'inner' };
const signingKey = { signingKey: 'login' };

/** What the cases refer to in a spec. */
export const declarations: object = {
  create: {
    certificates: {
      inner: { hosts: ['openldap.internal', 'redis.internal', 'files.internal', 'postgresql.internal'] },
      id: { hosts: ['keycloak.internal'] },
    },
  },
  signingKeys: { login: {} },
};

async function startNameserver(host: Host, key: string): Promise<void> {
  await host.write(
    '/etc/bind/named.conf',
    `options { directory "/var/cache/bind"; recursion no; dnssec-validation no; notify no; };
controls { };
key key { algorithm hmac-sha256; secret "${key}"; };
zone "shop.test" { type primary; file "shop.test"; allow-update { key key; }; };
`,
  );
  await host.write(
    '/var/cache/bind/shop.test',
    `$TTL 60\n@ SOA ns admin 1 60 60 600 5\n@ NS ns\nns A ${host.address}\n`,
  );
  await host.exec('systemctl enable --now named');
}

const edge: Group = {
  nodes: ['gateway', 'edge', 'legacy'],
  spares: ['nameserver'],
  binds: async () => ({ '/mnt/conda': dirname(oauth2ProxyPackage()) }),
  async start({ lab, shoal, controller }) {
    const key = btoa('only for this test');
    await shoal(['secret', 'set', 'tsig'], { input: key });
    await startNameserver(lab.host('nameserver'), key);
    const url = `${await serveFolder(controller, '/mnt/conda', 8001)}/${basename(oauth2ProxyPackage())}`;
    const { address } = lab.host('edge');
    const floating = (round: number): string => address.replace(/\d+$/, `20${round}`);
    const issuer = 'https://id.shop.test';
    return (round) => ({
      nginx: {
        node: 'edge',
        params: { listenPort: 8080, body: `round ${round}` },
        client: ['gateway', 'curl -s edge:8080', `round ${round}`],
      },
      haproxy: {
        node: 'edge',
        needs: ['nginx'],
        params: { service: 'nginx', maxConnections: 400 + round },
        client: ['controller', 'curl -s edge', `round ${round}`],
      },
      keepalived: {
        node: 'edge',
        needs: ['haproxy'],
        params: { service: 'haproxy', addresses: [floating(round)] },
        client: ['controller', `curl -sm 2 ${floating(round)}`, `round ${round}`],
      },
      'dns-failover': {
        node: 'edge',
        needs: ['haproxy'],
        params: {
          service: 'haproxy',
          names: [`www${round}.shop.test`],
          servers: [lab.host('nameserver').address],
          zone: 'shop.test',
          keyName: 'key',
          secret: { secret: 'tsig' },
        },
        client: ['nameserver', `dig +short @127.0.0.1 www${round}.shop.test`, address],
      },
      blocklist: {
        node: 'edge',
        params: { floodRate: 100 + round },
        client: [
          'edge',
          `curl -sf 127.0.0.1:8470/crowdsec && { shoal ban add 192.0.2.${round} --local >&2; nft list table inet shoal-blocklist-blocklist; }`,
          `192.0.2.${round}`,
        ],
      },
      'nginx-lb': {
        node: 'gateway',
        needs: ['nginx'],
        params: {
          service: 'nginx',
          listenPort: 80 + round,
          trustedProxies: ['192.0.2.1'],
          backends: { web: { service: 'nginx', port: 8080 } },
          tcp: [{ listenPort: 90 + round, backend: 'web' }],
        },
        client: [
          'controller',
          `curl -sf gateway:8${round} >&2 && curl -s gateway:9${round}`,
          `round ${round}`,
        ],
      },
      jwks: {
        node: 'gateway',
        params: { signingKey, path: `/etc/keys${round}.json` },
        client: ['gateway', `cat /etc/keys${round}.json`, '"kid"'],
      },
      app: {
        node: 'gateway',
        params: {
          package: 'python3',
          command: ['python3', '-m', 'http.server', '8090', '--directory', '/run/shoal-app/app'],
          port: 8090,
          files: { page: `round ${round}` },
        },
        client: ['controller', 'curl -s gateway:8090/page', `round ${round}`],
      },
      'oauth2-proxy': {
        node: 'legacy',
        params: {
          url,
          issuer,
          endpoints: { authorization: `${issuer}/login`, token: `${issuer}/token`, jwks: `${issuer}/keys` },
          clientId: `shop${round}`,
          clientSecret: secret,
          emailDomains: ['shop.test'],
        },
        client: ['gateway', 'curl -si legacy:4180/oauth2/start', `client_id=shop${round}&`],
      },
    });
  },
};

const data: Group = {
  nodes: ['store', 'cache', 'box'],
  spares: ['registry'],
  async start({ lab, shoal }) {
    const registry = await startRegistry(lab.host('registry'));
    for (const version of ['1', '2']) await registry.push(await buildImage({ version }), `web:${version}`);
    await shoal(['secret', 'set', 'registry'], { input: registry.password });
    const ldap: Client = [
      'store',
      `LDAPCONF=/etc/shoal-openldap-client/openldap-client/ldap.conf ldapwhoami -xD cn=admin,o=test -w ${password}`,
      'dn:cn=admin,o=test',
    ];
    const redis = (round: number): Client => [
      'store',
      `bash -c 'exec 3<>/dev/tcp/127.0.0.1/700${round}; printf "AUTH ${password}\\r\\nSET a b\\r\\nPING\\r\\n" >&3; timeout 5 head -3 <&3' | tr -d '\\r\\n'`,
      '+OK+OK+PONG',
    ];
    return (round) => ({
      openldap: {
        node: 'store',
        params: {
          certificate,
          suffix: 'o=test',
          adminPassword: secret,
          tlsPort: 630 + round,
          passwordPolicy: { history: round },
        },
        client: ldap,
      },
      'openldap-client': {
        node: 'store',
        needs: ['openldap'],
        params: { service: 'openldap', certificate, tlsPort: 630 + round },
        client: ldap,
      },
      redis: {
        node: 'cache',
        params: { certificate, password: secret, backupsKept: round },
        client: redis(round),
      },
      'redis-client': {
        node: 'store',
        needs: ['redis'],
        params: { service: 'redis', certificate, tunnelPort: 7000 + round },
        client: redis(round),
      },
      files: {
        node: 'store',
        params: {
          certificate,
          folders: {
            uploads: { path: '/srv/uploads', shared: true },
            pages: { path: '/srv/pages', files: { page: `round ${round}` } },
          },
        },
        client: ['store', 'cat /srv/pages/page', `round ${round}`],
      },
      container: {
        node: 'box',
        params: {
          image: `${registry.address}/web:${round}`,
          port: 8080,
          registry: { username: registry.username, password: { secret: 'registry' }, ca: registry.ca },
        },
        client: ['controller', 'curl -s box:8080', `"version":"${round}"`],
      },
    });
  },
};

const identity: Group = {
  nodes: ['id', 'db'],
  spares: [],
  binds: async () => ({ '/mnt/mirror': (await keycloakFiles()).mirror }),
  async start(cluster) {
    const downloadFrom = await serveKeycloak(cluster);
    const { address } = cluster.lab.host('db');
    const login = { password: secret };
    return (round) => ({
      postgresql: {
        node: 'db',
        params: { certificate, databases: { keycloak: login, [`app${round}`]: login } },
        client: [
          'db',
          `PGPASSWORD=${password} psql -Ath ${address} -U app${round} -c 'select user'`,
          `app${round}`,
        ],
      },
      keycloak: {
        node: 'id',
        needs: ['postgresql'],
        params: {
          version: '26.7.3',
          downloadFrom,
          javaOptions,
          publicUrl: `https://id${round}.shop.test`,
          certificate: { certificate: 'id' },
          database: { address, port: 5432 },
          databasePassword: secret,
          adminPassword: secret,
          automationSecret: secret,
          realms: { shop: { signingKey } },
        },
        client: [
          'id',
          `curl -sk https://${cluster.lab.host('id').address}:8443/realms/shop/.well-known/openid-configuration`,
          `"issuer":"https://id${round}.shop.test/realms/shop"`,
        ],
      },
    });
  },
};

/** All built-in blueprints, except KrakenD's and those for adoption. */
export const groups: Record<'edge' | 'data' | 'identity', Group> = { edge, data, identity };
