import type { ListedNode, NetworkPlan, TunnelPhase } from '@shoal/common';
import { privateSources } from '@shoal/common';
import t from 'tap';
import { Neighbors } from './neighbors.js';
import { publicKeyOf } from './network-host.js';
import { networkSetup, possibleNeighbors } from './setup.js';

const keyOf = (letter: string): string => `${letter.repeat(43)}=`;
const behindNat = (number: number, site = 'east'): ListedNode => ({
  ...{ site, host: `203.0.113.${number}`, privateHost: `10.0.0.${number}`, isTranslated: true },
  key: keyOf(`${number}`),
});
const list = new Map(
  Object.entries({ own: behindNat(1), near: behindNat(2), silent: behindNat(3), far: behindNat(4, 'west') }),
);
const own = { name: 'own', site: 'east', host: '203.0.113.1', listenHost: '10.0.0.1', gossipPort: 9896 };
const plan = (phase: TunnelPhase, privateAddresses = true): NetworkPlan => ({
  phase,
  serial: 1,
  port: 9894,
  mtu: 1380,
  outside: [22],
  privateAddresses,
});
const verified = new Set(['near 10.0.0.2', 'far 10.0.0.4']);

t.test(
  'a host needs nothing without a tunnel, unless it is behind NAT and the cluster uses private addresses',
  async (t) => {
    t.equal(networkSetup(plan('off', false), list, own, verified), undefined);
    t.equal(networkSetup(plan('off'), list, { ...own, listenHost: own.host }, verified), undefined);
    t.match(networkSetup(plan('off'), list, own, verified), {
      peers: { length: 0 },
      outside: [22, 9894, 9896],
    });
  },
);

t.test('only a verified node of the same site is reached at its private address', async (t) => {
  t.same(networkSetup(plan('off'), list, own, verified)?.shortcuts, [['203.0.113.2', '10.0.0.2']]);
  const { peers = [], shortcuts } = networkSetup(plan('moved'), list, own, verified) ?? {};
  t.same(
    peers.map(({ endpoint }) => endpoint),
    ['10.0.0.2', '203.0.113.3', '203.0.113.4'],
  );
  t.same(shortcuts, [], 'a shortcut would lead around the tunnel');
  t.same([...privateSources(list, 'own').values()], ['10.0.0.1', '10.0.0.2', '10.0.0.3']);
});

t.test("what a node has reported can't break another's rules or take its key", async (t) => {
  const reported: Record<string, ListedNode> = {
    own: behindNat(1),
    formerName: { site: 'east', host: '203.0.113.2' },
    near: behindNat(2),
    script: { ...behindNat(5), host: '1.2.3.4; reboot' },
    otherFamily: { ...behindNat(6), host: '2001:db8::1' },
    badKey: { ...behindNat(7), key: 'x\nPostUp = reboot', privateHost: '$(reboot)' },
    copiedKey: { ...behindNat(8), key: keyOf('2') },
  };
  const { peers = [] } =
    networkSetup(plan('on'), new Map(Object.entries(reported)), own, new Set(['badKey $(reboot)'])) ?? {};
  t.same(peers, [
    { name: 'near', host: '203.0.113.2', endpoint: '203.0.113.2', key: keyOf('2') },
    { name: 'badKey', host: '203.0.113.7', endpoint: '203.0.113.7' },
    { name: 'copiedKey', host: '203.0.113.8', endpoint: '203.0.113.8' },
  ]);
});

t.test('a neighbor is asked until it answers, ever less often, and again at a new address', async (t) => {
  const asked: string[] = [];
  let now = 0;
  const neighbors = new Neighbors(async (name) => {
    asked.push(`${name} ${now / 1000}`);
    return name === 'near';
  });
  const candidates = possibleNeighbors(plan('off'), list, own);
  for (; now < 40_000; now = neighbors.dueAt) await neighbors.look(candidates, now);
  t.same(asked, ['near 4', 'silent 4', 'silent 8', 'silent 16', 'silent 32']);
  t.same([...neighbors.verified], ['near 10.0.0.2']);
  await neighbors.look([['near', { ...behindNat(2), privateHost: '10.0.0.9' }]], now);
  t.same([...neighbors.verified], []);
});

t.test('a public key is that of RFC 7748, section 6.1', async (t) => {
  const base64 = (hex: string): string => Buffer.from(hex, 'hex').toString('base64');
  t.equal(
    publicKeyOf(base64('77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a')),
    base64('8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a'),
  );
});
