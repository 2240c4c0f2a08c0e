import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { sha256 } from '@shoal/common';
import type { Browser } from 'playwright-core';
import type { Test } from 'tap';
import { launchBrowser } from '../../../../browser/browser.js';
import { type Cluster, createCluster } from '../../../cluster/cluster.js';
import { javaOptions, serveFolder, serveKeycloak } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import { oauth2ProxyRelease } from '../../../cluster/oauth2-proxy.js';
import { ensureIdentityLayer, ensureLoginLayer } from '../../../machine/repository-layer.js';

// lb1 and lb2 each run haproxy, nginx-lb and oauth2-proxy. id1 runs the application, and Keycloak with all it needs.

/** Of all users, and the value of the secret `known`. */
export const password = 'only-for-this-test';
/** The end of a URL's origin, by load balancer. */
export const ports = { haproxy: '', 'nginx-lb': ':8444' } as const;
/** The entries of the directory. dora has no email address. */
export const entries: string = `dn: uid=dora,dc=example,dc=org
objectClass: inetOrgPerson
cn: Dora Fisher
sn: Fisher
userPassword: ${password}

dn: cn=ops,dc=example,dc=org
objectClass: groupOfNames
member: uid=dora,dc=example,dc=org
`;

/** Names that can't be compressed, so that a session with all of them needs more than one cookie. */
const teams = Array.from({ length: 40 }, (_, n) =>
  createHash('sha256').update(`${n}`).digest('hex').slice(0, 24),
);
const user = (username: string, groups: readonly string[], domain = 'example.org') => ({
  username,
  enabled: true,
  firstName: username,
  lastName: 'Fisher',
  email: `${username}@${domain}`,
  emailVerified: username !== 'ann',
  groups: groups.map((group) => `/${group}`),
  credentials: [{ type: 'password', value: password }],
});
const known = { secret: 'known' };
const realm = {
  directory: { service: 'ldap', suffix: 'dc=example,dc=org', password: { secret: 'reader' } },
  definition: {
    passwordPolicy: 'hashAlgorithm(pbkdf2-sha256) and hashIterations(1000)',
    groups: [
      ...['admins', ...teams].map((name) => ({ name })),
      { name: 'a', subGroups: [{ name: 'admins' }] },
    ],
    users: [
      user('ann', ['admins']),
      user('bob', ['a/admins']),
      user('max', ['admins', ...teams]),
      user('eve', ['admins'], 'elsewhere.example'),
    ],
    clients: [
      {
        clientId: 'by-hand',
        secret: known,
        redirectUris: Object.values(ports).map((port) => `https://docs.example${port}/oauth2/callback`),
      },
    ],
  },
};
const echo = `require('http').createServer(({ url, headers }, answer) =>
  answer.setHeader('Content-Type', 'text/plain').end(JSON.stringify({ url, headers }))).listen(8080)`;

/** The hosts, and a browser that reaches wiki.example and docs.example at `floating`. */
export interface Scene {
  readonly cluster: Cluster;
  readonly browser: Browser;
  /** An address that lb1 has at first. */
  readonly floating: string;
  /** These parameters of oauth2-proxy. */
  readonly download: { readonly url: string; readonly sha256: string };
  /** The parameter `downloadFrom` of Keycloak. */
  readonly downloadFrom: string;
}

/** Boots the hosts, which end with the test. Chromium runs in the network of the controller's host. */
export async function startScene(t: Test): Promise<Scene> {
  const [id1, lb, { mirror }] = await Promise.all([
    ensureIdentityLayer(),
    ensureLoginLayer(),
    keycloakFiles(),
  ]);
  const file = oauth2ProxyRelease();
  const cluster = await createCluster({
    nodes: ['id1', 'lb1', 'lb2'],
    layers: { id1, lb1: lb, lb2: lb },
    binds: { '/mnt/mirror': mirror, '/mnt/release': dirname(file) },
  });
  t.teardown(() => cluster.destroy());
  const { lab, controller } = cluster;
  const { address } = lab.host('id1');
  const floating = address.replace(/\d+$/, '200');
  for (const host of lab.hosts) await host.exec(`echo "${address} id.example" >> /etc/hosts`);
  await lab.host('lb1').exec(`ip address add ${floating}/32 dev host0`);
  await cluster.shoal(['secret', 'set', 'known'], { input: password });
  const program = join(t.testdir(), 'chromium');
  const rules = `MAP id.example ${address},MAP *.example ${floating}`;
  const options = `--ignore-certificate-errors --no-proxy-server --host-resolver-rules="${rules}"`;
  const script = `#!/bin/sh\nexec nsenter --net=/run/netns/${controller.namespace} /usr/bin/chromium ${options} "$@"\n`;
  await writeFile(program, script, { mode: 0o755 });
  return {
    cluster,
    browser: await launchBrowser(t, program),
    floating,
    download: {
      url: `${await serveFolder(controller, '/mnt/release', 8001)}/${basename(file)}`,
      sha256: sha256(await readFile(file)),
    },
    downloadFrom: await serveKeycloak(cluster),
  };
}

/** What a spec has besides the login for wiki.example/admin. */
export interface Additions {
  /** Also a login for the rest of wiki.example. */
  readonly everywhere?: boolean;
  /** The service `other`, which protects docs.example. */
  readonly other?: object;
}

/** The spec as JSON. */
export function specOf(scene: Scene, { everywhere = false, other }: Additions = {}): string {
  const nodes = ['lb1', 'lb2'];
  const tls = { certificate: 'public' };
  const login = { backend: 'sso', groups: ['admins', 'ops'] };
  const backends = {
    wiki: { service: 'wiki', port: 8080 },
    sso: { service: 'sso', port: 4180 },
    ...(other && { other: { service: 'other', port: 4190 } }),
  };
  const routes = [{ path: '/admin', backend: 'wiki', login }];
  const sites = [
    { hosts: ['wiki.example'], tls, backend: 'wiki', routes, ...(everywhere && { login }) },
    ...(everywhere ? [{ hosts: ['blog.example'], tls, backend: 'wiki', login }] : []),
    { hosts: ['docs.example'], tls, backend: 'wiki', ...(other && { login: { backend: 'other' } }) },
  ];
  const hosts = {
    db: ['postgresql.internal'],
    keycloak: ['keycloak.internal'],
    ldap: ['openldap.internal'],
    front: ['front.internal'],
    public: ['id.example', 'wiki.example', 'blog.example', 'docs.example'],
  };
  const certificates = Object.fromEntries(Object.entries(hosts).map(([name, hosts]) => [name, { hosts }]));
  const second = { tlsPort: 8444, adminPort: 9181 };
  const sso = { keycloak: 'id', realm: 'staff', ...scene.download, refreshAfter: '3s' };
  return JSON.stringify({
    cluster: 'shoal',
    rollout: { nodeDeadline: '20m' },
    create: { secrets: ['db', 'admin', 'reader'], certificates },
    services: {
      wiki: {
        blueprint: 'app',
        nodes: ['id1'],
        params: { package: 'curl', command: ['/usr/lib/shoal/node', '-e', echo], port: 8080 },
      },
      // Debian's package starts nginx on port 80, so that must be free.
      haproxy: { blueprint: 'haproxy', nodes, params: { backends, sites, listenPort: 81 } },
      'nginx-lb': { blueprint: 'nginx-lb', nodes, params: { backends, sites, ...second } },
      sso: { blueprint: 'oauth2-proxy', nodes, params: sso },
      ...(other && { other }),
      ...identityServices(scene),
    },
  });
}

function identityServices({ cluster, downloadFrom }: Scene): object {
  const on = (blueprint: string, params: object, needs: string[] = []) => ({
    blueprint,
    nodes: ['id1'],
    needs,
    params,
  });
  const tls = { serverName: 'keycloak.internal', ca: 'cluster', clientCertificate: { certificate: 'front' } };
  const id = {
    publicUrl: 'https://id.example',
    certificate: { certificate: 'keycloak' },
    database: { address: cluster.lab.host('id1').address },
    databasePassword: { secret: 'db' },
    adminPassword: { secret: 'admin' },
    automationSecret: known,
    realms: { staff: realm },
    version: '26.7.3',
    downloadFrom,
    javaOptions,
  };
  return {
    db: on('postgresql', {
      certificate: { certificate: 'db' },
      databases: { keycloak: { password: { secret: 'db' } } },
    }),
    ldap: on('openldap', {
      certificate: { certificate: 'ldap' },
      suffix: 'dc=example,dc=org',
      adminPassword: { secret: 'admin' },
      readerPassword: { secret: 'reader' },
    }),
    front: on('haproxy', {
      backends: { id: { service: 'id', port: 8443, tls } },
      sites: [{ hosts: ['id.example'], tls: { certificate: 'public' }, backend: 'id' }],
    }),
    id: on('keycloak', id, ['db', 'ldap', 'front']),
  };
}
