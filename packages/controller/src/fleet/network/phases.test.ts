import { type NetworkState__Output, type TunnelPhase, tunnelPhases } from '@shoal/common';
import t from 'tap';
import { seeded } from '../rollout/world.test.support.js';
import type { NetworkNode } from './network-node.js';
import { tunnelProblems, unfitNodes } from './obstacles.js';
import { advance, noTunnel, type Progress, wantsTunnel } from './phases.js';

function node(
  name: string,
  state: Partial<NetworkState__Output> = {},
  more: Partial<NetworkNode> = {},
): NetworkNode {
  const idle = { phase: 'off', serial: 0, key: '', implementation: '', privateHost: '', isTranslated: false };
  return {
    ...{
      name,
      site: 'east',
      address: `192.0.2.${name.charCodeAt(0)}`,
      port: 9896,
      isConnected: true,
      isAble: true,
    },
    state: { ...idle, reached: 0, failures: [], problem: '', ...state },
    ...more,
  };
}
const at = (phase: TunnelPhase, serial: number): Progress => ({ phase, serial, isSettled: false });
const all = (state: Partial<NetworkState__Output>): NetworkNode[] =>
  ['a', 'b', 'c'].map((name) => node(name, state));

t.test('each phase waits until all nodes have confirmed it and reach each other', async (t) => {
  t.same(advance(noTunnel, true, all({})), at('trial', 1));
  t.same(advance(at('trial', 1), true, all({})), at('trial', 1));
  t.same(advance(at('trial', 1), true, all({ phase: 'trial', serial: 1, reached: 1 })), at('trial', 1));
  t.same(advance(at('trial', 1), true, all({ phase: 'trial', serial: 1, reached: 2 })), at('moved', 2));
  t.same(advance(at('moved', 2), true, all({ phase: 'moved', serial: 2, reached: 2 })), at('on', 3));
  t.same(advance(at('on', 3), true, all({ phase: 'moved', serial: 2, reached: 2 })), at('on', 3));
  t.match(advance(at('on', 3), true, all({ phase: 'on', serial: 3 })), { phase: 'on', isSettled: true });
});

t.test('a node that is offline or unfit stops it first, and is named', async (t) => {
  const cases: [Partial<NetworkNode>, RegExp | undefined][] = [
    [{ isConnected: false }, undefined],
    [{ state: undefined }, /outdated on c/],
    [{ isAble: false }, /on c needs systemd/],
    [{ address: '127.0.0.1' }, /address of its own.* of c$/],
    [{ address: '192.0.2.97' }, /address of its own.* of a, c$/],
    [{ address: '2001:db8::1' }, /a, b has IPv4 and c IPv6/],
    [{ port: 40_000 }, /port on c must be below/],
  ];
  for (const [fault, text] of cases) {
    const nodes = [node('a'), node('b'), node('c', {}, fault)];
    t.equal(advance(noTunnel, true, nodes), noTunnel);
    t.match(unfitNodes(nodes), text ? [text] : { length: 0 });
  }
});

t.test('only failures between working nodes blame the network', async (t) => {
  const failures = [
    { node: 'b', cause: 'size' },
    { node: 'c', cause: 'handshake' },
    { node: 'd', cause: 'answer' },
  ];
  const nodes = [
    node('a', { failures }),
    node('b'),
    node('c', {}, { isConnected: false }),
    node('d', { problem: 'no wg' }),
  ];
  t.same(tunnelProblems(nodes, { port: 9894, mtu: 1380 }), [
    'Setting up the network failed on d: no wg',
    'The tunnel between a and b loses packets of 1380 bytes. Set a lower network.mtu in the spec',
  ]);
});

t.test('only a setting that has succeeded turns a working tunnel off', async (t) => {
  t.ok(wantsTunnel([undefined], 'on'), 'a spec without the key');
  t.ok(wantsTunnel([], 'on'), 'a restored controller without revisions');
  t.ok(wantsTunnel(['wireguard', 'none'], 'on'), 'a rollout that may be undone');
  t.ok(wantsTunnel([undefined, 'none'], 'on'));
  t.notOk(wantsTunnel(['none'], 'on'));
  t.notOk(wantsTunnel(['external'], 'on'));
  t.notOk(wantsTunnel([undefined], 'trial'), 'a trial is given up');
});

t.test('nodes that need a tunnel get one, unless the newest spec declines', async (t) => {
  t.ok(wantsTunnel([], 'off', true), 'before the first spec');
  t.ok(wantsTunnel([undefined], 'trial', true));
  t.ok(wantsTunnel(['none', undefined], 'off', true));
  t.notOk(wantsTunnel([undefined, 'none'], 'trial', true));
  t.notOk(wantsTunnel(['external'], 'on', true));
});

t.test("a restored controller follows most nodes, and a single node can't lead it", async (t) => {
  const on = { phase: 'on', serial: 3 };
  t.same(advance(noTunnel, false, all(on)), at('on', 4));
  t.same(advance(noTunnel, false, [node('a', on), node('b'), node('c')]), at('off', 4));
  const away = { isConnected: false };
  t.equal(advance(noTunnel, false, [node('a', on), node('b', {}, away), node('c', {}, away)]), noTunnel);
  t.same(advance(at('on', 3), true, all({ serial: 9 })), at('on', 10), 'nodes never turn it off');
});

t.test("a node that can't set up its tunnel doesn't keep the others from giving it up", async (t) => {
  const nodes = [
    node('a', { phase: 'moved', serial: 4 }),
    node('b', { problem: 'no wg' }),
    node('c', {}, { state: undefined }),
  ];
  t.same(advance(at('moved', 4), false, nodes), at('trial', 5));
  t.same(
    advance(at('moved', 4), false, [node('a', { phase: 'on', serial: 3, problem: 'no nft' })]),
    at('moved', 4),
  );
});

t.test(
  'in random histories, no node sends what another refuses or has no tunnel for, and each ends',
  async (t) => {
    const faults: string[] = [];
    for (let seed = 1; seed <= 300; seed += 1) {
      const random = seeded(seed);
      let [progress, isWanted, nodes] = [noTunnel, true, all({})];
      for (let tick = 0; tick < 400; tick += 1) {
        const isCalm = tick >= 380;
        if (!isCalm && random() < 0.03) isWanted = !isWanted;
        const { phase, serial } = progress;
        nodes = nodes.map((one) => {
          const isConnected = isCalm || (random() < 0.03 ? !one.isConnected : one.isConnected);
          const follows = isConnected && (isCalm || random() < 0.3);
          return node(one.name, follows ? { phase, serial, reached: phase === 'off' ? 0 : 2 } : one.state, {
            isConnected,
          });
        });
        progress = advance(progress, isWanted, nodes);
        const ranks = nodes.map(({ state }) => tunnelPhases.indexOf(state?.phase as TunnelPhase));
        if (Math.max(...ranks) - Math.min(...ranks) > 1) faults.push(`seed ${seed}: ${ranks}`);
      }
      if (!progress.isSettled || progress.phase !== (isWanted ? 'on' : 'off'))
        faults.push(`seed ${seed} is stuck`);
    }
    t.same(faults, []);
  },
);
