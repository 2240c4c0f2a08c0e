import t from 'tap';
import { type Decision, decide, type RoleSnapshot } from './decide.js';

const place = { holder: 'me', host: 'ctl', addresses: ['a:1'], gossipAddresses: ['a:2'] };
const own = { kind: 'controller-claim', ...place, term: 3, issuedAt: 10 } as const;
const elsewhere = { ...own, addresses: ['b:1'] };
const foreign = { ...elsewhere, holder: 'other' };
const elected = { ...place, storeId: 'etcd', followers: ['b:1'] };
const ledHere = { ...own, ...elected };
const ledThere = { ...foreign, storeId: 'etcd', followers: ['a:1'] };
const start: RoleSnapshot = {
  place,
  claim: own,
  role: 'waiting',
  isNews: false,
  hasRival: false,
  isExpected: false,
  startedAt: 20,
};

const cases: [string, Partial<RoleSnapshot>, Decision][] = [
  ['a restart', {}, { role: 'active' }],
  ['a new cluster', { claim: undefined, isExpected: true }, { role: 'active', term: 1 }],
  ['data of an older version', { claim: undefined }, { role: 'waiting' }],
  ['another IP address', { claim: elsewhere }, { role: 'active', term: 3 }],
  ['its own claim from after the backup', { claim: elsewhere, isNews: true }, { role: 'active', term: 3 }],
  ['a cloned machine finds the original', { claim: elsewhere, hasRival: true }, { role: 'standby' }],
  [
    'a clone has claimed the nodes',
    { claim: { ...elsewhere, issuedAt: 30 }, isNews: true },
    { role: 'standby' },
  ],
  ['restored elsewhere', { claim: foreign }, { role: 'waiting' }],
  ['restored where agents look', { claim: foreign, isExpected: true }, { role: 'active', term: 4 }],
  ['replaced', { claim: foreign, isNews: true, isExpected: true }, { role: 'standby' }],
  ['an agent ends no standby', { claim: foreign, role: 'standby', isExpected: true }, { role: 'standby' }],
  ['elected', { place: elected, claim: ledThere }, { role: 'active', term: 4 }],
  ['elected again', { place: elected, claim: ledHere }, { role: 'active', term: 4 }],
  ['still the leader', { place: elected, claim: ledHere, role: 'active' }, { role: 'active' }],
  [
    'a follower was added',
    { place: elected, claim: { ...ledHere, followers: [] }, role: 'active' },
    { role: 'active', term: 3 },
  ],
  [
    'etcd lost recent terms',
    { place: elected, claim: ledThere, role: 'active', isNews: true },
    { role: 'active', term: 4 },
  ],
  [
    'a clone of etcd has a leader too',
    { place: elected, claim: { ...ledThere, issuedAt: 30 }, role: 'active', isNews: true },
    { role: 'standby' },
  ],
  ['moved to etcd', { place: elected }, { role: 'active', term: 4 }],
  ['moved back on the leader', { claim: ledHere }, { role: 'active', term: 1_000_003 }],
  ['moved back on a follower', { claim: ledThere }, { role: 'active', term: 1_000_003 }],
  ['the embedded store from before the move', { claim: ledHere, isNews: true }, { role: 'standby' }],
  ['left on etcd after the move back', { place: elected, isNews: true }, { role: 'standby' }],
  [
    'a backup of etcd restored elsewhere',
    { claim: { ...ledThere, followers: ['c:1'] } },
    { role: 'waiting' },
  ],
  ['restored elsewhere into etcd', { place: elected, claim: foreign }, { role: 'waiting' }],
];

for (const [name, situation, expected] of cases) t.same(decide({ ...start, ...situation }), expected, name);
