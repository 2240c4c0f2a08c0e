import { servingMembers } from '@shoal/common';
import t from 'tap';
import { maxTagBytes, nodeTags } from '../../membership/tags.js';
import { templateMember } from '../template/context.js';
import { type AddressQuery, chooseMember } from './choose-member.js';

const lease = { state: 'active', leftMs: 1 } as const;
const facts = { clusterId: 'c', site: 's', version: '1', tier: 'free', lease, revision: 1 };

/** `since`: when it became the primary, in seconds. */
function member(name: string, health?: string, since?: number, draining: string[] = []) {
  const services = health === undefined ? [] : [{ name: 'db', health }];
  const primaries = since === undefined ? [] : [{ name: 'db', since: since * 1000 }];
  const tags = nodeTags({ ...facts, services, primaries, draining });
  return templateMember({ name, address: '192.0.2.1:1', state: 'alive', tags, incarnation: 1, since: 0 });
}

const chosen = (members: AddressQuery['members'], last?: string, more: object = { primary: true }) =>
  chooseMember({
    address: { service: 'db', nodes: ['a', 'b'], ...more },
    members,
    self: 'b',
    last: last === undefined ? undefined : member(last),
  })?.name;

t.test('the address of a service with a primary follows the newest claim', async (t) => {
  t.equal(chosen([member('a', 'healthy', 5), member('b', 'healthy')]), 'a', 'not the replica on this node');
  t.equal(chosen([member('a', 'healthy', 5), member('c', 'healthy', 9)], 'a'), 'c');
  t.equal(chosen([member('b', 'healthy')], 'a'), 'a', 'it stays while there is none');
  t.equal(chosen([member('a', 'healthy'), member('b', 'healthy')]), undefined, 'no guess among replicas');
  t.equal(
    chosen([member('a', 'healthy'), member('b')]),
    'a',
    "the first node, although it hasn't said so yet",
  );
  t.equal(chosen([member('a'), member('b')]), 'b', 'this node, before any runs it');
  t.equal(chosen([member('c')]), undefined);
});

t.test('the address of another service stays until its node stops serving', async (t) => {
  const [a, b] = [member('a', 'healthy'), member('b', 'healthy')];
  t.equal(chosen([a, b], undefined, {}), 'b');
  t.equal(chosen([a, b], 'a', {}), 'a');
  t.equal(chosen([member('a', 'unhealthy'), b], 'a', {}), 'b');
  t.equal(chosen([member('a', 'healthy', undefined, ['db']), b], 'a', {}), 'b');
  t.equal(chosen([member('b')], 'a', {}), 'a', 'or when none does');
});

t.test('a claim of a higher generation wins, even if it is older', async (t) => {
  const primaries = [{ name: 'db', since: 5000, generation: 1_800_000_000 }];
  const forced = { ...member('a', 'healthy'), tags: nodeTags({ ...facts, services: [], primaries }) };
  t.equal(chosen([forced, member('c', 'healthy', 9)], 'c'), 'a');
});

t.test('a voter is in no pool, even if it is the last healthy node', async (t) => {
  const services = ['db', 'web'].map((name) => ({ name, health: 'healthy' }));
  const voter = templateMember({ ...member('c'), tags: nodeTags({ ...facts, services, votes: ['db'] }) });
  const members = [member('a', 'unhealthy'), voter];
  const pool = (service: string) => servingMembers(members, service).map(({ name }) => name);
  t.same([pool('db'), pool('web')], [['a'], ['c']]);
  t.equal(chosen([voter]), undefined);
});

t.test('the tags of a node with 200 primaries still fit', async (t) => {
  const names = Array.from({ length: 200 }, (_, at) => `database-with-a-long-name-${at}`);
  const tags = nodeTags({
    ...facts,
    clusterId: 'c'.repeat(36),
    services: names.map((name) => ({ name, health: 'healthy' })),
    primaries: names.map((name) => ({ name, since: Date.now() })),
  });
  t.ok(
    Object.entries(tags)
      .flat()
      .reduce((bytes, text) => bytes + text.length + 3, 5) <= maxTagBytes,
  );
  t.equal(tags['site'], 's');
});
