import t from 'tap';
import { ipv6OnlyAddress, withIPv6 } from './ipv6-only.js';

const host = (cards: Record<string, string[]>) => ({
  lo: ['127.0.0.1', '::1'].map((address) => ({ address, internal: true })),
  ...Object.fromEntries(
    Object.entries(cards).map(([name, all]) => [name, all.map((address) => ({ address, internal: false }))]),
  ),
});

t.test('a host has only IPv6 if no IPv4 address leads to it', async (t) => {
  const eth0 = ['fe80::1', '2001:db8::5'];
  t.equal(ipv6OnlyAddress(host({ eth0 })), '2001:db8::5');
  t.equal(ipv6OnlyAddress(host({ podman0: ['10.88.0.1'], eth0: ['169.254.3.4', ...eth0] })), '2001:db8::5');
  t.equal(ipv6OnlyAddress(host({ eth0, eth1: ['10.0.0.5'] })), undefined);
  t.equal(ipv6OnlyAddress(host({ eth0, br0: ['10.0.0.5'] })), undefined);
  t.equal(ipv6OnlyAddress(host({ eth0: ['fe80::1'] })), undefined, 'its network is not up yet');
});

t.test('only a listener on all addresses gets IPv6', async (t) => {
  t.equal(withIPv6('0.0.0.0:9895', true), '[::]:9895');
  t.equal(withIPv6('0.0.0.0:9895', false), '0.0.0.0:9895');
  t.equal(withIPv6('127.0.0.1:9895', true), '127.0.0.1:9895');
});
