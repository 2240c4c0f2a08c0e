import t from 'tap';
import type { Counts } from './counts.js';
import { type CountRow, PeriodCounts } from './period-counts.js';

function groupsOf(counts: PeriodCounts, by: CountRow[1]): Map<string, number> {
  const groups = new Map<string, number>();
  counts.each(0, { by }, (_at, _service, name, { requests }: Counts) => groups.set(name, requests));
  return groups;
}

t.test('of 100,000 names, the busiest have their own group, and no request is lost', async (t) => {
  const counts = new PeriodCounts();
  for (let index = 0; index < 100_000; index += 1) {
    counts.add(['web', 'route', `/scan/${index}`, 1, 1, 0, '']);
    if (index % 1000 === 0) counts.add(['web', 'route', `/busy/${index % 7000}`, 50, 0, 0, '']);
  }
  const groups = groupsOf(counts, 'route');
  t.ok(groups.size <= 201, `${groups.size} groups`);
  for (let index = 0; index < 7000; index += 1000) t.ok((groups.get(`/busy/${index}`) ?? 0) >= 650);
  const total = [...groups.values()].reduce((sum, requests) => sum + requests, 0);
  t.equal(total, 105_000);
});

t.test('each node has its own group', async (t) => {
  const counts = new PeriodCounts();
  for (let index = 0; index < 500; index += 1) counts.add(['web', 'node', `gw-${index}`, 1, 0, 0, '']);
  t.equal(groupsOf(counts, 'node').size, 500);
});

t.test('names are text, also those that mean something in JavaScript', async (t) => {
  const counts = new PeriodCounts();
  const names = ['__proto__', 'constructor', '<script>', '\u0000\n', ''];
  for (const name of names) counts.add([name, 'client', name, 1, 0, 0, '']);
  const again = new PeriodCounts();
  for (const row of JSON.parse(JSON.stringify(counts.rows())) as CountRow[]) again.add(row);
  t.strictSame([...groupsOf(again, 'client').keys()], names);
});
