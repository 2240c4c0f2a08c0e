import t from 'tap';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { PlaceIndex } from './place-index.js';

const record = (name: string, site = 'default'): NodeRecord => ({
  name,
  site,
  enrolledAt: 1,
  agentVersion: '1',
  certificates: [],
});

t.test('places stay sorted while nodes join, move and leave', async (t) => {
  const places = new PlaceIndex([record('m'), record('c')]);
  const first = places.all;
  t.equal(places.all, first, 'reading sorts nothing');
  for (const name of ['z', 'a', 'e']) places.set(record(name));
  places.set(record('c', 'oslo'));
  for (const name of ['m', 'unknown']) places.delete(name);
  t.same(
    places.all.map(({ name, site }) => `${name} ${site}`),
    ['a default', 'c oslo', 'e default', 'z default'],
  );
  t.same([places.get('c'), places.get('m')], [{ name: 'c', site: 'oslo' }, undefined]);
  t.same(
    first.map(({ name }) => name),
    ['c', 'm'],
    'an earlier list is unchanged',
  );
});
