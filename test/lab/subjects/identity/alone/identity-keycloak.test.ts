import t from 'tap';
import { type Changes, IdentityCluster, javaOptions, password, user } from '../../../cluster/identity.js';
import { assertLogsKept, files, journal } from '../../../cluster/kept-logs.js';
import type { Host } from '../../../machine/host.js';

// The blueprint keycloak on one node: bad input, the adoption of a stand-alone server, and realms that people also change.

t.setTimeout(3_600_000);
const identity = await IdentityCluster.start(['node1']);
const { cluster } = identity;
const node = cluster.lab.host('node1');
t.teardown(async () => {
  if (!t.passing()) console.error(await identity.journals());
  await cluster.destroy();
});

const id = 'services.id.params';
const demo = `${id}.realms.demo`;
const adoption = { [`${id}.adopt`]: 'keycloak.service' };
const refusal = async (changes: Changes, ...words: string[]): Promise<string> => {
  const { code, text } = await identity.run(changes, ...(words.length > 0 ? words : ['apply', '--yes']));
  return code === 0 ? 'accepted' : text;
};
const asSuperuser = (statement: string) =>
  node.exec(['runuser', '-u', 'postgres', '--', 'psql', '-Atc', statement]);

/** Calls the admin API below `/admin/realms`, as the stand-alone server's administrator. */
async function admin(method: string, path: string, body: object | null = null): Promise<string> {
  const program = `import json, ssl, sys, urllib.parse, urllib.request as web
origin, password, method, path, body = sys.argv[1:]
def send(path, **more): return web.urlopen(web.Request(origin + path, **more), context=ssl.create_default_context(cafile="/etc/shoal-keycloak/id/ca.pem")).read()
form = urllib.parse.urlencode({"grant_type": "password", "client_id": "admin-cli", "username": "old-admin", "password": password})
token = json.loads(send("/realms/master/protocol/openid-connect/token", data=form.encode()))["access_token"]
headers = {"Authorization": "Bearer " + token, "Content-Type": "application/json"}
print(send("/admin/realms" + path, method=method, headers=headers, data=None if body == "null" else body.encode()).decode())`;
  const words = [`https://${node.address}:8443`, 'old password', method, path, JSON.stringify(body)];
  return (await node.exec(['python3', '-c', program, ...words], { timeoutMs: 300_000 })).stdout;
}

const staffClients = Array.from({ length: 100 }, (_, index) => ({
  clientId: `app-${index}`,
  secret: `secret-of-app-${index}`,
  directAccessGrantsEnabled: true,
}));

/** Keycloak by hand: its own database in a file, another public name, and a realm with a user. */
async function startStandAlone(): Promise<void> {
  const client = { clientId: 'app', publicClient: true, redirectUris: ['https://app.example.com/callback'] };
  const attributes = { frontendUrl: 'https://old.example.com' };
  await node.exec(`set -e; useradd -r sso; mkdir -p /opt/keycloak/data/import
    tar -xzf /mnt/mirror/org/keycloak/*/26.7.3/*.tar.gz --strip-components=1 -C /opt/keycloak`);
  const realm = {
    realm: 'demo',
    enabled: true,
    displayName: 'Old',
    attributes,
    clients: [client],
    users: [user],
  };
  // Keycloak replaces variables in the files that it imports.
  for (const one of [realm, { realm: 'staff', enabled: true, clients: staffClients, users: [user] }]) {
    const text = JSON.stringify(one).replaceAll('$', '\\u0024');
    await node.write(`/opt/keycloak/data/import/${one.realm}.json`, text);
  }
  await node.write(
    '/etc/systemd/system/keycloak.service',
    `[Service]
User=sso
Environment="JAVA_OPTS_APPEND=${javaOptions.join(' ')}" LANG=C.UTF-8
Environment=KC_BOOTSTRAP_ADMIN_USERNAME=old-admin "KC_BOOTSTRAP_ADMIN_PASSWORD=old password"
ExecStart=/opt/keycloak/bin/kc.sh start --db dev-file --http-enabled=true --hostname=old.example.com --import-realm
[Install]
WantedBy=multi-user.target
`,
  );
  await node.exec('chown -R sso /opt/keycloak && systemctl enable --now keycloak');
}

async function oldKeys(): Promise<string[]> {
  const { body } = await cluster.lab.fetch(
    `http://${node.address}:8080/realms/demo/protocol/openid-connect/certs`,
  );
  return (JSON.parse(body) as { keys: { kid: string }[] }).keys.map(({ kid }) => kid);
}
const standAloneKeys = (): Promise<string[]> =>
  cluster.lab.waitFor(oldKeys, { what: 'the stand-alone Keycloak', timeoutMs: 600_000, intervalMs: 3000 });

t.test('the database and the load balancer are set up', { bail: true }, async (t) => {
  await cluster.shoal(['secret', 'set', 'db-password'], { input: password });
  await node.exec('mkdir -p /usr/share/man/man1');
  await node.install('default-jre-headless');
  await startStandAlone();
  const withoutKeycloak = { 'services.id': undefined, 'services.lb.params.backends.login.service': 'db' };
  await identity.apply({
    ...Object.fromEntries(['db', 'lb', 'id'].map((name) => [`services.${name}.nodes`, ['node1']])),
    'rollout.gate': { observe: '0s' },
    [demo]: { signingKey: { signingKey: 'demo' } },
    ...withoutKeycloak,
  });
  identity.forget(withoutKeycloak);
  await t.resolves(standAloneKeys());
});

t.test('bad input names its cause, and leaves the stand-alone server alone', async (t) => {
  const pid = await node.mainPid('keycloak');
  const refused = (changes: Changes) => refusal({ ...adoption, ...changes });
  t.match(await refusal({ [`${id}.internalName`]: 'other.internal' }, 'plan'), /"keycloak".*other\.internal/);
  t.match(await refusal({ [`${id}.version`]: '26.9.9' }, 'plan'), "the checksum of 26.9.9 isn't known");

  await node.exec(`echo 'MemTotal: 1000000 kB' > /root/meminfo && mount --bind /root/meminfo /proc/meminfo`);
  t.match(await refused({}), 'Keycloak needs 1280 MiB of memory, but this host has 976 MiB');
  await node.exec('umount /proc/meminfo');

  t.match(await refused({ [`${id}.javaHome`]: '/opt/java' }), 'There is no Java at /opt/java/bin/java');
  // Debian 12 has no Java before 17, so this only has the file that names its version.
  await node.exec(
    `install -D /bin/false /opt/java/bin/java && echo 'JAVA_VERSION="1.8.0_402"' > /opt/java/release`,
  );
  t.match(await refused({ [`${id}.javaHome`]: '/opt/java' }), 'is Java 8. Install Java 17 or newer');

  await cluster.shoal(['secret', 'set', 'wrong-password'], { input: 'wrong' });
  t.match(
    await refused({ [`${id}.databasePassword`]: { secret: 'wrong-password' } }),
    /can't use the database: .*authentication failed/,
  );
  t.match(
    await refused({ [`${id}.database.host`]: 'other.internal' }),
    /does not match host name "other.internal"/,
  );
  await asSuperuser('alter database keycloak set default_transaction_read_only = on');
  t.match(await refused({}), "Keycloak can't use the database: it is read-only");
  await asSuperuser('alter database keycloak reset default_transaction_read_only');
  t.equal(await node.mainPid('keycloak'), pid);
});

t.test(
  'a stand-alone Keycloak is adopted with its users and keys, under a new name',
  { bail: true },
  async (t) => {
    const before = await standAloneKeys();
    const begun = performance.now();
    t.match(await identity.apply(adoption), 'Imported the realms demo, master');
    const { keys } = await identity.works();
    t.comment(
      `adoption: first login under the new name after ${((performance.now() - begun) / 1000).toFixed(0)} s`,
    );
    t.ok(before.includes(keys[0] ?? ''), 'its own key signs until validators know the new one');
    t.equal((await node.exec('systemctl is-enabled keycloak', { check: false })).stdout, 'disabled\n');
    t.match(await admin('GET', '/demo'), '"displayName":"Old"', 'its administrator can log in');
    t.same(JSON.parse(await admin('GET', '/master/clients?clientId=shoal&search=true')).length, 1);
  },
);

t.test('a full export becomes a realm through a secret, and is changed there', async (t) => {
  await node.exec(
    `cd /opt/keycloak; JAVA_OPTS_APPEND='${javaOptions.join(' ')}' LANG=C.UTF-8 runuser -u sso -- \\
    bin/kc.sh export --optimized --realm staff --file data/staff.json`,
    { timeoutMs: 600_000 },
  );
  const exported = (await node.exec('cat /opt/keycloak/data/staff.json')).stdout;
  t.ok(exported.length > 128 * 1024, `it has ${exported.length} characters`);
  const applyFile = async (text: string) => {
    await cluster.controller.write('/root/staff.json', text, 0o600);
    await cluster.shoal(['secret', 'set', 'staff-realm', '--file', '/root/staff.json']);
    return identity.apply({ [`${id}.realms.staff`]: { definition: { secret: 'staff-realm' } } });
  };
  const logIn = async (secret: string) => {
    const client = { grant_type: 'password', client_id: 'app-7', client_secret: secret };
    const form = new URLSearchParams({ ...client, username: 'demo', password });
    const url = `https://${node.address}:8443/realms/staff/protocol/openid-connect/token`;
    return (
      await node.exec(['curl', '-s', '--cacert', '/etc/shoal-keycloak/id/ca.pem', '-d', `${form}`, url])
    ).stdout;
  };
  await admin('DELETE', '/staff');
  await applyFile(exported);
  t.match(await logIn('secret-of-app-7'), 'access_token');
  t.notMatch(await applyFile(exported.replace('"secret-of-app-7"', '"changed-secret"')), 'changed-secret');
  t.match(await logIn('changed-secret'), 'access_token');
  t.match(await identity.command(node, 'status'), { code: 0, text: 'The realms match the spec' });
});

t.test('what people set in Keycloak is compared, and only overwritten on request', async (t) => {
  const titled = (displayName: string, more: object = {}) => ({
    [`${demo}.definition`]: { displayName, ...more },
  });
  t.match(
    await refusal(titled('One'), 'plan', '--on-nodes'),
    'would overwrite what somebody set in Keycloak: displayName',
  );
  await identity.apply({ ...titled('One'), [`${demo}.overwrite`]: true });
  await identity.apply({ [`${demo}.overwrite`]: false });
  await admin('PUT', '/demo', { displayName: 'By hand' });
  const clients = [{ clientId: 'new', secret: password }];
  // The protection would refuse the logins of later tests, if they overlap.
  await identity.apply(titled('One', { displayNameHtml: 'New', clients, bruteForceProtected: false }));
  t.match(JSON.parse(await admin('GET', '/demo')), { displayName: 'By hand', displayNameHtml: 'New' });
  t.equal(JSON.parse(await admin('GET', '/demo/clients?clientId=new'))[0].secret, password);
  await identity.notice(/realm demo was changed in Keycloak: displayName/);
  t.match(await refusal(titled('Two')), 'would overwrite what somebody set');
  t.match(await identity.command(node, 'reset', '--yes'), { code: 0, text: 'set displayName' });
  t.match(await identity.command(node, 'status'), { code: 0, text: 'The realms match the spec' });
});

t.test(
  'a realm file from an older major version is refused in the spec, and migrated by import',
  async (t) => {
    const realm = { realm: 'old', enabled: true, keycloakVersion: '21.1.2', clients: [{ clientId: 'app' }] };
    const inSpec = { [`${id}.realms.old`]: { definition: JSON.stringify(realm) } };
    t.match(await refusal(inSpec, 'plan', '--on-nodes'), /from Keycloak 21.1.2.*keycloak-id import FILE/);
    await node.write('/root/old.json', JSON.stringify(realm), 0o600);
    t.match(await identity.command(node, 'import', '/root/old.json'), {
      code: 0,
      text: 'realm old: created',
    });
    t.match(await identity.command(node, 'import', '/root/old.json'), {
      code: 1,
      text: 'The realm old exists',
    });
  },
);

t.test(
  "changes that Keycloak doesn't know, or can't roll out, are refused while it keeps running",
  async (t) => {
    const pid = await node.mainPid('keycloak-id');
    t.match(
      await refusal({ [`${id}.settings`]: { 'log-levle': 'warn' } }),
      'settings.log-levle: Keycloak 26.7.3 has no',
    );
    const text = await refusal({ [`${id}.settings`]: { 'cache-embedded-mtls-enabled': false } });
    t.match(text, /can't make this change while node1 runs: .*mtls.*It needs downtime/i);
    t.equal(await node.mainPid('keycloak-id'), pid);
  },
);

t.test('no log line is lost or stored twice through a rotation, a restart and a power cut', (t) => {
  const access = '/var/log/shoal-keycloak/id/access';
  const logs = [
    { host: node, service: 'id', source: 'keycloak', print: journal('keycloak-id') },
    { host: node, service: 'id', source: 'access', print: files(access) },
  ];
  return assertLogsKept(t, cluster, logs, async () => {
    await identity.works();
    // Keycloak renames the file like this at midnight.
    await node.exec(`mv ${access}.log ${access}.2026-01-01.log && journalctl --rotate`);
    await node.exec('systemctl restart keycloak-id', { timeoutMs: 600_000 });
    await identity.works();
    await node.powerCut();
    await node.boot();
    await identity.works();
  });
});

/** A request through the load balancer. */
async function visit(from: Host, path: string, ...more: string[]): Promise<{ status: string; body: string }> {
  await from.write('/root/ca.pem', (await cluster.shoal(['certificate', 'ca'])).stdout);
  const route = ['--cacert', '/root/ca.pem', '--resolve', `id.example.com:443:${node.address}`];
  const { stdout } = await from.exec([
    'curl',
    '-s',
    // With HTTP/2, HAProxy resets a stream that it refuses before its body has come, and curl drops the answer.
    '--http1.1',
    '-w',
    '%{http_code}',
    ...route,
    ...more,
    `https://id.example.com${path}`,
  ]);
  return { status: stdout.slice(-3), body: stdout.slice(0, -3) };
}

t.test('a list of networks closes the administration, after naming whom it locks out', async (t) => {
  const { controller } = cluster;
  const form = 'grant_type=password&client_id=admin-cli&username=old-admin&password=old+password';
  const logIn = (from: Host) => visit(from, '/realms/master/protocol/openid-connect/token', '-d', form);
  t.equal((await logIn(controller)).status, '200', 'it has a private address');
  const onlyNodes = { [`${id}.adminNetworks`]: ['nodes'] };
  const isNamed = async () =>
    new RegExp(`came\\s+from[\\s\\d.,]+${controller.address}\\b`).test(
      (await identity.run(onlyNodes, 'plan')).text,
    );
  await cluster.lab.waitFor(isNamed, { what: 'the admin in the plan', timeoutMs: 120_000, intervalMs: 3000 });
  t.match(await refusal(onlyNodes, 'apply'), 'This change needs confirmation');

  const [pid, logins] = [await node.mainPid('keycloak-id'), await identity.startLogins({ perSecond: 1 })];
  await identity.apply(onlyNodes);
  t.same((await logins.stop()).reasons, {});
  t.equal(await node.mainPid('keycloak-id'), pid);
  t.equal((await logIn(controller)).status, '403');
  t.equal((await visit(controller, '/admin/master/console/')).status, '403');
  t.equal((await visit(controller, '/realms/demo/account/')).status, '200');
  t.equal((await logIn(node)).status, '200');
});

t.test('providers and themes only change with a revision, and can be undone', async (t) => {
  /** The theme `folder`, and a provider with the theme `jar`. */
  const write = (host: Host, text: string) =>
    host.exec(`set -e; mkdir -p /srv/ext/providers /srv/ext/themes/folder/login/resources; cd /srv/ext
      echo parent=base > themes/folder/login/theme.properties; printf ${text} > themes/folder/login/resources/a.css`);
  const jar = `import zipfile
with zipfile.ZipFile("/srv/ext/providers/theme.jar", "w") as jar:
    jar.writestr("META-INF/keycloak-themes.json", '{"themes":[{"name":"jar","types":["login"]}]}')
    jar.writestr("theme/jar/login/theme.properties", "parent=base")
    jar.writestr("theme/jar/login/resources/a.css", "provided")`;
  async function served(theme: string): Promise<string> {
    await identity.works();
    const [resources] = /\/resources\/\w+\//.exec((await visit(node, '/admin/master/console/')).body) ?? [];
    const { status, body } = await visit(node, `${resources}login/${theme}/a.css`);
    return status === '200' ? body : status;
  }
  const folder = { [`${id}.extensions`]: '/srv/ext' };
  await write(node, 'first');
  await node.exec(['python3', '-c', jar]);
  await identity.apply(folder);
  t.same([await served('folder'), await served('jar')], ['first', 'provided']);
  await write(node, 'edited');
  await identity.notice(/\/srv\/ext has changed, but Keycloak keeps the earlier files/);
  await identity.apply({ [`${id}.settings`]: { 'log-level': 'warn' } });
  t.equal(await served('folder'), 'first');

  await write(cluster.controller, 'uploaded');
  await cluster.shoal(['deploy', 'id', '/srv/ext', '--yes'], { timeoutMs: 900_000 });
  t.same([await served('folder'), await served('jar')], ['uploaded', '404']);
  await cluster.shoal(['undo', 'id', '--yes'], { timeoutMs: 900_000 });
  t.same([await served('folder'), await served('jar')], ['first', 'provided']);
});

t.test('the public name can be changed', async (t) => {
  const host = 'login.example.com';
  await identity.apply({
    [`${id}.publicUrl`]: `https://${host}`,
    'create.certificates.next': { hosts: [host] },
    'services.lb.params.sites': [{ hosts: [host], tls: { certificate: 'next' }, backend: 'login' }],
  });
  t.match(await identity.works({ host }), { succeeded: 1 });
});
