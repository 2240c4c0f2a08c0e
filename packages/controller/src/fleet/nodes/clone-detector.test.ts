import { fromServiceError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { agents, fixture, start } from '../../controller.test.support.js';
import { FakeAgent } from '../../serve/link/fake-agent.test.support.js';

t.test('of two hosts with the same identity, the second is refused, and both are named', async (t) => {
  const controller = await start(t, fixture(t));
  const [web] = (await agents(t, controller, ['web'])) as [FakeAgent];
  const process = (instanceId: string): FakeAgent => {
    const agent = new FakeAgent(controller.addresses.grpc, web.identity);
    agent.instanceId = instanceId;
    t.teardown(() => agent.close());
    return agent;
  };
  const refused = async (agent: FakeAgent): Promise<unknown> => {
    void agent.connect().catch(() => undefined);
    return fromServiceError(await agent.ended());
  };
  const conflict = {
    code: 'conflict',
    message: /identity of node "web": .+ \(127\..+\) is connected, .+ \(127\..+\) is refused/,
    hint: /shoal agent reset/,
  };
  const copy = process('copy');
  t.match(await refused(copy), conflict);
  const { warnings } = await controller.parts.status.view();
  t.match(warnings.join('\n'), /Two hosts have the identity of node "web".*shoal agent reset/);
  t.ok(controller.parts.nodes.view('web').connected, 'the first one stays connected');

  t.ok((await process('x').connect()).welcome, "a new connection of the same process isn't another host");
  await web.ended();

  const restarted = process('restarted');
  const holder = process('x');
  t.ok((await holder.connect()).welcome);
  holder.close();
  await until('the link to end', () => !controller.parts.nodes.view('web').connected);
  t.match(await refused(copy), conflict, "a copy can't connect while the agent restarts");
  t.ok((await restarted.connect()).welcome);

  restarted.isAlive = false;
  t.ok((await process('restored').connect()).welcome, 'a host that no longer answers is replaced');
});
