import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KeySetView } from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';
import { launchBrowser, openPage } from '../../../../browser/browser.js';
import { createCluster } from '../../../cluster/cluster.js';
import { javaOptions, serveKeycloak } from '../../../cluster/identity.js';
import { keycloakFiles } from '../../../cluster/keycloak.js';
import { ensureIdentityLayer, ensureRepositoryLayer } from '../../../machine/repository-layer.js';

// The recipe as an operator uses it. Keycloak runs on id, and its directory on ldap1 and ldap2.
// The host app has the applications, a browser and the mail server.

t.setTimeout(2_400_000);
const libraries = ['authlib', 'requests-oauthlib', 'jwt', 'onelogin-saml2', 'pysaml2', 'aiosmtpd'];
const packages = [...libraries.map((name) => `python3-${name}`), 'xmlsec1', 'ldap-utils'];
const [layer, clients, { mirror }] = await Promise.all([
  ensureIdentityLayer(),
  ensureRepositoryLayer('identity-clients', packages),
  keycloakFiles(),
]);
const cluster = await createCluster({
  nodes: ['id', 'ldap1', 'ldap2'],
  spares: ['app'],
  layers: { id: layer, ldap1: layer, ldap2: layer, app: clients },
  binds: { '/mnt/mirror': mirror },
});
const { lab, controller } = cluster;
const [id, ldap1, ldap2, app] = [lab.host('id'), lab.host('ldap1'), lab.host('ldap2'), lab.host('app')];
t.teardown(async () => {
  if (!t.passing()) t.comment((await id.exec("journalctl -u 'keycloak*' -n 80 -o cat | cut -c -400")).stdout);
  await cluster.destroy();
});

const [suffix, realm] = ['dc=example,dc=org', 'https://id.example/realms/staff'];
const persistent = 'urn:oasis:names:tc:SAML:2.0:nameid-format:persistent';
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 240_000, intervalMs: 2000 });

async function said(script: string): Promise<string> {
  const { code, stdout } = await controller.exec(`exec 2>&1; cd /root; ${script}`, {
    check: false,
    timeoutMs: 1_500_000,
  });
  t.comment(`$ ${script}\n${stdout.replace(/^ {2}\S+ \S+\/\S+ .*\n/gm, '').slice(-2500)}`);
  return `${code}: ${stdout}`;
}

let algorithm = 'RS256';

/** Runs a command with the recipe's spec, in which the realm has more. */
async function withRealm(command: string, definition: object = {}, directory: object = {}): Promise<string> {
  const spec = parse(await controller.read('/root/recipe.yaml'));
  const { staff } = spec.services.id.params.realms;
  const attributes = { 'saml.client.signature': 'false', 'saml.server.signature': 'true' };
  const own = [
    { clientId: 'app', publicClient: true, redirectUris: ['https://app.example/callback'] },
    {
      clientId: 'https://wiki.example',
      protocol: 'saml',
      redirectUris: ['https://wiki.example/acs'],
      attributes,
    },
    {
      clientId: 'partner',
      secret: 'its-secret',
      serviceAccountsEnabled: true,
      protocolMappers: [
        {
          name: 'orders',
          protocol: 'openid-connect',
          protocolMapper: 'oidc-audience-mapper',
          config: { 'included.custom.audience': 'orders', 'access.token.claim': 'true' },
        },
      ],
    },
  ];
  for (const { params } of Object.values<{ params: { sites?: object[]; backends?: object } }>(
    spec.services,
  )) {
    const consumers = { allow: ['partner'], tokens: { issuer: realm, audience: 'orders' } };
    params?.sites?.push({
      hosts: ['api.example'],
      backend: Object.keys(params.backends ?? {})[0],
      consumers,
    });
  }
  const smtpServer = { host: app.address, port: 2525, from: 'id@example.org' };
  staff.definition = {
    ...staff.definition,
    clients: own,
    smtpServer,
    resetPasswordAllowed: true,
    ...definition,
  };
  staff.directory = { ...staff.directory, claims: { department: 'departmentNumber' }, ...directory };
  spec.signingKeys.id = { ...spec.signingKeys.id, cacheTime: '1s', algorithm };
  await controller.write('/root/cluster.yaml', JSON.stringify(spec));
  return said(`shoal ${command}`);
}
const apply = 'apply cluster.yaml --yes';

/** What the library has accepted, or why it hasn't. */
async function logIn(library: string, user: string, password = 'first', ...more: string[]): Promise<string> {
  const command = ['env', '-C', '/root', 'REQUESTS_CA_BUNDLE=ca.pem', 'python3', 'applications.py'];
  const { stdout, stderr } = await app.exec([...command, library, realm, user, password, ...more], {
    check: false,
  });
  return stdout || `failed: ${stderr.slice(-300)}`;
}
const works = async (user: string, password?: string) =>
  (await logIn('authlib', user, password)).startsWith('{');

/** Calls the admin API below the realm, as its console does. */
async function admin(method: string, path: string, body: unknown = null) {
  const script = `import json, sys; sys.path.insert(0, '/etc/shoal-keycloak/id/program'); import commands
print(json.dumps(commands.connected()[2].call(*json.loads(sys.argv[1]))))`;
  return JSON.parse((await id.exec(['python3', '-Bc', script, JSON.stringify([method, path, body])])).stdout);
}

const change = (uid: string, attribute: string, value: string) =>
  ldap2.exec('ldapmodify -QY EXTERNAL -H ldapi://%2Frun%2Fopenldap-id-ldap%2Fldapi', {
    input: `dn: uid=${uid},${suffix}\nchangetype: modify\nreplace: ${attribute}\n${attribute}: ${value}\n`,
  });
const binds = async ({ address }: typeof id, uid: string, password: string) =>
  (
    await id.exec(
      `LDAPTLS_CACERT=/etc/shoal-keycloak/id/ca.pem ldapwhoami -xH ldaps://${address} -D uid=${uid},${suffix} -w ${password}`,
      { check: false },
    )
  ).code;
const person = (uid: string) =>
  `dn: uid=${uid},${suffix}\nobjectClass: inetOrgPerson\ncn: ${uid}\ngivenName: A\nsn: ${uid}\nmail: ${uid}@example.org\ndepartmentNumber: 7\nuserPassword: first\n`;

async function browser(t: Parameters<typeof launchBrowser>[0]) {
  const program = join(t.testdir(), 'chromium');
  const options = `--ignore-certificate-errors --no-proxy-server --host-resolver-rules="MAP *.example ${id.address}"`;
  const script = `#!/bin/sh\nexec nsenter --net=/run/netns/${app.namespace} /usr/bin/chromium ${options} "$@"\n`;
  await writeFile(program, script, { mode: 0o755 });
  const { page } = await openPage(await launchBrowser(t, program));
  page.setDefaultTimeout(120_000);
  const start = `${realm}/protocol/openid-connect/auth?client_id=app&response_type=code&redirect_uri=https://app.example/callback`;
  async function setPassword(password: string): Promise<void> {
    await page.locator('#password-new').fill(password);
    await page.locator('#password-confirm').fill(password);
    const saved = page.waitForResponse((response) => response.request().method() === 'POST');
    await Promise.all([saved, page.locator('#password-confirm').press('Enter', { noWaitAfter: true })]);
  }
  return { page, start, setPassword };
}

t.test('the recipe protects its realms unasked', { bail: true }, async (t) => {
  const answers = `host=id.example realm=staff directory=yes directoryNodes=ldap1,ldap2 suffix=${suffix}`;
  const download = `download=yes downloadFrom=${await serveKeycloak(cluster)} version=26.7.3 'javaOptions=${javaOptions.join(' ')}'`;
  const init = `shoal init identity-cluster --name id --nodes id ${answers} ${download} -o recipe.yaml`;
  const [text] = await Promise.all([
    said(`${init} && shoal apply recipe.yaml --yes`),
    app.install(...packages),
  ]);
  t.match(text, /^0:/);
  const safe = {
    bruteForceProtected: true,
    eventsEnabled: true,
    adminEventsEnabled: true,
    eventsExpiration: 2_592_000,
  };
  for (const name of ['master', 'staff']) t.match(await admin('GET', `/${name}`), safe, name);

  await controller.write('/root/people.ldif', ['hal', 'eve', 'kim', 'joe'].map(person).join('\n'));
  t.match(await said('shoal service run id-ldap import --file people.ldif'), /^0:/);
  await app.write('/root/ca.pem', (await cluster.shoal(['certificate', 'ca'])).stdout);
  await app.write(
    '/root/applications.py',
    readFileSync(join(import.meta.dirname, '../../../../../lab/subjects/identity/applications.py')),
  );
  await id.exec(`echo '${id.address} id.example' >> /etc/hosts`);
  await app.exec(`echo '${id.address} id.example api.example' >> /etc/hosts
    systemd-run python3 -m aiosmtpd -nl ${app.address}:2525 -c aiosmtpd.handlers.Mailbox /root/mail`);
  t.match(await withRealm(apply), /^0:/);
});

t.test('changed attributes reach the next token, and a freed address can be given away', async (t) => {
  for (const library of ['authlib', 'oauthlib'])
    t.match(JSON.parse(await logIn(library, 'hal')), { email: 'hal@example.org', department: '7' }, library);
  await change('hal', 'mail', 'hal.new@example.org');
  await change('hal', 'departmentNumber', '8');
  await change('eve', 'mail', 'hal@example.org');
  for (const library of ['authlib', 'oauthlib'])
    t.match(
      JSON.parse(await logIn(library, 'hal')),
      { email: 'hal.new@example.org', department: '8' },
      library,
    );
  await until('eve', async () => (await logIn('authlib', 'eve')).includes('"hal@example.org"'));
});

t.test('SAML works with each format of NameID', async (t) => {
  const formats = {
    [persistent]: /"[0-9a-f-]{36}"/,
    'urn:oasis:names:tc:SAML:2.0:nameid-format:transient': '"G-',
    'urn:oasis:names:tc:SAML:1.1:nameid-format:emailAddress': '"hal.new@example.org"',
    'urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified': '"hal"',
  };
  for (const [format, expected] of Object.entries(formats))
    for (const library of ['onelogin', 'pysaml2'])
      t.match(await logIn(library, 'hal', 'first', format), expected, `${library} ${format}`);
});

t.test('the link for a forgotten password goes to the new address, and works', async (t) => {
  const { page, start, setPassword } = await browser(t);
  await page.goto(start);
  await page.getByRole('link', { name: /forgot password/i }).click();
  await page.locator('#username').fill('hal');
  await page.locator('#username').press('Enter');
  const read =
    "import mailbox; [print(m['to'], m.get_payload(0).get_payload(decode=True).decode()) for m in mailbox.Maildir('/root/mail')]";
  const mail = await until('the mail', async () => (await app.exec(['python3', '-c', read])).stdout);
  t.match(mail, /^hal\.new@example\.org /);
  await page.goto(/https:\S+/.exec(mail)?.[0] ?? '');
  await setPassword('second');
  await page.getByText('Your account has been updated').first().waitFor();
  t.same([await binds(ldap1, 'hal', 'second'), await binds(ldap1, 'hal', 'first')], [0, 49]);
});

t.test('undo takes back a filter and a setting, and the plan says so', async (t) => {
  const filter = { settings: { customUserSearchFilter: '(employeeType=staff)' } };
  t.match(await withRealm(apply, { registrationAllowed: true }, filter), /^0:/);
  t.same([await works('kim'), (await admin('GET', '/staff')).registrationAllowed], [false, true]);
  t.match(
    await withRealm('plan cluster.yaml', { clients: [] }),
    /Reset: registrationAllowed\. Clients to disable: app.*customUserSearchFilter.*users.*stay/s,
  );
  t.match(await said('shoal undo --yes'), /^0:/);
  t.same([await works('kim'), (await admin('GET', '/staff')).registrationAllowed], [true, false]);
});

t.test('an edited filter admits no disabled person, and is repaired', async (t) => {
  await change('joe', 'pwdEndTime', '19700101000000Z');
  const provider = async () => (await admin('GET', '/staff/components?name=shoal:directory'))[0];
  const found = await provider();
  found.config.customUserSearchFilter = ['(objectClass=inetOrgPerson)'];
  await admin('PUT', `/staff/components/${found.id}`, found);
  t.same([await works('joe'), await binds(ldap1, 'joe', 'first')], [false, 49]);
  await until('the repair', async () =>
    (await provider()).config.customUserSearchFilter[0].includes('pwdEndTime'),
  );
});

t.test('an edited address or password of the directory is repaired', async (t) => {
  for (const edit of [{ bindCredential: ['wrong'] }, { connectionUrl: ['ldaps://127.0.0.1:1'] }]) {
    const [found] = await admin('GET', '/staff/components?name=shoal:directory');
    await admin('PUT', `/staff/components/${found.id}`, { ...found, config: { ...found.config, ...edit } });
    t.ok(await until('the repair', () => works('kim')));
  }
});

t.test('a help desk adds, disables, enables and unlocks people', async (t) => {
  const ann = { username: 'ann', enabled: true, firstName: 'Ann', lastName: 'Lee', email: 'ann@example.org' };
  await admin('POST', '/staff/users', ann);
  const [user] = await admin('GET', '/staff/users?username=ann');
  const path = `/staff/users/${user.id}`;
  await admin('PUT', `${path}/reset-password`, { type: 'password', value: 'first' });
  t.same([await works('ann'), await binds(ldap2, 'ann', 'first')], [true, 0]);
  for (const enabled of [false, true]) {
    await admin('PUT', path, { ...user, enabled });
    await until('the directory', async () => (await binds(ldap2, 'ann', 'first')) === (enabled ? 0 : 49));
    t.equal(await works('ann'), enabled);
  }
  const lock = `/staff/attack-detection/brute-force/users/${user.id}`;
  await until('a lockout', async () => {
    await Promise.all([1, 2, 3].map(() => works('ann', 'guess')));
    return (await admin('GET', lock)).disabled;
  });
  t.notOk(await works('ann'));
  await admin('DELETE', lock);
  t.ok(await works('ann'));
});

t.test('a lost administrator is replaced', async (t) => {
  const [, user, password] =
    /user: (\S+)\s+password: (\S+)/.exec(await said('shoal service run id new-admin')) ?? [];
  const form = `-d client_id=admin-cli -d grant_type=password -d username=${user} --data-urlencode 'password=${password}'`;
  const curl = async (words: string) =>
    JSON.parse((await app.exec(`curl -sS --cacert /root/ca.pem ${words}`)).stdout);
  const { access_token: token } = await curl(
    `${form} https://id.example/realms/master/protocol/openid-connect/token`,
  );
  t.match(await curl(`-H 'Authorization: Bearer ${token}' https://id.example/admin/realms/staff`), {
    realm: 'staff',
  });
});

/** The load balancer's status for a token. Its certificate is only for id.example. */
async function statusFor(token: string): Promise<string> {
  const curl = `curl -sSk -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${token}'`;
  return (await app.exec(`${curl} https://api.example/realms/staff`)).stdout;
}

/** The status for a new token of the client partner, and the key that has signed it. */
async function callApi(): Promise<{ status: string; key: string }> {
  const form = 'grant_type=client_credentials&client_id=partner&client_secret=its-secret';
  const url = `${realm}/protocol/openid-connect/token`;
  const { stdout } = await app.exec(['curl', '-sS', '--cacert', '/root/ca.pem', '-d', form, url]);
  const token: string = JSON.parse(stdout).access_token;
  return { status: await statusFor(token), key: token.slice(0, token.indexOf('.')) };
}

t.test('a scheduled rotation waits for SAML applications, and a command names them', async (t) => {
  // That makes it due at once. The shortest interval is an hour.
  algorithm = 'PS256';
  t.match(await withRealm(apply), /^0:/);
  const keys = () => cluster.ask<KeySetView>('key', 'show', 'id');
  await until('the notice', async () => (await said('shoal status')).includes('is held back'));
  t.equal((await keys()).keys.length, 1);
  algorithm = 'RS256';
  t.match(await withRealm(apply), /^0:/);
  const accepts = async (library: string) =>
    (await logIn(library, 'kim', 'first', persistent)).startsWith('{');
  t.same([await accepts('onelogin'), await accepts('pysaml2')], [true, true]);
  t.equal(await statusFor('made.up.token'), '401');
  const calls = [await callApi()];
  const calling = lab.waitFor(
    async () => calls.push(await callApi()) && calls.at(-1)?.key !== calls[0]?.key,
    { what: 'a token with the new key', timeoutMs: 600_000, intervalMs: 200 },
  );
  t.match(
    await said('shoal key rotate id'),
    /^0:.*need each new certificate: https:\/\/wiki\.example.*descriptor/s,
  );
  await until('the new key', async () => !(await accepts('onelogin')));
  await calling;
  t.same(
    [...new Set(calls.map(({ status }) => status))],
    ['200'],
    `an API admits all ${calls.length} new tokens`,
  );
  await app.exec('rm /root/metadata.xml');
  t.same([await accepts('onelogin'), await accepts('pysaml2'), await works('kim')], [true, true, true]);
});

t.test('a password is changed while the first directory server is lost', async (t) => {
  const { page, start, setPassword } = await browser(t);
  await ldap1.powerCut();
  const began = Date.now();
  await until('a login', () => works('kim'));
  t.comment(`logins worked ${Math.round((Date.now() - began) / 1000)} s after the power cut`);
  await page.goto(`${start}&kc_action=UPDATE_PASSWORD`);
  await page.locator('#username').fill('kim');
  await page.locator('#password').fill('first');
  await page.locator('#password').press('Enter');
  await setPassword('changed');
  t.same([await works('kim', 'changed'), await works('kim')], [true, false]);
  await ldap1.boot();
  const first = await until('the server', async () => {
    const code = await binds(ldap1, 'kim', 'first');
    return code !== 255 && { code };
  });
  t.same(first, { code: 49 }, 'its first answer refuses the old password');
  for (const server of [ldap1, ldap2]) t.equal(await binds(server, 'kim', 'changed'), 0);
  t.same([await works('kim', 'changed'), await works('kim')], [true, false]);
});

t.test('a directory that is only read offers no link for a forgotten password', async (t) => {
  const foreign = { service: undefined, url: `ldaps://${ldap2.address}`, bindDn: 'cn=reader' };
  t.match(await withRealm(apply, {}, foreign), /^0:/);
  t.same([await works('kim', 'changed'), (await admin('GET', '/staff')).resetPasswordAllowed], [true, false]);
  t.match(await logIn('onelogin', 'kim', 'changed', persistent), /"[0-9a-f-]{36}"/);
  t.match(await said('shoal service run id status'), /^0:.*match the spec/s);
});
