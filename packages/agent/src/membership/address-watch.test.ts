import { createLogger } from '@shoal/common';
import t from 'tap';
import { AddressWatch, type HostNetwork } from './address-watch.js';
import type { AddressHints } from './own-address.js';

const logger = createLogger({ name: 'test', level: 'silent' });

interface World {
  addresses: string[];
  routed: string | undefined;
  resolved: string | undefined;
  announced: string;
  readonly watch: AddressWatch;
}

function world(hints: AddressHints, announced: string): World {
  const network: HostNetwork = {
    addresses: () => ['127.0.0.1', ...made.addresses],
    routed: async () => made.routed,
    resolve: async () => made.resolved,
  };
  const made: World = {
    addresses: ['10.0.0.5'],
    routed: '10.0.0.5',
    resolved: '10.0.0.5',
    announced,
    watch: new AddressWatch({
      hints,
      logger,
      network,
      announced: () => made.announced,
      changed: (address) => {
        made.announced = address;
      },
      translated: () => {},
    }),
  };
  return made;
}

const anywhere = { listen: '0.0.0.0:9896', controller: 'controller:9898' };

t.test('a host with a new address announces it', async (t) => {
  const host = world(anywhere, '10.0.0.5:9896');
  await host.watch.check();
  host.addresses = ['10.0.0.5', '192.168.7.1'];
  host.routed = '192.168.7.1';
  await host.watch.check();
  t.equal(host.announced, '10.0.0.5:9896', 'an address that the host still has is kept');
  host.addresses = [];
  host.routed = undefined;
  await host.watch.check();
  t.match(host.watch.problem.text, /look for this one at 10\.0\.0\.5.*no longer has.*there is no route/);
  host.addresses = ['10.0.0.6'];
  host.routed = '10.0.0.6';
  await host.watch.check();
  t.equal(host.announced, '10.0.0.6:9896');
  await host.watch.check();
  t.equal(host.watch.problem.text, '');
});

t.test('the loss of an address right after the start is noticed, too', async (t) => {
  const host = world(anywhere, '10.0.0.5:9896');
  host.watch.start();
  t.teardown(() => host.watch.stop());
  host.addresses = ['10.0.0.6'];
  host.routed = '10.0.0.6';
  await host.watch.check();
  t.equal(host.announced, '10.0.0.6:9896');
});

t.test('an address that was guessed without a network is replaced', async (t) => {
  const host = world(anywhere, '127.0.0.1:9896');
  host.routed = undefined;
  await host.watch.check();
  t.equal(host.announced, '127.0.0.1:9896');
  host.routed = '10.0.0.5';
  await host.watch.check();
  t.equal(host.announced, '10.0.0.5:9896');
});

t.test('a lost address that is configured is reported with its key', async (t) => {
  for (const key of ['advertise', 'listen']) {
    const hints = { ...anywhere, [key]: '10.0.0.5:9896' };
    const host = world(hints, '10.0.0.5:9896');
    await host.watch.check();
    host.addresses = ['10.0.0.6'];
    await host.watch.check();
    t.match(host.watch.problem.text, `set gossip.${key} in agent.yaml`);
    t.equal(host.announced, '10.0.0.5:9896');
    host.addresses = ['10.0.0.5'];
    await host.watch.check();
    t.equal(host.watch.problem.text, '', 'it came back');
  }
  const behindRouter = world({ ...anywhere, advertise: '203.0.113.9:9896' }, '203.0.113.9:9896');
  await behindRouter.watch.check();
  t.equal(behindRouter.watch.problem.text, '', 'an address that it never had is a router’s');
});

t.test('the new address of a configured name is announced', async (t) => {
  const host = world({ ...anywhere, advertise: 'web-1.example:9896' }, '10.0.0.5:9896');
  await host.watch.check();
  host.addresses = ['10.0.0.6'];
  await host.watch.check();
  t.match(host.watch.problem.text, /web-1\.example/);
  host.resolved = '10.0.0.6';
  await host.watch.check();
  t.equal(host.announced, '10.0.0.6:9896');
});

t.test('an IPv6 address gives way to an IPv4 one only shortly after the start', async (t) => {
  for (const [checks, expected] of [
    [3, '10.0.0.5:9896'],
    [100, '[2001:db8::5]:9896'],
  ] as const) {
    const host = world(anywhere, '127.0.0.1:9896');
    [host.addresses, host.routed] = [['127.0.0.1', '2001:db8::5'], '2001:db8::5'];
    for (let done = 0; done < checks; done++) await host.watch.check();
    t.equal(host.announced, '[2001:db8::5]:9896');
    [host.addresses, host.routed] = [[...host.addresses, '10.0.0.5'], '10.0.0.5'];
    await host.watch.check();
    t.equal(host.announced, expected);
  }
});

t.test('behind NAT, the private address is the one that leads to the router', async (t) => {
  const host = world({ ...anywhere, advertise: '203.0.113.7:9896' }, '203.0.113.7:9896');
  await host.watch.prepare();
  t.equal(host.watch.privateAddress, '10.0.0.5');
  [host.addresses, host.routed] = [['10.0.0.5', '10.8.0.2'], '10.8.0.2'];
  await host.watch.check();
  t.equal(host.watch.privateAddress, '10.0.0.5', 'a new route changes nothing');
  [host.addresses, host.routed] = [[], undefined];
  await host.watch.check();
  t.equal(host.watch.privateAddress, '10.0.0.5', 'nor does a lost network');
  [host.addresses, host.routed] = [['10.0.0.6'], '10.0.0.6'];
  await host.watch.check();
  t.equal(host.watch.privateAddress, '10.0.0.6');
  host.addresses = ['10.0.0.6', '203.0.113.7'];
  await host.watch.check();
  t.equal(host.watch.privateAddress, undefined, 'the host has the announced address now');
});

t.test('gossip.listen names the private address, also behind a host name', async (t) => {
  const host = world({ listen: '192.168.7.1:9896', advertise: 'web.example:9896' }, 'web.example:9896');
  host.resolved = '203.0.113.7';
  await host.watch.prepare();
  t.equal(host.watch.privateAddress, '192.168.7.1');
});

t.test('a host that loses its own announced address is not behind NAT', async (t) => {
  const host = world({ ...anywhere, advertise: '10.0.0.5:9896' }, '10.0.0.5:9896');
  await host.watch.check();
  [host.addresses, host.routed] = [['10.0.0.6'], '10.0.0.6'];
  await host.watch.check();
  t.equal(host.watch.privateAddress, undefined);
});
