import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { agents, apply, ended, fixture, specOf, start } from '../../controller.test.support.js';
import type { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

t.test('a pending restart follows the spec, waits for a watched change, and stops at an abort', async (t) => {
  const controller = await start(t, fixture(t));
  const [agent] = (await agents(t, controller, ['a'])) as [FakeAgent];
  const { pendingRestarts, maintenance, nodes } = controller.parts;
  const text = () => pendingRestarts.notices()[0]?.text ?? '';
  const change = async (body: string, rollout: string) => {
    await ended(controller, (await apply(controller, specOf(body, `rollout: { ${rollout} }`))).revision);
    agent.sendReport({
      services: [{ service: 'web', process: 'running', health: 'healthy', restartReason: body }],
      tasks: { kinds: ['service'] },
    });
    await until('the notice', () => text().includes(`needs a restart on a: ${body}`));
  };
  await change('one', 'watch: 0s, restartAfterUpdates: never');
  await pendingRestarts.startNext();
  t.match(text(), 'restartAfterUpdates is never');
  t.same(pendingRestarts.scopedNotices([]), []);
  t.match(pendingRestarts.scopedNotices(nodes.views()), [{ code: 'restart-pending', severity: 'warning' }]);
  await change('two', 'watch: 1h, restartAfterUpdates: always');
  await pendingRestarts.startNext();
  t.equal(await maintenance.get(), null);
  t.match(text(), 'after the rollout of revision 2');
  await change('three', 'watch: 0s, restartAfterUpdates: always');
  await until('the run', () => maintenance.current().length > 0);
  t.match(await maintenance.get(), { title: 'Restart of web after an update', nodes: [{ node: 'a' }] });
  await maintenance.abort({ now: true });
  t.match(text(), 'aborted less than a day ago');
});
