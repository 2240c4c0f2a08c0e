import { ShoalError } from '@shoal/common';
import t from 'tap';
import type { Member } from '../../base/roster/roster.js';
import { listControllers, type SharedControllers } from './controllers.js';

const base = {
  id: '',
  host: 'h',
  version: '1.0.0',
  grpc: [],
  gossip: [],
  url: '',
  startedAt: 0,
  clockOffsetMs: 0,
};
const self: Member = { ...base, name: 'a', alive: true, settings: { sso: 'x' } };

function summary(other: Partial<Member>, own: Partial<SharedControllers['roster']> = {}): string {
  const members = () => [self, { ...self, name: 'b', ...other }];
  const roster = {
    self,
    members,
    leader: () => ({ ...self, term: 1 }),
    storeProblem: () => undefined,
    ...own,
  };
  const { controllers, notices } = listControllers({ roster, etcdHealth: () => undefined });
  return [...controllers.map(({ role }) => role), ...notices.map(({ code }) => code)].join(' ');
}

t.equal(summary({}), 'leader follower');
t.equal(
  summary({ version: '2.0.0', settings: { sso: 'x', added: 'y' } }),
  'leader follower controller-versions-differ',
  "a new version's setting is no difference",
);
t.equal(summary({ settings: { sso: 'y' } }), 'leader follower controller-settings-differ');
t.equal(summary({ alive: false, version: '0.1.0' }), 'leader offline controller-offline');
t.equal(
  summary({ problem: 'port in use' }, { leader: () => undefined }),
  'follower follower controller-no-leader controller-cannot-lead',
);
t.equal(
  summary({ alive: false }, { storeProblem: () => new ShoalError('etcd-no-quorum', 'No quorum') }),
  'unknown unknown controller-no-leader',
  'last known roles are not shown as present ones',
);
