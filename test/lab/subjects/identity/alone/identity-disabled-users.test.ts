import type { StatusView } from '@shoal/common';
import t from 'tap';
import { password, specOf, startScene } from './routes-login-scene.js';

// Keycloak takes its users from OpenLDAP. They are disabled there while they have sessions.

t.setTimeout(1_500_000);
const slow = { timeoutMs: 1_200_000 };
const suffix = 'dc=example,dc=org';
const scene = await startScene(t);
const { cluster } = scene;
const { lab, controller } = cluster;
const id1 = lab.host('id1');
const until = (what: string, holds: () => Promise<boolean>) =>
  lab.waitFor(holds, { what, timeoutMs: 180_000, intervalMs: 2000 });

const whole = JSON.parse(specOf(scene));
const { db, ldap, front, id } = whole.services;
const { staff } = id.params.realms;
const groupsClaim = {
  name: 'groups',
  protocol: 'openid-connect',
  protocolMapper: 'oidc-group-membership-mapper',
  config: { 'claim.name': 'groups', 'access.token.claim': 'true', 'full.path': 'true' },
};
staff.definition = {
  clients: [
    { clientId: 'cli', publicClient: true, directAccessGrantsEnabled: true, protocolMappers: [groupsClaim] },
  ],
};
staff.directory.settings = { customUserSearchFilter: '(!(uid=outsider))' };
ldap.params.passwordPolicy = { maxFailures: 3 };
ldap.params.adminPassword = { secret: 'known' };
const apply = () =>
  cluster.apply(JSON.stringify({ ...whole, services: { db, ldap, front, id } }), 'a test', slow);

const users = ['stays', 'deleted', 'disabled', 'ending', 'locked', 'guessed', 'outsider'];
const person = (uid: string) =>
  `dn: uid=${uid},${suffix}\nobjectClass: inetOrgPerson\ncn: A ${uid}\ngivenName: A\nsn: ${uid}\nmail: ${uid}@example.org\nuserPassword: ${password}\n`;
const unit = (ou: string, member: string) =>
  `dn: ou=${ou},${suffix}\nobjectClass: organizationalUnit\n\ndn: cn=admins,ou=${ou},${suffix}\nobjectClass: groupOfNames\nmember: uid=${member},${suffix}\n`;

/** Changes an entry as the directory's administrator. */
function change(uid: string, ldif: string): Promise<unknown> {
  const login = ['-x', '-H', `ldaps://${id1.address}`, '-D', `cn=admin,${suffix}`, '-w', password];
  return id1.exec(['env', 'LDAPTLS_CACERT=/etc/shoal-keycloak/id/ca.pem', 'ldapmodify', ...login], {
    input: `dn: uid=${uid},${suffix}\n${ldif}\n`,
  });
}
const set = (uid: string, attribute: string, value?: string) =>
  change(uid, `changetype: modify\nreplace: ${attribute}${value ? `\n${attribute}: ${value}` : ''}`);

interface Tokens {
  readonly refresh_token?: string;
  readonly access_token?: string;
}

async function grant(form: Record<string, string>): Promise<Tokens> {
  const body = `${new URLSearchParams({ client_id: 'cli', ...form })}`;
  const url = 'https://id.example/realms/staff/protocol/openid-connect/token';
  return JSON.parse((await controller.exec(['curl', '-sSk', '-d', body, url])).stdout);
}
const logIn = (username: string, given = password) =>
  grant({ grant_type: 'password', username, password: given });
const claimsOf = ({ access_token: token = '' }: Tokens) =>
  JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
const sessions = new Map<string, Tokens>();
const refreshes = async (uid: string) =>
  (await grant({ grant_type: 'refresh_token', refresh_token: sessions.get(uid)?.refresh_token ?? '' }))
    .access_token !== undefined;
const warned = async (text: RegExp) =>
  (await cluster.ask<StatusView>('status')).warnings.some((one) => text.test(one));

t.test('users of the directory log in', { bail: true }, async (t) => {
  await apply();
  await controller.write(
    '/root/people.ldif',
    [...users.map(person), unit('payroll', 'stays'), unit('canteen', 'guessed')].join('\n'),
  );
  await cluster.shoal(['service', 'run', 'ldap', 'import', '--file', '/root/people.ldif'], slow);
  for (const uid of users) sessions.set(uid, await logIn(uid));
  t.same(
    users.filter((uid) => !sessions.get(uid)?.access_token),
    ['outsider'],
    "the realm's own filter still holds",
  );
});

t.test('a user who is disabled gets no more tokens', async (t) => {
  await change('deleted', 'changetype: delete');
  await set('disabled', 'pwdEndTime', '19700101000000Z');
  await set('locked', 'pwdAccountLockedTime', '000001010000Z');
  await set('stays', 'pwdEndTime', '29990101000000Z');
  for (let guess = 0; guess < 4; guess += 1) await logIn('guessed', 'wrong');
  for (const uid of ['deleted', 'disabled', 'locked']) t.notOk(await refreshes(uid), uid);
  t.ok(await refreshes('stays'), 'an end in the future changes nothing');
  t.ok(await refreshes('guessed'), "somebody else's wrong passwords end no session");
  const began = Date.now();
  await set('ending', 'pwdEndTime', `${new Date(began).toISOString().replace(/\D/g, '').slice(0, 14)}Z`);
  await until('an end in the present to take effect', async () => !(await refreshes('ending')));
  t.comment(`an end in the present took effect after ${Math.round((Date.now() - began) / 1000)} s`);
  t.notOk((await logIn('outsider')).access_token);
  await set('disabled', 'pwdEndTime');
  t.equal(
    claimsOf(await logIn('disabled')).sub,
    claimsOf(sessions.get('disabled') ?? {}).sub,
    'enabled again, it is the same user',
  );
});

t.test('groups with one name get a warning, until groupsBase keeps them apart', async (t) => {
  const namesakes = /the groups cn=admins,ou=canteen,\S+ and cn=admins,ou=payroll,\S+ have the same name/;
  await set('guessed', 'userPassword', password);
  // Keycloak locks a user for a minute after guesses in quick succession.
  await until('its lockout to end', async () => (await logIn('guessed')).access_token !== undefined);
  const groups = () =>
    Promise.all(['stays', 'guessed'].map(async (uid) => claimsOf(await logIn(uid)).groups));
  t.same(await groups(), [['/admins'], ['/admins']], 'claims stay as they were');
  await until('the warning', () => warned(namesakes));
  staff.directory.groupsBase = `ou=payroll,${suffix}`;
  await apply();
  t.same(await groups(), [['/admins'], undefined]);
  await until('the warning to end', async () => !(await warned(namesakes)));
});

t.test('if the reader may not search for disabled users, the others still log in', async (t) => {
  ldap.params.access = [
    'to attrs=userPassword by anonymous auth by * none',
    'to attrs=pwdEndTime by * none',
    'to * by users read',
  ];
  await apply();
  await until('a login', async () => (await logIn('stays')).access_token !== undefined);
  await t.resolves(until('the warning', () => warned(/disabled users keep their sessions/)));
});
