import {
  type ControllersView,
  type ControllerView,
  type ListedController,
  type Notice,
  version,
} from '@shoal/common';
import type { EtcdHealth } from '../../base/etcd/index.js';
import type { Member, Roster } from '../../base/roster/roster.js';
import { controllerNotice, memberNotices } from './controller-notices.js';

/** What a controller on etcd knows about the others, whether it leads or not. */
export interface SharedControllers {
  readonly roster: Pick<Roster, 'self' | 'members' | 'leader' | 'storeProblem'>;
  /** The last result; undefined before the first. */
  readonly etcdHealth: () => EtcdHealth | undefined;
}

/** The list for a controller with the embedded store. */
export function soleController(
  { role, host, addresses }: ControllerView,
  name: string | undefined,
  startedAt: number,
): ControllersView {
  const self: ListedController = {
    name: name ?? host,
    host,
    addresses,
    role: role === 'active' ? 'leader' : role,
    version,
    startedAt,
  };
  return { store: 'embedded', answeredBy: self.name, controllers: [self], etcd: [], notices: [] };
}

/** The list for a controller on etcd. It needs neither etcd nor the leader to answer. */
export function listControllers({ roster, etcdHealth }: SharedControllers): ControllersView {
  const [members, leader, health] = [roster.members(), roster.leader(), etcdHealth()];
  const isCurrent = roster.storeProblem() === undefined;
  const roleOf = ({ name, alive }: Member): ListedController['role'] => {
    if (!isCurrent) return 'unknown';
    if (name === leader?.name) return 'leader';
    return alive ? 'follower' : 'offline';
  };
  return {
    store: 'etcd',
    answeredBy: roster.self.name,
    controllers: members.map((member) => {
      const { name, host, grpc, startedAt } = member;
      return { name, host, addresses: grpc, role: roleOf(member), version: member.version, startedAt };
    }),
    etcd: (health?.members ?? []).map((member) => {
      const role = member.leader ? 'leader' : 'follower';
      const { endpoint, reachable, sizeBytes } = member;
      return { endpoint, role: reachable ? role : 'offline', version: member.version, sizeBytes };
    }),
    notices: [
      ...leaderNotices(roster, health),
      ...(health?.notices ?? []),
      ...(isCurrent ? memberNotices(members, leader ?? roster.self) : []),
    ],
  };
}

function leaderNotices(roster: SharedControllers['roster'], health: EtcdHealth | undefined): Notice[] {
  const problem = roster.storeProblem();
  if (problem === undefined && roster.leader() !== undefined) return [];
  const isExplained = health?.notices.some(({ code }) => code === problem?.reason);
  const cause = problem === undefined || isExplained ? '' : `. ${problem.message}`;
  const text = `Controller ${roster.self.name} knows no leader that can make changes. Services keep running${cause}`;
  return [{ ...controllerNotice('controller-no-leader', '', text), severity: 'critical' }];
}
