import type { SettingValues } from '@shoal/common';
import {
  consoleClientEdits,
  consoleLoginSettings,
  type LoginRealm,
  loginRealms,
} from '@shoal/common/recipes';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, apply } from '../controller.test.support.js';
import { builtinCluster } from './counts.test.support.js';

// The lab's people-sso logs in at a real Keycloak. Here, nothing listens at the issuer.

const cluster = await builtinCluster(t, { id1: 'here' });
const { specChanges, settingsSection, sso, consoleAddress } = cluster.controller.parts;
const agent = cluster.agent('id1');
const base = `cluster: shoal
rollout: { watch: 0s }
create:
  secrets: [password, realm]
  certificates: { id: { hosts: [keycloak.internal] } }
services:
  id:
    blueprint: keycloak
    nodes: [id1]
    params:
      publicUrl: https://127.20.0.1:1
      certificate: { certificate: id }
      databasePassword: { secret: password }
      adminPassword: { secret: password }
      automationSecret: { secret: password }
      realms:
        master: {}
        staff: {}
        sealed: { definition: { secret: realm } }
        text: { definition: '{ "displayName": "Text" }' }
        earlier: { definition: { clients: [{ clientId: shoal-console }] } }
`;

const realms = async () => loginRealms((await specChanges.edit({ edits: [] }, admin)).content);
const staff = async () => (await realms())[0] as LoginRealm;
const set = (settings: SettingValues) => settingsSection('sso').set({ name: 'sso', settings }, admin);
const rollOut = async (spec: string) => cluster.settled((await apply(cluster.controller, spec)).revision);
const withClient = async (url = consoleAddress.url) =>
  (await specChanges.edit({ edits: consoleClientEdits(await staff(), url) }, admin)).spec;

async function problem(): Promise<string | undefined> {
  await sso.current?.check();
  return sso.current?.notices()[0]?.text;
}

t.test("a client's name avoids one that the realm's definition may have", async (t) => {
  await rollOut(base);
  t.same(
    (await realms()).map(({ realm, clientId }) => `${realm} ${clientId}`),
    ['staff shoal-console', 'sealed shoal-console-2', 'text shoal-console', 'earlier shoal-console-2'],
  );
});

t.test('the login is only offered once a rollout of its client has succeeded', async (t) => {
  const settings = consoleLoginSettings(await staff(), {}, 'admins');
  await t.rejects(set(settings), { message: /^Service id has no client shoal-console/ });
  agent.behavior = 'hold';
  const { revision } = await apply(cluster.controller, await withClient());
  await set(settings);
  t.same([sso.current?.isOffered, await problem()], [false, undefined]);
  await until('the offer', () => agent.offers.at(-1)?.revision === revision);
  agent.behavior = 'converge';
  agent.finishHeld();
  t.equal(await cluster.settled(revision), 'succeeded');
  t.equal(sso.current?.isOffered, true);
  t.match(await problem(), 'https://127.20.0.1:1: ', 'it asks Keycloak');
  t.same(consoleClientEdits(await staff(), consoleAddress.url), []);
});

t.test('another address of the console is added to the client', async (t) => {
  await rollOut(await withClient('https://shoal.example'));
  t.same((await staff()).client?.redirectUris.slice(2), [
    'https://shoal.example/api/v1/sso/callback',
    'https://shoal.example/',
  ]);
  t.equal(sso.current?.isOffered, true);
});

t.test(
  "a spec that moves the issuer or drops the client ends the offer, and can't redirect it",
  async (t) => {
    const good = await withClient();
    for (const spec of [good.replace('127.20.0.1:1\n', '127.20.0.1:2\n'), base]) {
      await rollOut(spec);
      t.equal(sso.current?.isOffered, false);
      t.match(await problem(), 'has no client shoal-console at https://127.20.0.1:1/realms/staff');
    }
    await rollOut(good);
    t.equal(sso.current?.isOffered, true);
  },
);
