import { version } from '@shoal/common';
import t from 'tap';
import { lastRelease } from '../../cluster/released-packages.js';
import { sharedBackups } from '../../machine/shared-backups.js';
import { DirectoryLab, ensureDirectoryLayers } from '../directory/directory-lab.js';
import { redisSubject } from '../directory/directory-redis-subject.js';
import { createReleasedCluster } from './released-cluster.js';

// Two Redis services, OpenLDAP and a shared folder of the previous release share one certificate. They are upgraded while
// clients write to Redis. Then no certificate but a service's own gets an answer from its monitors.

t.setTimeout(1_500_000);
const servers = ['n1', 'n2', 'n3'];
const { installed } = await ensureDirectoryLayers();
const cluster = await createReleasedCluster(t, lastRelease, {
  nodes: [...servers, 'app'],
  layers: Object.fromEntries([...servers, 'app'].map((name) => [name, installed])),
  shared: { '/mnt/backups': sharedBackups() },
});
const { lab, type } = cluster;
const directory = new DirectoryLab(cluster);
const redis = redisSubject(directory);
const shared = 'certificate: { certificate: cache }, hostname: redis.internal';
const password = '{ secret: cache-password }';
const ports = 'listenPort: 7379, sentinelPort: 27379, tunnelPort: 17379, healthPort: 9379, peerPort: 9380';
const services = `other: { blueprint: redis, nodes: [n1], params: { ${shared}, password: ${password}, ${ports} } }
ldap: { blueprint: openldap, nodes: [n1, n2], params: { ${shared}, adminPassword: ${password}, suffix: o=shop } }
pages: { blueprint: files, nodes: [n1, n2], params: { ${shared}, folders: { up: { path: /srv/up, shared: true } } } }
`;
/** Each service's folder, and a question that only peers may ask its monitor. */
const monitors = {
  cache: ['/etc/shoal-redis/cache', 'invitation'],
  other: ['/etc/shoal-redis/other', 'invitation'],
  ldap: ['/etc/shoal-openldap/ldap', 'password'],
  pages: ['/etc/shoal-files/pages', 'hello'],
} as const;
const probe = `import http.client, json, ssl, sys
address, own, key, question = sys.argv[1:]
context = ssl.create_default_context(cafile=f"{own}/ca.pem")
context.load_cert_chain(f"{key}/node.pem")
port = json.load(open(f"{own}/settings.json"))["peerPort"]
connection = http.client.HTTPSConnection(address, port, context=context, timeout=10)
connection.request("POST", f"/{question}", "null")
print(connection.getresponse().status)`;

/** For each monitor on n1, the services whose keys it accepts. */
async function accepted(): Promise<string[]> {
  const [host, lines] = [lab.host('n1'), [] as string[]];
  for (const [service, [folder, question]] of Object.entries(monitors)) {
    const owners: string[] = [];
    for (const [owner, [key]] of Object.entries(monitors)) {
      const { stdout } = await host.exec(['python3', '-c', probe, host.address, folder, key, question]);
      if (stdout.trim() === '200') owners.push(owner);
    }
    lines.push(`${service}: ${owners.join(' ')}`);
  }
  return lines;
}

const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 180_000, intervalMs: 3000 });
const serverPids = () => Promise.all(servers.map((node) => lab.host(node).mainPid('redis-cache-server')));

await t.test('before the upgrade, each of them is a peer of all', { bail: true }, async (t) => {
  await directory.apply([redis.spec(servers), { secrets: [], certificates: [], services }]);
  await redis.settled(servers);
  t.same(
    await accepted(),
    Object.keys(monitors).map((service) => `${service}: cache other ldap pages`),
  );
});

await t.test(
  'after it, each accepts only its own key, and no write has failed',
  { bail: true },
  async (t) => {
    const pids = await serverPids();
    const own = Object.keys(monitors).map((service) => `${service}: ${service}`);
    const seen = await redis.loadDuring(async () => {
      t.equal((await type(`shoal upgrade /opt/new/shoal*_${version}_*.deb --yes`)).code, 0);
      t.equal((await type('shoal blueprint update cache other ldap pages --yes')).code, 0);
      await until('the refusals', async () => {
        const found = (await accepted()).join('\n');
        return found === own.join('\n') || Promise.reject(new Error(found));
      });
    }, servers);
    t.comment(JSON.stringify(seen.byClient));
    t.match(seen, { failed: 0, lost: 0 });
    t.same(await serverPids(), pids);
  },
);

await t.test('they still replicate, and Redis can switch over', async (t) => {
  await redis.settled(servers);
  t.equal((await redis.command('n1', 'switchover')).code, 0);
  const entry = String.raw`dn: ou=later,o=shop\nobjectClass: organizationalUnit\nou: later\n`;
  await lab
    .host('n1')
    .exec(`printf '${entry}' > /tmp/a.ldif && openldap-ldap import /tmp/a.ldif && touch /srv/up/later`);
  await until('the copies', () =>
    lab.host('n2').exec('openldap-ldap export | grep ou=later && ls /srv/up/later'),
  );
  await type('shoal status');
});
