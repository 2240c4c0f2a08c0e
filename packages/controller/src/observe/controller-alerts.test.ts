import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startController } from '../controller.js';
import { admin, agents, apply, ended, fixture, options, specOf, start } from '../controller.test.support.js';
import { day, world } from '../fleet/license/license-world.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { type NotifiedAlerts, nextMessage, notifiedAfter } from './alerts/delivery/next-message.js';
import { startWebServer } from './alerts/delivery/servers.test.support.js';
import { type Alert, trackAlerts } from './alerts/track-alerts.js';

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
  const sent = {
    ...alert,
    text: /^Service web is unhealthy on a, since .* UTC\. On a: HTTP 502/,
    status: 'active',
  };
  t.match(server.requests[1], { body: { cluster: 'shoal', alerts: [sent] } });
  const { notices } = await status.view();
  t.match(notices, [alert]);
  t.equal(notices.length, 1);
});

t.test('a failed backup and an expiring license reach a webhook, and are in the status once', async (t) => {
  const server = await startWebServer(t);
  const vendor = await TestVendor.create();
  const directory = fixture(t);
  const folder = join(directory, 'backups');
  await writeFile(folder, 'not a folder');
  const alerts = { after: '0s', receivers: [{ webhook: `http://${server.address}/hook` }] };
  const controller = await startController({
    ...options(directory, { alerts, backup: { folder } }),
    trustedLicenseKeys: vendor.trust,
  });
  t.teardown(() => controller.stop());
  const { backups, license, status } = controller.parts;
  await license.install(await vendor.issue({ id: 'L-1', expiresAt: Date.now() + 5 * day }), admin);
  await t.rejects(backups.create('ann'));

  const sent = (code: string) =>
    server.requests
      .flatMap(({ body }) => (body as { alerts: { code: string }[] }).alerts)
      .find((alert) => alert.code === code);
  await until('both alerts', () => sent('backup-failed') && sent('license-expiring'), 30_000);
  t.match(sent('backup-failed'), { text: /^The last backup failed/, actions: [{ command: 'shoal backup' }] });
  t.match(sent('license-expiring'), { subject: { name: 'L-1' }, actions: [{ code: 'install-license' }] });
  const { warnings } = await status.view();
  for (const text of ['The last backup failed', 'L-1 expires'])
    t.equal(warnings.filter((warning) => warning.includes(text)).length, 1, text);

  await rm(folder);
  await backups.create('ann');
  await license.install(await vendor.issue({ id: 'L-2' }), admin);
  const { notices, license: licensed } = await status.view();
  t.same(
    [...notices, ...licensed.warnings].map(({ code }) => code),
    ['backup-key-not-saved'],
  );
});

t.test("a license's end is sent once on each warning day, then repeated, and not as resolved", async (t) => {
  const { host, open, issue } = await world(t);
  const text = await issue({ expiresAt: host.wall + 31 * day, graceMs: 2 * day, warnDays: [30, 7] });
  await (await open()).install(text, admin);
  let alerts: readonly Alert[] = [];
  let told: NotifiedAlerts = {};
  const sent: string[] = [];
  for (let left = 31; left >= -2; left -= 1, host.pass(day)) {
    const limits = { now: host.wall, afterMs: 0, repeatMs: day };
    alerts = trackAlerts(alerts, (await open()).conditions(), limits);
    const message = nextMessage(alerts, told, limits) ?? { active: [], resolved: [] };
    told = notifiedAfter(told, message, alerts, host.wall);
    sent.push(...[...message.active, ...message.resolved].map(({ notice }) => `${left} ${notice?.code}`));
  }
  t.same(sent, [
    '30 license-expiring',
    '7 license-expiring',
    '0 license-grace',
    '-1 license-grace',
    '-2 license-expired',
  ]);
  const distrusting = await open(undefined, (await TestVendor.create()).trust);
  t.match(distrusting.conditions(), [{ code: 'license-refused' }]);
});

t.test('without receivers, there is nothing to test', async (t) => {
  const controller = await start(t, fixture(t));
  await t.rejects(controller.parts.alerts.test(), { message: /^No receivers/ });
});
