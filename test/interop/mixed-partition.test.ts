import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { waitFor } from '../lab/machine/wait-for.js';
import { Cast } from './cast.js';
import { memberlistPrograms } from './memberlist-program.js';
import { MixedCluster } from './mixed-cluster.js';
import type { Peer } from './peer.js';
import { SplitNetwork } from './split-network.js';

/*
 * A network is split into a side with Shoal nodes and one without, until memberlist forgets the other side.
 * Afterwards the Shoal nodes merge both sides, which memberlist alone never does.
 */

const skip = needs('memberlist-peer', 'serf', 'iproute2', 'mount', 'network-namespace');

/** memberlist forgets dead nodes after this time. */
const FORGET_MS = 8000;

test('a cluster merges again after a long split', { skip, timeout: 240_000 }, async (t) => {
  const programs = memberlistPrograms();
  const network = await SplitNetwork.create(t, '10.213.7', { left: [1, 2, 3], right: [4, 5] });
  const cast = new Cast(t, {
    label: 'split',
    network: '10.213.7',
    driven: { delegateVersions: [2, 5, 5], gossipToTheDeadMs: FORGET_MS, rejoinIntervalMs: 4000 },
    namespace: (host) => network.namespace(host <= 3 ? 'left' : 'right'),
  });
  const left = [cast.shoal('shoal-1'), cast.shoal('shoal-2'), cast.memberlist('newer', programs.newer)];
  const right = [cast.memberlist('older', programs.older), cast.serf('serf')];
  const cluster = new MixedCluster(t, 'split');
  const tags = { split: 'no' };
  const start = (roles: typeof left | typeof right): Promise<Peer[]> =>
    Promise.all(roles.map((role) => role.start(tags)));
  const [lefts, rights] = await Promise.all([start(left), start(right)]);
  const [first] = lefts;
  for (const peer of [...lefts, ...rights]) {
    if (first && peer !== first) await peer.join(first.address);
    cluster.add(peer, tags);
  }
  await cluster.agree('joined');

  await network.connect(false);
  await cluster.agreeApart('split', [lefts, rights]);
  const forgotten = async (): Promise<boolean> => {
    const programs = [...lefts, ...rights].filter(({ kind }) => kind === 'memberlist');
    const views = await Promise.all(programs.map((peer) => peer.view()));
    return views.every((view) => [...view.values()].every(({ state }) => state === 'alive'));
  };
  await waitFor(forgotten, { what: "memberlist's programs to forget the other side", timeoutMs: 60_000 });

  const healed = performance.now();
  await network.connect(true);
  await cluster.agree('whole again');
  t.comment(`all agree ${((performance.now() - healed) / 1000).toFixed(1)} s after the network is whole`);
  cluster.judgeLogs();
});
