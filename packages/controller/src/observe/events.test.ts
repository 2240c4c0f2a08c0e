import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { RunningController } from '../controller.js';
import { agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';

const textsOf = async ({ parts }: RunningController): Promise<string[]> =>
  (await parts.timeline.list({}, 1000)).events.map(({ text }) => text).reverse();

t.test('the timeline shows what happened, also after a restart of the controller', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory);
  const [a] = (await agents(t, first, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await apply(first, specOf('one'));
  await ended(first, 1);
  // The timeline looks now and then. It has seen this when it shows what happens next.
  const web = { service: 'web', process: 'running', health: 'healthy', restarts: 0 };
  a.sendReport({ services: [web] });
  a.behavior = 'fail';
  await apply(first, specOf('two'));
  await ended(first, 2);
  await until('the failed rollout', async () =>
    (await textsOf(first)).some((text) => /of revision 2 failed/.test(text)),
  );
  a.sendReport({ services: [{ ...web, restarts: 1, exit: 'exit code 1' }] });
  await until('the restart', async () => (await textsOf(first)).at(-1) === 'web on a restarted: exit code 1');
  const before = await textsOf(first);
  t.same([...before].sort(), [
    'Revision 2 failed on a and was rolled back (web/conf): nginx -t failed',
    'The controller started',
    'The rollout of revision 1 succeeded',
    'The rollout of revision 2 failed and was rolled back: a failed',
    'a joined',
    'ann applied revision 1: test',
    'ann applied revision 2: test',
    'b joined',
    'web on a restarted: exit code 1',
  ]);
  a.disconnect();
  await first.stop();

  const port = first.addresses.grpc;
  const second = await start(t, directory, { grpc: { listen: port } });
  const again = new FakeAgent(port, a.identity);
  t.teardown(() => again.close());
  again.report = { ...a.report, services: [{ ...web, restarts: 2, exit: 'signal SIGSEGV' }] };
  await again.connect();
  const missed = 'web on a restarted while the controller was off: signal SIGSEGV';
  await until('the restart that it missed', async () => (await textsOf(second)).at(-1) === missed);
  t.same(await textsOf(second), [...before, 'The controller started', missed]);
});
