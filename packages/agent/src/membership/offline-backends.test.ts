import type { MemberView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { OfflineBackends } from './offline-backends.js';

function member(name: string, svc = 'web:h'): MemberView {
  const tags = { role: 'agent', svc };
  return { name, address: `${name}:9896`, state: 'dead', tags, incarnation: 1, since: 0 };
}

/** `listening`: addresses that accept connections; `asked`: those that were checked. */
function backends(t: Test) {
  const listening = new Set<string>();
  const silent = new Set<string>();
  const asked: string[] = [];
  let changes = 0;
  const offline = new OfflineBackends({
    changed: () => {
      changes += 1;
    },
    connect: async (address) => {
      asked.push(address);
      if (silent.has(address)) return 'no answer within 1000 ms';
      return listening.has(address) ? undefined : 'ECONNREFUSED';
    },
    intervalMs: 5,
  });
  t.teardown(() => offline.stop());
  return { offline, listening, silent, asked, changes: () => changes };
}

t.test('a member serves while one of the ports in use accepts connections', async (t) => {
  const { offline, listening, asked, changes } = backends(t);
  const [a, b, c] = [member('a'), member('b'), member('c', 'db:h')];
  for (const address of ['a:80', 'a:8080', 'b:80']) listening.add(address);
  offline.usePorts({ web: [80, 8080] });
  t.notOk(offline.serves(c), 'no load balancer here uses it');
  offline.watch([a, b, c]);
  t.ok(offline.serves(a) && offline.serves(b), 'until it was checked');
  await until('all checks', () => new Set(asked).size === 4 && changes() === 1);
  t.ok(offline.serves(a) && offline.serves(b));
  listening.delete('a:80');
  await until('the change', () => changes() === 2);
  t.ok(offline.serves(a));
  listening.delete('a:8080');
  await until('the end of a', () => !offline.serves(a));
  t.ok(offline.serves(b));
  listening.add('a:80');
  await until('the return of a', () => offline.serves(a));
});

t.test('one failed check changes nothing', async (t) => {
  const { offline, listening, asked, changes } = backends(t);
  offline.usePorts({ web: [80] });
  offline.watch([member('a')]);
  await until('a check', () => asked.length > 0);
  listening.add('a:80');
  await until('more checks', () => asked.length > 5);
  t.equal(changes(), 0);
});

t.test('nothing is checked without offline members or load balancers', async (t) => {
  const { offline, asked } = backends(t);
  offline.watch([member('a')]);
  offline.usePorts({ web: [80] });
  await until('a check', () => asked.length > 0);
  offline.watch([]);
  await new Promise((resolve) => setTimeout(resolve, 30));
  const before = asked.length;
  await new Promise((resolve) => setTimeout(resolve, 50));
  t.equal(asked.length, before);
});
