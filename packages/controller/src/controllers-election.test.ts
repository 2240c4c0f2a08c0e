import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { apply, specOf } from './controller.test.support.js';
import { startControllers } from './controllers.test.support.js';
import { startEtcd } from './etcd/etcd.test.support.js';

t.setTimeout(300_000);
const etcd = await startEtcd(t);

t.test('one of three leads, and each next one continues with its data', async (t) => {
  // With this lease, only a handover can change the leader before the test ends.
  const cluster = await startControllers(t, { etcd, options: () => ({ electionLeaseS: 600 }) });
  t.same(
    cluster.all.map(({ isLeading }) => isLeading),
    [true, false, false],
  );
  await apply(await cluster.leader(), specOf('one'));
  const third = await cluster.changeLeader('c3');
  t.equal(third.config.name, 'c3');
  t.match(await apply(third, specOf('one')), { revision: 1, changed: false });
  await third.stop();
  const next = await cluster.leader();
  t.match(await apply(next, specOf('two')), { revision: 2 });
  t.match(next.roster?.members(), [{ alive: true }, { alive: true }, { name: 'c3', alive: false }]);
  t.throws(() => next.roster?.stepDown('c3'), { message: /^Controller c3 isn't running/ });
  t.throws(() => next.roster?.stepDown('c9'), { message: 'No such controller: "c9"' });
  t.equal((await cluster.start(2)).isLeading, false, 'a controller that returns follows');
  await until('all are alive', () => next.roster?.members().every(({ alive }) => alive));
});
