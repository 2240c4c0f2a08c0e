import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';

t.test('a drain request reaches the node, even after both sides were offline', async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  const requested = (): readonly string[] | undefined =>
    a.received.findLast(({ drain }) => drain !== null)?.drain?.services;
  await until('the empty drain request after the hello', () => requested()?.length === 0);
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const { nodes, nodeChanges } = controller.parts;
  await t.rejects(nodeChanges.drain('a', 'wbe', admin), { code: 'not_found', hint: 'Did you mean "web"?' });
  await t.rejects(nodeChanges.drain('b', undefined, admin), { code: 'not_found' });
  t.match(await nodeChanges.drain('a', 'web', admin), { drainAsked: ['web'], draining: [] });
  await until('the drain request', () => requested()?.join() === 'web');
  const service = { service: 'web', process: 'running', health: 'healthy' };
  a.sendReport({ draining: ['web'], services: [service, { ...service, service: 'other' }] });
  await until('the node reports that it is drained', () => nodes.view('a').draining.join() === 'web');
  const status = await controller.parts.status.view();
  t.match(status.drained, [{ node: 'a', services: ['web'], by: 'ann', at: Number }]);
  const warned = 'Every node that serves web is drained (a). Undrain one of them: shoal node undrain a';
  t.same(
    status.warnings.filter((warning) => warning.includes('drained')),
    [warned],
  );
  t.match(await nodeChanges.undrain('a'), { drainAsked: [] });
  await until('the drain request', () => requested()?.length === 0);

  await nodeChanges.drain('a', undefined, admin);
  a.disconnect();
  await controller.stop();
  const port = controller.addresses.grpc;
  const again = await start(t, directory, { grpc: { listen: port } });
  t.match((await again.parts.status.view()).drained, [{ node: 'a', services: ['*'], by: 'ann' }]);
  t.match(again.parts.nodes.view('a'), { drainAsked: ['*'], draining: ['web'] });
  const back = new FakeAgent(port, a.identity);
  t.teardown(() => back.close());
  await back.connect();
  const requestedAgain = (): unknown => back.received.find(({ drain }) => drain !== null)?.drain?.services;
  await until('the drain request after the reconnect', () => requestedAgain() !== undefined);
  t.strictSame(requestedAgain(), ['*']);
});
