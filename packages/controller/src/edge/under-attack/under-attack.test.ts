import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger, type NodeView } from '@shoal/common';
import t, { type Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { closedAddress, startWebServer } from '../../observe/alerts/delivery/servers.test.support.js';
import { nodeNamed, traffic } from '../../observe/alerts/facts.test.support.js';
import { CloudflareStandIn } from './cloudflare.test.support.js';
import { readUnderAttackSettings, type UnderAttackFile } from './settings.js';
import { UnderAttack } from './under-attack.js';

const zone = 'a'.repeat(32);
const minute = 60_000;
const hour = 60 * minute;

async function scene(t: Test) {
  const world = { now: 1e12, perSecond: 0, isPaused: false, isSilent: false, isFull: false };
  const cloudflare = await CloudflareStandIn.start(t, () => world.now);
  cloudflare.zones.set(zone, 'low');
  cloudflare.tokens.set('secret-1', 'edit');
  const tokenFile = join(t.testdir({ token: 'secret-1\n' }), 'token');
  const shop = { name: 'shop', cloudflareZone: zone, tokenFile, api: cloudflare.api };
  const store = new MemoryStore();
  const transact = store.transact.bind(store);
  store.transact = (transaction) =>
    world.isFull ? Promise.reject(new Error('the disk is full')) : transact(transaction);
  const events: string[] = [];
  const services = [{ service: 'lb' }] as unknown as NodeView['services'];
  let current: UnderAttack | undefined;
  t.teardown(() => current?.stop());
  /** Starts a controller in place of the previous one. */
  const open = async (file: Partial<UnderAttackFile> = {}) => {
    await current?.stop();
    current = await UnderAttack.open({
      settings: readUnderAttackSettings({ providers: [shop], ...file }),
      cluster: { name: 'demo' },
      nodes: { views: () => ['lb1', 'lb2'].map((name) => nodeNamed(name, { services })) },
      stats: { latest: (node = '') => (world.isSilent ? [] : [{ node, at: world.now, values: {} }]) },
      traffic: {
        recent: () =>
          ['lb1 lb', 'lb2 lb', 'lb1 lb 10.0.0.2:80'].map((place) => traffic(place, world.perSecond * 5)),
      },
      isPaused: () => world.isPaused,
      timeline: { add: ({ text }) => void events.push(text) },
      logger: createLogger({ name: 'test', level: 'silent' }),
      store,
      now: () => world.now,
    });
    return current;
  };
  const pass = async (ms: number) => {
    world.now += ms;
    // The first one may join a tick of the timer that began earlier.
    await current?.tick();
    await current?.tick();
  };
  const alerts = () =>
    current?.conditions().map(({ code, text, details }) => `${code}: ${text}: ${details}`) ?? [];
  return {
    world,
    cloudflare,
    shop,
    tokenFile,
    events,
    open,
    pass,
    alerts,
    level: () => cloudflare.zones.get(zone),
  };
}

const threshold = { services: ['lb'], requestsPerSecond: 1000 };

t.test('a flood raises all zones, and each gets its own level back after a restart', async (t) => {
  const { world, cloudflare, shop, events, open, pass, alerts } = await scene(t);
  cloudflare.zones.set('b'.repeat(32), 'high');
  const file = { threshold, providers: [shop, { ...shop, name: 'blog', cloudflareZone: 'b'.repeat(32) }] };
  await open(file);
  world.perSecond = 1200;
  await pass(0);
  t.same(cloudflare.written, []);
  await pass(30_000);
  t.same([...cloudflare.zones.values()], ['under_attack', 'under_attack']);
  t.equal(events[0], 'A flood of 1200 requests per second started under-attack mode for at least 15 min');
  t.match(alerts(), [
    /^under-attack: Under-attack mode is on at shop.* blog \(started by a flood, at least until/,
  ]);
  await open(file);
  Object.assign(world, { perSecond: 0, isSilent: true });
  await pass(0);
  await pass(20 * minute);
  t.equal(cloudflare.written.length, 2, "silent nodes aren't calm");
  world.isSilent = false;
  await pass(0);
  await pass(5 * minute);
  t.same([...cloudflare.zones.values()], ['low', 'high']);
  t.same(alerts(), []);
});

t.test('a stop by hand in a flood pauses the threshold, with a warning', async (t) => {
  const { world, open, pass, alerts, level } = await scene(t);
  const mode = await open({ threshold: { ...threshold, for: '0s', services: ['lb', 'typo'] } });
  world.perSecond = 5000;
  await pass(0);
  await mode.switchOff('ann', hour);
  await pass(minute);
  t.equal(level(), 'low');
  t.match(alerts(), [/^under-attack-paused/, /^flood-threshold-unused: No node runs typo/]);
  await pass(hour);
  t.equal(level(), 'under_attack');
});

t.test('a level that someone else set or changed is left alone', async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  const mode = await open();
  cloudflare.zones.set(zone, 'under_attack');
  t.match(await mode.switchOn('ann', minute), { providers: [{ state: 'left-alone' }] });
  await pass(minute);
  t.same(cloudflare.written, []);
  for (const wait of [0, 2 * minute]) {
    cloudflare.zones.set(zone, 'low');
    await mode.switchOn('ann', hour);
    cloudflare.zones.set(zone, 'high');
    await pass(wait);
    await mode.switchOff('ann', 0);
    t.equal(level(), 'high');
  }
});

t.test('the previous level survives a lost answer and a change of leader', async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  cloudflare.fault = 'lost';
  t.match(await (await open()).switchOn('ann', hour), {
    providers: [{ state: 'switching-on', problem: 'Cloudflare is unavailable (status 502)' }],
  });
  cloudflare.fault = undefined;
  const next = await open();
  await pass(0);
  t.match(next.view(), { providers: [{ state: 'on', previousLevel: 'low' }] });
  await pass(hour);
  t.equal(level(), 'low');
});

t.test('it is switched on again after a stop whose answer was lost', async (t) => {
  const { cloudflare, open, level } = await scene(t);
  const mode = await open();
  await mode.switchOn('ann', hour);
  cloudflare.fault = 'lost';
  await mode.switchOff('ann', 0);
  cloudflare.fault = undefined;
  t.match(await mode.switchOn('ann', hour), { providers: [{ state: 'on', previousLevel: 'low' }] });
  t.equal(level(), 'under_attack');
});

t.test('a start by hand raises a level that was changed since the last check', async (t) => {
  const { cloudflare, open, level } = await scene(t);
  const mode = await open();
  await mode.switchOn('ann', hour);
  t.match(await mode.switchOn('ann', hour), { providers: [{ state: 'on', previousLevel: 'low' }] });
  cloudflare.zones.set(zone, 'high');
  t.match(await mode.switchOn('ann', hour), { providers: [{ state: 'on', previousLevel: 'high' }] });
  t.equal(level(), 'under_attack');
});

t.test("a returning flood switches on providers whose stop couldn't be stored", async (t) => {
  const { world, shop, open, pass, level } = await scene(t);
  const server = await startWebServer(t);
  const providers = [shop, { name: 'noc', webhook: `http://${server.address}/` }];
  await (await open({ providers, threshold: { ...threshold, for: '0s' } })).switchOn('ann', minute);
  world.isFull = true;
  await pass(minute);
  t.equal(level(), 'low');
  Object.assign(world, { isFull: false, perSecond: 5000 });
  await pass(minute);
  t.equal(level(), 'under_attack');
  t.match(server.requests.at(-1), { body: { action: 'start' } });
});

t.test('a write that takes effect late is undone, even if its repetition was refused', async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  cloudflare.fault = 'ignored';
  await (await open()).switchOn('ann', hour);
  cloudflare.fault = undefined;
  cloudflare.quota = 1;
  await pass(minute);
  cloudflare.zones.set(zone, 'under_attack');
  await pass(10 * minute);
  await pass(hour);
  t.equal(level(), 'low');
});

t.test('a change is verified, and repeated', async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  cloudflare.fault = 'ignored';
  t.match(await (await open()).switchOn('ann', hour), { providers: [{ problem: /but still reports low$/ }] });
  cloudflare.fault = undefined;
  await pass(3000);
  t.equal(level(), 'under_attack');
});

t.test('a full disk prevents switching on, but not switching off', async (t) => {
  const { world, cloudflare, open, pass, level } = await scene(t);
  const mode = await open();
  cloudflare.onRequest = () => Object.assign(world, { isFull: true });
  t.match(await mode.switchOn('ann', hour), { providers: [{ problem: 'the disk is full' }] });
  t.same(cloudflare.written, []);
  cloudflare.onRequest = undefined;
  world.isFull = false;
  await pass(minute);
  t.equal(level(), 'under_attack');
  world.isFull = true;
  await pass(hour);
  t.equal(level(), 'low');
});

t.test('a controller on hold calls nobody, even if the hold begins during an attempt', async (t) => {
  const { world, cloudflare, open, pass } = await scene(t);
  const mode = await open();
  cloudflare.onRequest = () => Object.assign(world, { isPaused: true });
  await mode.switchOn('ann', hour);
  await pass(10 * minute);
  t.same([cloudflare.requests, cloudflare.written], [1, []]);
});

t.test('a revoked token is found before a flood, and is critical when it prevents a switch', async (t) => {
  const { cloudflare, tokenFile, open, pass, alerts, level } = await scene(t);
  const mode = await open();
  cloudflare.tokens.clear();
  await pass(minute);
  t.same(alerts(), [
    'provider-failing: Protection provider shop fails its check: Cloudflare refused the API token (status 403, code 9109: Invalid access token). ' +
      `It was revoked, has expired, or lacks a permission. Create a token with "Zone Settings: Edit" for this zone, and save it in ${tokenFile}. No restart is needed`,
  ]);
  await mode.switchOn('ann', hour);
  t.match(alerts(), [/^provider-not-switched: .* can't be switched on/, /mode is requested/]);
  cloudflare.tokens.set('secret-1', 'edit');
  await pass(minute);
  cloudflare.tokens.clear();
  await pass(hour);
  t.match(alerts(), [/^provider-not-switched: .* can't be switched off.* set the security level to low in/]);
  cloudflare.tokens.set('secret-2', 'edit');
  await writeFile(tokenFile, 'secret-2');
  await pass(minute);
  t.same([level(), alerts()], ['low', []]);
});

t.test('what a person sets after a refused write is not undone', async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  cloudflare.tokens.set('secret-1', 'read');
  t.match(await (await open()).switchOn('ann', hour), { providers: [{ problem: /refused the API token/ }] });
  cloudflare.zones.set(zone, 'under_attack');
  cloudflare.tokens.set('secret-1', 'edit');
  await pass(minute);
  await pass(hour);
  t.equal(level(), 'under_attack');
});

t.test("Cloudflare's limit is respected, also by hand", async (t) => {
  const { cloudflare, open, pass, level } = await scene(t);
  const mode = await open();
  cloudflare.quota = 0;
  t.match(await mode.switchOn('ann', hour), {
    providers: [{ problem: /limit of API requests.* after 5 min$/ }],
  });
  await pass(4 * minute);
  await mode.switchOn('ann', hour);
  t.equal(cloudflare.requests, 1);
  await pass(minute);
  t.equal(level(), 'under_attack');
});

t.test('providers fail separately, and no message has the token', async (t) => {
  const { shop, tokenFile, open } = await scene(t);
  await writeFile(`${tokenFile}-odd`, 'secret\0secret');
  const providers = [
    { ...shop, name: 'unknown', cloudflareZone: 'b'.repeat(32) },
    { ...shop, name: 'odd', cloudflareZone: 'c'.repeat(32), tokenFile: `${tokenFile}-odd` },
    { name: 'closed', webhook: `http://${await closedAddress()}/secret` },
    shop,
  ];
  const view = await (await open({ providers })).switchOn('ann', hour);
  t.match(view.providers, [
    { problem: /doesn't know the zone/ },
    { problem: /./ },
    { problem: /ECONNREFUSED/ },
    { state: 'on' },
  ]);
  t.notMatch(JSON.stringify(view), /secret/);
});

t.test('a webhook gets start and stop until it accepts them, and no checks', async (t) => {
  const { tokenFile, open, pass, alerts } = await scene(t);
  const server = await startWebServer(t);
  const mode = await open({ providers: [{ name: 'noc', webhook: `http://${server.address}/`, tokenFile }] });
  await pass(minute);
  await mode.switchOn('ann', hour);
  await pass(minute);
  server.answer.status = 401;
  await mode.switchOff('ann', 0);
  t.match(alerts(), [/can't be switched off.* answered 401. Its token may have been revoked/]);
  server.answer.status = 204;
  await pass(minute);
  await pass(minute);
  const start = { action: 'start', cluster: 'demo', provider: 'noc', attack: { by: 'ann' } };
  const stop = { body: { action: 'stop', attack: null } };
  t.match(server.requests, [{ headers: { authorization: 'Bearer secret-1' }, body: start }, stop, stop]);
  t.same([server.requests.length, alerts()], [3, []]);
});

t.test('a provider that is removed while it is on is reported until a stop by hand', async (t) => {
  const { open, alerts } = await scene(t);
  await (await open()).switchOn('ann', hour);
  const mode = await open({ providers: [] });
  t.match(alerts()[0], /shop can't be switched off.* no longer in controller.yaml.* level to low/);
  await t.rejects(mode.switchOn('ann', hour), { message: 'No protection providers are configured' });
  await mode.switchOff('ann', 0);
  t.same(alerts(), []);
});

t.test('a zone can only be listed once', async (t) => {
  const { shop, open } = await scene(t);
  await t.rejects(open({ providers: [shop, { ...shop, name: 'again' }] }), {
    message: `underAttack.providers[1].cloudflareZone: "${zone}" is used twice`,
  });
});
