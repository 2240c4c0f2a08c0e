import t from 'tap';
import { Primaries } from './primaries.js';

t.test("only another node's new claim is a switchover", async (t) => {
  const db = { service: 'db', process: 'running', health: 'healthy', detail: '', startedAt: 1, restarts: 0 };
  const [replica, primary] = [{ services: [db] }, { services: [{ ...db, primary: true }] }];
  const primaries = new Primaries();
  primaries.reported('a', null, primary, 1);
  primaries.reported('a', replica, primary, 2);
  t.same(primaries.of('db'), { node: 'a' }, 'its agent has restarted');
  primaries.reported('b', replica, primary, 3);
  primaries.reported('a', primary, primary, 4);
  t.same(primaries.of('db'), { node: 'b', switchover: { text: 'db switched over from a to b', at: 3 } });
});
