import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { startWebServer } from './alerts/delivery/servers.test.support.js';

t.test('an unhealthy service is one notice with details, and reaches a webhook', async (t) => {
  const server = await startWebServer(t);
  const controller = await start(t, fixture(t), {
    alerts: { after: '0s', receivers: [{ webhook: `http://${server.address}/hook` }] },
  });
  const [a] = (await agents(t, controller, ['a'])) as [FakeAgent];
  await apply(controller, specOf('one'));
  await ended(controller, 1);
  const { alerts, status } = controller.parts;
  t.match(await alerts.test(), [{ receiver: `webhook ${server.address}`, error: null }]);
  t.match(server.requests, [{ path: '/hook', body: { alerts: [{ code: 'test' }] } }]);

  const service = { service: 'web', process: 'running', health: 'unhealthy', detail: 'HTTP 502' };
  a.sendReport({ services: [service] });
  await until('a message', () => server.requests.length > 1);
  const text = /^Node a: web is unhealthy \(HTTP 502\), since .* UTC$/;
  const alert = { code: 'node-unhealthy', severity: 'critical', subject: { kind: 'node', name: 'a' }, text };
  t.match(server.requests[1], { body: { cluster: 'shoal', alerts: [{ ...alert, status: 'active' }] } });
  const { notices } = await status.view();
  t.match(notices, [alert]);
  t.equal(notices.length, 1);
});

t.test('without receivers, there is nothing to test', async (t) => {
  const controller = await start(t, fixture(t));
  await t.rejects(controller.parts.alerts.test(), { message: /^No receivers/ });
});
