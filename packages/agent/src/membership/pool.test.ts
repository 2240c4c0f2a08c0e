import type { MemberView } from '@shoal/common';
import t from 'tap';
import { isRejoining, type PoolInput, poolNodes } from './pool.js';

/** `b`, `b:suspect`, `b:left:d0` (the lease of one that left), `ctl:alive::controller`, `b:dead:::a` (on host a). */
function member(word: string): MemberView {
  const [name = '', state = 'alive', lease = 'a9', role, host] = word.split(':');
  return {
    ...{ name, address: `${host || name}:1`, incarnation: 1, since: 0 },
    state: (state || 'alive') as MemberView['state'],
    tags: { role: role || 'agent', svc: 'web:h', lease: lease || 'a9' },
  };
}

const list = (words: string): MemberView[] => (words === '' ? [] : words.split(' ').map(member));

type Row = readonly [
  why: string,
  input: {
    readonly members?: string;
    readonly known?: string;
    readonly frozen?: string;
    readonly hasMet?: boolean;
    /** Names of offline nodes whose services still run. */
    readonly serving?: string;
    readonly pools?: PoolInput['pools'];
  },
  expected: string,
];

const table: readonly Row[] = [
  ['alone from the beginning', { members: 'a' }, 'a'],
  ['who is alive', { members: 'a b c:dead d:left' }, 'a b'],
  ['a suspicion changes nothing', { members: 'a b:suspect' }, 'a b'],
  ['a controller serves nothing', { members: 'a ctl:alive::controller' }, 'a'],
  ['never nobody', { members: '' }, 'a'],
  ['nor before the agent has joined for the first time', {}, 'a'],
  ['before the agent has joined, those known last', { known: 'a b c' }, 'a b c'],
  ['until it meets another member, too', { members: 'a', known: 'a b c', hasMet: false }, 'a b c'],
  ['also when the gossip shows not even itself', { members: '', known: 'a b', hasMet: false }, 'a b'],
  ['one that was always alone waits for nobody', { members: 'a', known: 'a', hasMet: false }, 'a'],
  ['then the gossip decides', { members: 'a b', known: 'a b c' }, 'a b'],
  ['a service whose agent died', { members: 'a b:dead c:dead', serving: 'b' }, 'a b'],
  ['also when nobody remembers that agent', { members: 'a', known: 'a b c', serving: 'b' }, 'a b'],
  ['not if the node left', { members: 'a b:left', serving: 'b' }, 'a'],
  ['nor a dead controller', { members: 'a ctl:dead::controller', serving: 'ctl' }, 'a'],
  ['nor if another node has its address', { members: 'a c b:dead:::c', serving: 'b' }, 'a c'],
  ['frozen pools stay', { members: 'a', frozen: 'a b c', pools: 'frozen' }, 'a b c'],
  ['also without a gossip', { frozen: 'b c', pools: 'frozen' }, 'a b c'],
  ['one of two without a lease is not needed', { members: 'a b:left:d0' }, 'a'],
  ['of three, two are', { members: 'a b:left:d0 c:left:d0' }, 'a b c'],
  ['with its own lease in question, all are kept', { members: 'a b:left:d0', pools: 'kept' }, 'a b'],
  ['those nobody knows anything of, too', { members: 'a', known: 'a b', pools: 'kept' }, 'a b'],
  ['but not those that left for another reason', { members: 'a b:left', known: 'a b', pools: 'kept' }, 'a'],
];

function questionOf({
  members,
  known = '',
  frozen,
  hasMet = true,
  pools = 'live',
  serving = '',
}: Row[1]): PoolInput {
  return {
    self: member('a'),
    members: members === undefined ? undefined : list(members),
    hasMet,
    serves: ({ name }) => serving.split(' ').includes(name),
    known: list(known),
    pools,
    frozen: frozen === undefined ? undefined : list(frozen),
  };
}

t.test('who is in the pools', async (t) => {
  for (const [why, input, expected] of table) {
    const nodes = poolNodes(questionOf(input));
    t.equal(nodes.map(({ name }) => name).join(' '), expected, why);
  }
});

t.test('a node that has started looks for the members that it knew', async (t) => {
  const known = 'a b';
  const rejoining: readonly (readonly [why: string, input: Row[1], expected: boolean])[] = [
    ['before it has joined', { known }, true],
    ['while it sees only itself', { members: 'a', known, hasMet: false }, true],
    ['not after it has met another member', { members: 'a', known }, false],
    ['not if it was alone', { members: 'a', known: 'a', hasMet: false }, false],
    ['not at its first start', {}, false],
    ['not with frozen pools', { known, frozen: known }, false],
  ];
  for (const [why, input, expected] of rejoining) t.equal(isRejoining(questionOf(input)), expected, why);
});

t.test('a node is in the pool exactly once while it changes its name or address', async (t) => {
  const moving = (word: string, next: string) => ({ ...member(word), tags: { ...member(word).tags, next } });
  const base = {
    self: member('a'),
    hasMet: true,
    known: [],
    serves: () => true,
    pools: 'live',
    frozen: undefined,
  } as const;
  const names = (input: PoolInput) =>
    poolNodes(input)
      .map(({ name }) => name)
      .join(' ');
  const pool = (...members: MemberView[]) => names({ ...base, members });
  t.equal(pool(moving('b:left', 'b')), 'a b');
  t.equal(pool(moving('b:left', 'c')), 'a b');
  t.equal(pool(moving('b:left', 'c'), member('c::::b')), 'a c');
  t.equal(pool(moving('b', 'c'), member('c::::b')), 'a c', 'the news arrived out of order');
  t.equal(pool(moving('b:left', 'c'), { ...member('c:left:::b'), since: 1 }), 'a', 'it was stopped later');
  t.equal(names({ ...base, members: undefined, formerName: 'z', known: list('z::::a b') }), 'a b');
});
