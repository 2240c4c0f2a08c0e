import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureDirectoryLayers } from '../directory/directory-lab.js';

// Redis, OpenLDAP and a shared folder, after a running node was removed from the cluster.

t.setTimeout(1_200_000);
const { installed } = await ensureDirectoryLayers();
const names = ['n1', 'n2', 'n3', 'n4'];
const cluster = await createCluster({
  nodes: names,
  layers: Object.fromEntries(names.map((name) => [name, installed])),
});
const { lab } = cluster;
t.teardown(async () => {
  if (!t.passing()) {
    const logs = 'journalctl -u "redis-*" -u "openldap-*" -u "files-*" -n 70 --no-pager';
    for (const node of cluster.nodes.filter(({ running }) => running))
      console.error(await on(node.name, logs));
    console.error(await cluster.journals());
  }
  await cluster.destroy();
});
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 2000 });
const on = async (node: string, command: string | string[]) =>
  (await lab.host(node).exec(command)).stdout.trim();

function apply(nodes: string): Promise<unknown> {
  const spec = `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 10m, gate: { observe: 0s } }
create:
  secrets: [password]
  certificates: { inner: { hosts: [openldap.internal, redis.internal, files.internal] } }
services:
  cache: { blueprint: redis, nodes: [${nodes}], params: { certificate: &inner { certificate: inner }, password: &password { secret: password } } }
  ldap: { blueprint: openldap, nodes: [${nodes}], params: { certificate: *inner, adminPassword: *password, suffix: o=shop } }
  pages: { blueprint: files, nodes: [${nodes}], params: { certificate: *inner, folders: { up: { path: /srv/up, shared: true } } } }
`;
  return cluster.apply(spec, 'a test', { timeoutMs: 600_000 });
}

const redisLogin = (port: number) =>
  `import local, redis; redis.Redis(to, ${port}, username="shoal", password=local.secret(), ssl=True, ssl_ca_certs="../ca.pem").ping()`;
/** What a node's own programs do on the node at `to`, with their key or their password. */
const calls = {
  redis: ['redis/cache', redisLogin(6379)],
  sentinel: ['redis/cache', redisLogin(26379)],
  'redis monitor': ['redis/cache', 'import local; local.CALLS.ask(to, "state")'],
  slapd: [
    'openldap/ldap',
    `import ldap, node; ldap.set_option(ldap.OPT_X_TLS_CACERTFILE, "../ca.pem")
ldap.initialize(node.replication_url(to)).simple_bind_s("cn=replicator,cn=Monitor", node.replicator_password.used())`,
  ],
  'openldap monitor': ['openldap/ldap', 'import node; node.calls.ask(to, "password")'],
  'files monitor': ['files/pages', 'import settings; settings.CALLS.ask(to, "hello")'],
};

async function access(from: string, to: string): Promise<string[]> {
  const allowed: string[] = [];
  for (const [name, [folder, code]] of Object.entries(calls)) {
    const command = [
      'env',
      '-C',
      `/etc/shoal-${folder}/program`,
      'python3',
      '-Bc',
      `to = "${lab.host(to).address}"\n${code}`,
    ];
    if ((await lab.host(from).exec(command, { check: false })).code === 0) allowed.push(name);
  }
  return allowed;
}

/** Writes a word to all three services. */
async function write(node: string, word: string): Promise<void> {
  await until(
    'a write to Redis',
    async () => (await on(node, `redis-cache cli set ${word} ${word}`)) === 'OK',
  );
  await on(
    node,
    `printf 'dn: ou=${word},o=shop\\nobjectClass: organizationalUnit\\nou: ${word}\\n' > /tmp/${word}.ldif && openldap-ldap import /tmp/${word}.ldif && touch /srv/up/${word}`,
  );
}

/** How many of the three services have the word on this node. */
async function copies(node: string, word: string): Promise<number> {
  const reads = [`redis-cache cli get ${word}`, 'openldap-ldap export', 'ls /srv/up'];
  return (await Promise.all(reads.map((read) => on(node, read)))).filter((text) => text.includes(word))
    .length;
}

t.test('a node has access to its peers', { bail: true }, async (t) => {
  await apply('n1, n2, n3');
  t.strictSame(await access('n3', 'n1'), Object.keys(calls));
  await write('n1', 'before');
  await until('the copies', async () => (await copies('n3', 'before')) === 3);
});

t.test('it loses that when it is removed, and the others keep replicating', { bail: true }, async (t) => {
  const pids = () =>
    Promise.all(['redis-cache', 'openldap-ldap'].map((unit) => lab.host('n1').mainPid(unit)));
  const before = await pids();
  await cluster.shoal(['node', 'rm', 'n3']);
  await apply('n1, n2');
  const began = performance.now();
  for (const node of ['n1', 'n2'])
    await until(`${node} to refuse it`, async () => (await access('n3', node)).length === 0);
  t.comment(`shut out ${Math.round((performance.now() - began) / 1000)} s after the rollout`);
  t.strictSame(await access('n2', 'n1'), Object.keys(calls));
  await until(
    'its last connections to end',
    async () => (await on('n3', 'ss -HOtnp state established dport = 8391 | grep -c slapd || true')) === '0',
  );
  await write('n1', 'later');
  await until('the copies', async () => (await copies('n2', 'later')) === 3);
  t.equal(await copies('n3', 'later'), 0);
  t.strictSame(await pids(), before, 'without a restart');
});

t.test('with the new passwords, a node joins, and Redis fails over', async (t) => {
  await apply('n1, n2, n4');
  await until('the copies', async () => (await copies('n4', 'later')) === 3);
  await until('a possible failover', async () => (await on('n1', 'redis-cache status')).length > 0);
  await lab.host('n1').powerCut();
  const primary = await until('a new primary', async () => {
    for (const node of ['n2', 'n4'])
      if ((await on(node, 'redis-cache cli role')).startsWith('master')) return node;
    return undefined;
  });
  await write(primary, 'newest');
  await lab.host('n1').boot();
  await t.resolves(until('the returned node', async () => (await copies('n1', 'newest')) === 3));
});
