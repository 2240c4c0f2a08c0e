import { hostname } from 'node:os';
import type { Roster } from './base/roster/roster.js';
import { placeText, standbyError, standbyNotice } from './fleet/takeover/notices.js';
import { addressesOf, holderOf } from './fleet/takeover/own-place.js';
import { type RoleChange, Takeover } from './fleet/takeover/takeover.js';
import type { CoreModules } from './leader-core.js';
import type { GossipDeps, LeaderGossip } from './leader-gossip.js';
import type { Timeline } from './observe/timeline/timeline.js';

interface Deps
  extends GossipDeps,
    Pick<LeaderGossip, 'store' | 'membership'>,
    Pick<CoreModules, 'nodes' | 'holds'> {
  readonly etcdId: (() => Promise<number>) | undefined;
  readonly timeline: Pick<Timeline, 'add'>;
}

/** Connects the controller's role with the parts that follow it. It isn't started yet. */
export async function createTakeover(deps: Deps): Promise<Takeover> {
  const { config, membership, nodes, roster } = deps;
  const holder = await holderOf(config.dataDir);
  // A snapshot of etcd contains the roster's id, but gets another id of etcd when it is restored elsewhere.
  const storeId = [roster?.storeId, await deps.etcdId?.()].join('/');
  const takeover: Takeover = new Takeover({
    ...deps,
    listen: config.gossip.listen,
    place: (grpc) => ({
      holder,
      host: hostname(),
      addresses: addressesOf(grpc, config.grpc.advertise),
      gossipAddresses: addressesOf(membership.bound, [config.gossip.advertise ?? []].flat()),
      ...(roster === undefined ? {} : { storeId, followers: followersOf(roster) }),
    }),
    changed: (change) => {
      follow(deps, change, takeover.claim);
      report(deps, change);
    },
  });
  membership.answerClaims((request) => takeover.answer(request));
  membership.followNetworkOf(() =>
    nodes.gossipAddresses().flatMap((node) => (node.connected ? node.address : [])),
  );
  return takeover;
}

function followersOf(roster: Roster): string[] {
  return roster.members().flatMap(({ name, grpc }) => (name === roster.self.name ? [] : grpc));
}

function follow({ nodes, holds, membership }: Deps, { after }: RoleChange, claim: string | undefined): void {
  const isStandby = after.role === 'standby';
  const notice = standbyNotice(after);
  if (isStandby) holds.set({ notice, allows: [] });
  else holds.release(notice.code);
  membership.suspend(isStandby);
  for (const session of nodes.sessions()) {
    if (isStandby) session.close(standbyError(after));
    else if (claim !== undefined) session.outbox.put({ claim });
  }
}

function report({ logger, timeline, roster }: Deps, { before, after, by }: RoleChange): void {
  const { role, term, addresses } = after;
  const kind = 'controller-changed';
  if (role === 'standby') {
    if (before.role === 'standby') return;
    const { text } = standbyNotice(after);
    logger.error({ term, hint: 'stop this controller, or run `shoal controller take-over`' }, text);
    timeline.add({ kind, severity: 'critical', text });
    return;
  }
  logger.info({ term, addresses }, 'this controller manages the cluster');
  // An election has its own event.
  if (term > Math.max(before.term, 1) && (roster === undefined || by !== null))
    timeline.add({ kind, by, text: `The controller on ${placeText(after)} took over` });
}
