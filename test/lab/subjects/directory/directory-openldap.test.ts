import t from 'tap';
import { DirectoryLab, described } from './directory-lab.js';
import { openldapSubject, suffix } from './directory-openldap-subject.js';

// The blueprint openldap on three hosts: bad input, separations, wrong clocks, backups and restarts.

t.setTimeout(1_500_000);
const nodes = ['n1', 'n2', 'n3'];
const directories = await DirectoryLab.start(nodes);
const { cluster, app } = directories;
const { lab } = cluster;
const ldap = openldapSubject(directories);
const [n1, n2, n3] = [lab.host('n1'), lab.host('n2'), lab.host('n3')];
t.teardown(async () => {
  if (!t.passing()) console.error(await directories.journals('openldap-*'));
  await cluster.destroy();
});

const syntax = '1.3.6.1.4.1.1466.115.121.1';
const schema = `attributetype ( 1.3.6.1.4.1.32473.1 NAME 'exp' EQUALITY generalizedTimeMatch
  ORDERING generalizedTimeOrderingMatch SYNTAX ${syntax}.24 )
attributetype ( 1.3.6.1.4.1.32473.2 NAME 'del' EQUALITY booleanMatch SYNTAX ${syntax}.7 )
objectclass ( 1.3.6.1.4.1.32473.3 NAME 'token' MUST cn MAY ( exp $ del ) )
attributetype ( 1.3.6.1.4.1.32473.4 NAME 'code' EQUALITY caseExactMatch SYNTAX ${syntax}.15 )
objectclass ( 1.3.6.1.4.1.32473.5 NAME 'coded' MUST code )`;
const params = (text = schema): string[] => [
  `schemas: { tokens: ${JSON.stringify(text)} }`,
  'cleaner: { attribute: exp, filter: (del=TRUE), every: 2s }',
];
const person = (name: string, surname = name): string =>
  `dn: cn=${name},${suffix}\nobjectClass: person\nsn: ${surname}\n\n`;
const renamed = (name: string, surname: string): string =>
  `dn: cn=${name},${suffix}\nchangetype: modify\nreplace: sn\nsn: ${surname}\n\n`;
const deleted = (name: string): string => `dn: cn=${name},${suffix}\nchangetype: delete\n\n`;
const surnames = (node: string, name: string): Promise<string[]> => ldap.values(node, `(cn=${name})`, 'sn');

async function output(node: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await ldap.command(node, ...args);
  return stdout + stderr;
}
const until = (what: string, find: () => Promise<boolean>): Promise<boolean> =>
  lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });
const status = (node: string, pattern: RegExp): Promise<boolean> =>
  until(`${node} to report ${pattern}`, async () => pattern.test(await output(node, 'status')));
async function imported(content: string | Buffer, ...options: string[]): Promise<string> {
  await n1.write('/root/import.ldif', content, 0o600);
  return output('n1', 'import', '/root/import.ldif', ...options);
}
/** An anonymous request from the application's host. Returns its output. */
async function whoami(...options: string[]): Promise<string> {
  const command = ['env', 'LDAPCONF=/etc/shoal-openldap-client/ldap-client/ldap.conf', 'ldapwhoami', '-x'];
  const { stdout, stderr } = await app.exec([...command, ...options], { check: false });
  return stdout + stderr;
}
/** Restarts n3 with a clock that is ahead by this much, such as +5m. */
async function shiftClock(offset: string): Promise<void> {
  const library = '/usr/$LIB/faketime/libfaketimeMT.so.1';
  const text = `[Service]\nEnvironment=LD_PRELOAD=${library} FAKETIME=${offset} FAKETIME_DONT_FAKE_MONOTONIC=0\n`;
  await n3.write('/run/systemd/system/openldap-.service.d/clock.conf', offset === '' ? '' : text);
  await n3.exec('systemctl daemon-reload; systemctl restart openldap-ldap');
}

t.test('one apply sets up three servers that require TLS', { bail: true }, async (t) => {
  await directories.apply([ldap.spec(nodes, params())]);
  await ldap.settled(nodes);
  await until('the list of servers', async () => (await whoami()) === 'anonymous\n');
  t.equal(await whoami('-ZZ', '-H', `ldap://${n2.address}`), 'anonymous\n');
  t.match(await whoami('-H', `ldap://${n2.address}`), /confidentiality required/);
});

t.test('an import checks the whole file first', async (t) => {
  const latin = Buffer.from(person('ann') + person('bob', 'Müller'), 'latin1');
  t.match(await imported(latin), /line 7: sn isn't valid UTF-8/);
  t.match(await imported(`${person('ann').trim()}\nshoeSize: 9\n`), /line 4: unknown attribute shoeSize/);
  t.match(await imported(`${person('ann')}dn: cn=x,${suffix}\nobjectClass: person\n`), /line 5: .*'sn'/);
  t.match(await imported(person('ann') + person('x,ou=none')), /line 5: the parent of/);
  t.match(await imported(latin, '--encoding', 'latin-1', '--dry-run'), /2 to add/);
  t.same(await surnames('n1', 'ann'), []);
  t.match(await imported(latin, '--encoding', 'latin-1'), /Done/);
  const windows = `\ufeff${person('bob', 'Müller')}${person('eve')}`.replaceAll('\n', '\r\n');
  t.match(await imported(windows), /1 to add, 0 to replace, 0 to delete, 1 unchanged/);
  t.match(await imported(person('bob')), /exists with other values/);
  await ldap.settled(nodes);
  t.same(await surnames('n3', 'bob'), ['Müller']);
});

t.test('the cleaner deletes what has expired and may be deleted', async (t) => {
  const token = (name: string, year: number, del: string): string =>
    `dn: cn=${name},${suffix}\nobjectClass: token\nexp: ${year}0101000000Z\ndel: ${del}\n\n`;
  const tokens = token('kept', 2001, 'FALSE') + token('valid', 2999, 'TRUE') + token('old', 2001, 'TRUE');
  await ldap.change('n2', tokens);
  const left = (): Promise<string[]> => ldap.values('n2', '(objectClass=token)', 'cn');
  await until('the cleaner', async () => (await left()).length < 3);
  t.same(await left(), ['kept', 'valid']);
});

t.test('a schema that contradicts entries changes nothing', async (t) => {
  const pid = await n1.mainPid('openldap-ldap.service');
  const refused = await directories.apply([ldap.spec(nodes, params(schema.replace(' $ del', '')))], false);
  t.match(refused, /cn=kept,dc=example,dc=org: attribute 'del' not allowed/);
  t.equal(await n1.mainPid('openldap-ldap.service'), pid);
});

t.test('restarts and a new certificate lose nothing', async (t) => {
  const serial = async (): Promise<string> => {
    const read = `import ssl; print(ssl.get_server_certificate(("${n1.address}", 636)))`;
    return (await app.exec(['python3', '-c', read])).stdout;
  };
  const seen = await ldap.loadDuring(async () => {
    await directories.apply([ldap.spec(nodes, [...params(), 'indexes: { sn: eq, exp: eq }'])]);
    const before = await serial();
    await cluster.shoal(['certificate', 'renew', 'ldap'], { timeoutMs: 180_000 });
    await until('the new certificate', async () => (await serial()) !== before);
  }, nodes);
  t.comment(described(seen));
  t.match(seen, { failed: 0, lost: 0 });
});

t.test('after a separation the newer change wins, and the other is saved', async (t) => {
  await Promise.all([lab.cut(n3, n1), lab.cut(n3, n2)]);
  await ldap.change('n3', renamed('ann', 'older') + renamed('eve', 'changed'));
  await ldap.change('n1', renamed('ann', 'newer') + deleted('eve'));
  await status('n3', /can't reach n1, n2/);
  await lab.heal();
  await ldap.settled(nodes);
  t.same(await surnames('n3', 'ann'), ['newer']);
  t.match(await output('n3', 'conflicts'), /cn=ann,\S+ +change/);
  t.match((await n3.exec('cat /var/lib/shoal-openldap/ldap/conflicts/*')).stdout, /^sn: older$/m);
  t.same(await surnames('n1', 'eve'), ['changed']);
  t.match((await output('n1', 'conflicts')) + (await output('n2', 'conflicts')), /cn=eve,\S+ +deletion/);
});

t.test('a restore returns all servers to the backup', async (t) => {
  const file = (await output('n2', 'backup')).trim();
  t.match(await output('n1', 'backups'), file);
  const uuids = async (node: string) => (await ldap.values(node, '(sn=*)', 'entryUUID')).sort();
  const before = await uuids('n1');
  await ldap.change('n1', deleted('bob') + renamed('ann', 'wrong') + person('later'));
  t.match(await output('n1', 'restore', file), /1 to add, 1 to replace, 1 to delete.*Nothing was changed/s);
  t.match(await output('n1', 'restore', file, '--yes'), /Done/);
  await ldap.settled(nodes);
  t.same([await surnames('n3', 'ann'), await uuids('n3')], [['newer'], before]);
});

t.test('a restore takes placeholders, and names that differ only in case', async (t) => {
  const [unit, codes] = [`ou=gone,${suffix}`, () => ldap.values('n1', '(objectClass=coded)', 'code')];
  const coded = (code: string): string => `dn: code=${code},${unit}\nobjectClass: coded\n\n`;
  const [before, file] = [(await output('n1', 'backup')).trim(), '/root/placeholder.ldif'];
  const placeholder = `dn: ${unit}\nobjectClass: top\nobjectClass: glue\nou: gone\n\n`;
  await n1.write(file, (await output('n1', 'export')) + placeholder + coded('a') + coded('A'));
  t.match(await output('n1', 'restore', file, '--yes'), /3 to add.*Done/s);
  t.same((await codes()).sort(), ['A', 'a']);
  t.match(
    await output('n1', 'restore', (await output('n1', 'backup')).trim()),
    /0 to add, 0 to replace, 0 to/,
  );
  t.match(await imported(`dn: ${unit}\nobjectClass: organizationalUnit\n`, '--replace'), /Done/);
  t.match(await output('n1', 'restore', file, '--yes'), /ou=gone,\S+ stays.*0 to add, 0 to replace.*Done/s);
  t.match(await output('n1', 'restore', before, '--yes'), /3 to delete.*Done/s);
  await ldap.settled(nodes);
});

t.test('servers that all crash at once open again', async () => {
  await Promise.all([n1, n2, n3].map((host) => host.exec('systemctl kill -s KILL openldap-ldap')));
  await status('n1', /starting|down/);
  await ldap.settled(nodes);
});

t.test('a server that was away for a month stays closed until it has caught up', async (t) => {
  await n3.exec('systemctl stop openldap-ldap');
  await n3.exec(
    `sed -i -E 's/"healthyAt": [0-9.]+/"healthyAt": ${Date.now() / 1000 - 30 * 86_400}/' /var/lib/shoal-openldap/ldap/memory.json`,
  );
  await ldap.change('n1', deleted('bob'));
  await Promise.all([lab.cut(n3, n1), lab.cut(n3, n2)]);
  await n3.exec('systemctl start openldap-ldap');
  await status('n3', /starting .* may be outdated/);
  t.match(await whoami('-H', `ldaps://${n3.address}`), /Can't contact/);
  await lab.heal();
  await ldap.settled(nodes);
  t.same([await surnames('n1', 'bob'), await surnames('n3', 'bob')], [[], []]);
});

t.test('entries that differ are found and repaired', async (t) => {
  // It writes to the database behind slapd's back.
  const slapmodify = 'runuser -u openldap -- slapmodify -f /var/lib/shoal-openldap/ldap/slapd.conf';
  const stray = person('stray').replace('\n', '\nchangetype: add\ncn: stray\n');
  await n3.write('/root/damage.ldif', deleted('eve') + stray);
  await n3.exec(`${slapmodify} < /root/damage.ldif`);
  t.match(await output('n1', 'compare'), /cn=eve,\S+ +n1, n2 +missing on n3/);
  t.notMatch(await output('n1', 'compare', '--ids', '--json'), /eve/);
  t.match(await output('n1', 'repair', '--yes'), /Entries repaired/);
  t.same([await surnames('n3', 'eve'), await surnames('n3', 'stray')], [['changed'], []]);
});

t.test('a server with a wrong clock stays closed, and a rebuild touches no other', async (t) => {
  const pid = await n1.mainPid('openldap-ldap.service');
  await shiftClock('+5m');
  await status('n1', /^n3 .* starting .* (299|300).* more than a minute ahead/m);
  t.match(await whoami('-H', `ldaps://${n3.address}`), /Can't contact/);
  await shiftClock('');
  t.match(await output('n3', 'rebuild', '--yes'), /Done/);
  await ldap.settled(nodes);
  t.equal(await n1.mainPid('openldap-ldap.service'), pid);
});

t.test('a server with replication off is closed to clients, and catches up later', async (t) => {
  const all = [...params(), 'indexes: { sn: eq, exp: eq }'];
  await directories.apply([ldap.spec(nodes, all, 'perNode: { n3: { replication: false } }')]);
  await directories.notice(/n3: replication is off|replication is off on n3/);
  t.match(await whoami('-H', `ldaps://${n3.address}`), /Can't contact/);
  t.match(await lab.fetch(`http://${n3.address}:8389/ready`), { status: 503 });
  await ldap.change('n1', renamed('ann', 'latest'));
  t.same(await surnames('n3', 'ann'), ['newer']);
  t.match(await output('n3', 'repair', '--yes'), /isn't healthy/);

  await t.test('an empty directory replaces neither data nor backups', async (t) => {
    const file = (await output('n2', 'backup')).trim();
    await n1.write('/root/empty.ldif', `dn: ${suffix}\nobjectClass: domain\n`);
    t.match(await output('n1', 'restore', '/root/empty.ldif', '--yes'), /Done/);
    await until('n2 to be empty', async () => (await output('n2', 'export')).match(/^dn:/gm)?.length === 1);
    t.match(await output('n3', 'rebuild', '--yes'), /is empty, but this node has entries/);
    await n1.exec('rm -f /mnt/backups/ldap_n1_*; openldap-ldap backup-if-due');
    t.notMatch(await output('n1', 'backups'), /ldap_n1_/);
    t.match(await output('n1', 'restore', file, '--yes'), /Done/);
    await ldap.change('n1', renamed('ann', 'latest'));
    await n1.exec('openldap-ldap backup-if-due');
    t.match(await output('n1', 'backups'), /ldap_n1_/);
  });

  await directories.apply([ldap.spec(nodes, all)]);
  t.same(await surnames('n3', 'ann'), ['latest']);
});

t.test('the whole service can be removed', async (t) => {
  await directories.apply([{ ...ldap.spec(nodes), services: '{}' }]);
  for (const host of [n1, n2, n3]) {
    t.not((await host.exec('systemctl is-active openldap-ldap', { check: false })).stdout, 'active\n');
  }
});
