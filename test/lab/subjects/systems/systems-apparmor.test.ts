import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureAppArmorLayers } from './security-layers.js';

// OpenLDAP on a host with an AppArmor profile for slapd. Lab hosts share this machine's kernel, so nothing is ever loaded:
// the real parser only compiles the rules, and they are compared with a trace of the real slapd.

t.setTimeout(900_000);
const layer = await ensureAppArmorLayers();
const cluster = await createCluster({
  nodes: ['confined', 'plain'],
  layers: { confined: layer, plain: layer },
});
t.teardown(() => cluster.destroy());
await cluster.shoal(['secret', 'set', 'reader'], { input: 'for-the-reader' });
const { lab } = cluster;
const [host, plain] = [lab.host('confined'), lab.host('plain')];
const shell = async (script: string) => (await host.exec(script, { timeoutMs: 180_000 })).stdout.trim();

const profile = '/etc/apparmor.d/usr.sbin.slapd';
const additions = '/etc/apparmor.d/local/usr.sbin.slapd';
const loaded = '/sys/kernel/security/apparmor/profiles';
const parser =
  '/opt/apparmor/usr/sbin/apparmor_parser --skip-kernel-load --skip-cache --config-file /dev/null';
const ownRule = '/srv/keys/* r,';
// The package is only unpacked, because installing it would load its profiles.
await shell(`cd /tmp; apt-get download apparmor; dpkg -x apparmor_*.deb /opt/apparmor; cp -r /opt/apparmor/etc/apparmor.d /etc/
  mount -t tmpfs none /sys/kernel; mkdir -p $(dirname ${loaded}); install -d -m 777 /var/traces`);
await host.write(
  '/usr/sbin/apparmor_parser',
  `#!/bin/sh\necho "$@" >> /run/loads\nexec ${parser} "$@"\n`,
  0o755,
);
await host.write(loaded, '/usr/sbin/slapd (enforce)\n');
await host.write(additions, ownRule);
await host.write(
  profile,
  `include <tunables/global>
# A stand-in: it allows what the packaged server needs.
/usr/sbin/slapd {
  include <abstractions/base>
  include <abstractions/nameservice>
  include <abstractions/ssl_certs>
  /etc/{ldap/**,hosts.allow,hosts.deny} r,
  /usr/{sbin/slapd,lib/ldap/**} rm,
  /{var/lib/ldap,run/slapd}/** rwk,
  include <local/usr.sbin.slapd>
}
`,
);
await host.write(
  '/etc/systemd/system/openldap-one.service.d/trace.conf',
  `[Service]
ExecStart=
ExecStart=strace -DfqqzyY -e trace=openat,bind,unlink,rename,mkdir,chmod,fcntl,flock -A -o /var/traces/slapd /usr/local/sbin/openldap-one run-server
`,
);

function apply(...names: ('one' | 'two')[]) {
  const service = (name: string, nodes: string[], more: object) => ({
    blueprint: 'openldap',
    nodes,
    params: {
      certificate: { certificate: name },
      hostname: `${name}.internal`,
      suffix: 'o=lab',
      adminPassword: { secret: 'word' },
      ...more,
    },
  });
  const services = {
    one: service('one', ['confined', 'plain'], {
      readerPassword: { secret: 'reader' },
      memberOf: true,
      passwordPolicy: { maxFailures: 5 },
    }),
    two: service('two', ['confined'], {
      listenPort: 7001,
      tlsPort: 7002,
      healthPort: 7003,
      peerPort: 7004,
      replicationPort: 7005,
    }),
  };
  const spec = {
    cluster: 'shoal',
    create: {
      secrets: ['word'],
      certificates: { one: { hosts: ['one.internal'] }, two: { hosts: ['two.internal'] } },
    },
    services: Object.fromEntries(names.map((name) => [name, services[name]])),
  };
  return cluster.apply(JSON.stringify(spec), 'test', { timeoutMs: 400_000 });
}

/** The accesses, such as `r /etc/passwd`, that no rule of the profile allows. */
async function denied(accesses: readonly string[]): Promise<string[]> {
  const globs: Record<string, string> = {
    '**': '.*',
    '*': '[^/]*',
    '?': '[^/]',
    '{': '(',
    '}': ')',
    ',': '|',
  };
  const rules = [
    ...(await shell(`${parser} --debug ${profile}`)).matchAll(/(?:Mode|Perms):\s*(\w*):.*?Name:\s*\((.*)\)/g),
  ].map(([, modes = '', glob = '']) => ({
    modes,
    path: new RegExp(
      `^${glob.replace(/\/+/g, '/').replace(/\*\*|[*?{},.+]/g, (sign) => globs[sign] ?? `\\${sign}`)}$`,
    ),
  }));
  return accesses.filter(
    (one) => !rules.some(({ modes, path }) => modes.includes(one.charAt(0)) && path.test(one.slice(2))),
  );
}

function accessesOf(line: string): string[] {
  const [, call] = /^\d+<slapd> +(\w+)\(/.exec(line) ?? [];
  if (call === undefined) return [];
  if (call === 'openat') {
    const path = `${/<([^<]*)>$/.exec(line)?.[1]}${line.includes('O_DIRECTORY') ? '/' : ''}`;
    return [...(line.includes('O_RDONLY') ? 'r' : 'rw')].map((mode) => `${mode} ${path}`);
  }
  if (/flock|F_SETLK/.test(line)) return [`k ${/\(\d+<(.*?)>/.exec(line)?.[1]}`];
  return [...line.matchAll(/"(\/.*?)"/g)].map(([, path]) => `w ${path}`);
}

await t.test("two services add their rules to the operator's own", async (t) => {
  await apply('one', 'two');
  t.strictSame(await denied(['r /srv/keys/a', 'w /run/openldap-one/ldapi', 'w /run/openldap-two/ldapi']), []);
  t.equal(await shell('grep -c replace /run/loads'), '2');
  t.equal((await plain.exec(`test -e ${additions}`, { check: false })).code, 1, 'no profile, no additions');
  t.equal(
    await shell('realpath /usr/sbin/slapcat'),
    '/usr/sbin/slapcat',
    "the profile doesn't apply to the tools",
  );
});

await t.test('the rules cover what slapd opens for logins, replication and a new certificate', async (t) => {
  const local = '-QY EXTERNAL -H ldapi://%2Frun%2Fopenldap-one%2Fldapi';
  await plain.exec(`printf 'dn: cn=a,o=lab\\nobjectClass: person\\nsn: a\\n' | ldapadd ${local}`);
  await lab.waitFor(() => host.exec(`ldappasswd ${local} -s word cn=a,o=lab`), {
    what: 'replication',
    timeoutMs: 120_000,
  });
  for (const login of ['-D cn=a,o=lab -w word', '-D cn=reader -w for-the-reader'])
    await shell(`LDAPTLS_REQCERT=never ldapwhoami -x -H ldaps://${host.address} ${login}`);
  const reads = () => shell("grep -c '<slapd>.*node.pem' /var/traces/slapd");
  const before = await reads();
  await cluster.shoal(['certificate', 'renew', 'one']);
  await lab.waitFor(async () => (await reads()) !== before, {
    what: 'the new certificate',
    timeoutMs: 120_000,
  });
  const accesses = [...new Set((await host.read('/var/traces/slapd')).split('\n').flatMap(accessesOf))];
  t.strictSame(await denied(accesses), []);

  const text = await host.read(additions);
  await host.write(additions, '');
  const without = await denied(accesses);
  await host.write(additions, text);
  t.comment(`${accesses.length} accesses; denied without Shoal's rules: ${without.join(', ')}`);
  t.ok(without.includes('k /var/lib/shoal-openldap/one/data/lock.mdb'));
});

await t.test("loading keeps the profile's mode, and is repeated after a failure", async (t) => {
  const script = 'sh /etc/shoal-openldap/one/apparmor.sh';
  const load = (list: string) =>
    shell(`echo '${list}' > ${loaded}; : > /run/loads; ${script} load && cat /run/loads`);
  const text = await host.read(additions);
  await host.write(additions, `${text}nonsense\n`);
  await t.rejects(load('slapd (enforce)'), /syntax error/);
  await t.rejects(shell(`${script} check`));
  await host.write(additions, text);
  t.match(await load('slapd (complain)'), '--Complain');
  t.equal(await load('other (enforce)'), '');
  t.equal(await host.read(additions), text);
});

await t.test("a purge takes away only that service's rules", async (t) => {
  await apply('one');
  await cluster.shoal(['service', 'purge', 'two', '--yes']);
  const gone = 'w /run/openldap-two/ldapi';
  t.strictSame(await denied(['r /srv/keys/a', 'w /run/openldap-one/ldapi', gone]), [gone]);
});
