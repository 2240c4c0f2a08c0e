// What the console sets up must reach the programs on the other side. Hosted chats and PagerDuty can't run here.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AuditStatus, RevisionDiff } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { startAlertmanager, startPostfix } from '@shoal/controller/testing/receivers';
import { startRegistry } from '@shoal/controller/testing/registry';
import { startRsyslog } from '@shoal/controller/testing/rsyslog';
import { startSeaweed } from '@shoal/controller/testing/seaweedfs';
import { closedAddress, startWebServer } from '@shoal/controller/testing/servers';
import type { Page } from 'playwright-core';
import root, { type Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, heading, logInFirst, rollOut, runStory, type Story } from './story.js';
import { table } from './visit.js';

const title = 'the console with the programs around Shoal';
const skip = needs('chromium', 'alertmanager', 'rsyslog', 'seaweedfs', 'curl', 'docker-registry');
const syslog = await closedAddress();

if (skip) root.pass(title, { skip });
else {
  runStory(
    title,
    [
      ['a webhook gets the format that was chosen for it', webhooks],
      ['Alertmanager gets an alert, behind a password', alertmanager],
      ['Postfix gets an e-mail', email],
      ['a backup reaches a bucket of SeaweedFS, after a wrong key was reported', bucket],
      ['an image is deployed from a registry, follows its tag, and spares a newer release', image],
      ['the audit log shows what waits for rsyslog, which then gets the changes', audit],
    ],
    logInFirst,
    { settings: { audit: { syslog: { url: `tcp://${syslog}` } } } },
  );
}

async function fill(page: Page, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, text] of Object.entries(fields))
    await page.getByRole('dialog').getByLabel(label, { exact: true }).fill(text);
}

async function save(page: Page, name = 'Save'): Promise<void> {
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name, exact: true }).click();
  await dialog.waitFor({ state: 'detached' });
}

async function sendTest(page: Page, receivers: number): Promise<void> {
  await button(page, 'Send a test message').click();
  await page
    .getByText('accepted the message')
    .nth(receivers - 1)
    .waitFor();
}

async function webhooks(t: Test, { page, cluster }: Story): Promise<void> {
  const server = await startWebServer(root);
  const formats = {
    'Slack, Mattermost or JSON': { text: /test/i, alerts: [{ status: 'active' }] },
    'Microsoft Teams': { type: 'message', attachments: [{ content: { type: 'AdaptiveCard' } }] },
    'Google Chat': { text: /test/i, alerts: undefined },
    Discord: { content: /test/i, allowed_mentions: { parse: [] } },
    PagerDuty: { routing_key: 'a-key', event_action: 'trigger', payload: { summary: /test/i } },
  };
  await page.goto(`${cluster.url}/alerts`);
  for (const [index, format] of Object.keys(formats).entries()) {
    await button(page, 'Add webhook').click();
    await fill(page, { Address: `http://${server.address}/${index}`, 'Bearer token': 'a-key' });
    await page.getByLabel('Format').selectOption(format);
    if (index === 0) await checkLooks(t, page, 'alerts-format');
    await save(page);
  }
  await sendTest(page, 5);
  for (const [index, [format, body]] of Object.entries(formats).entries())
    t.match(server.requests.findLast(({ path }) => path === `/${index}`)?.body, body, format);
}

async function alertmanager(t: Test, { page }: Story): Promise<void> {
  const { url, alerts } = await startAlertmanager(root);
  await until('Alertmanager to listen', alerts, { retryErrors: true, intervalMs: 200 });
  await button(page, 'Add Alertmanager').click();
  await fill(page, { Address: url, User: 'shoal', Password: 'secret' });
  await save(page);
  await sendTest(page, 6);
  t.match(JSON.stringify(await alerts()), /"alertname":"[^"]*test/i);
}

async function email(t: Test, { page }: Story): Promise<void> {
  const skip = needs('postfix', 'root');
  if (skip) return void t.pass('Postfix', { skip });
  const { smtp, mails } = await startPostfix(t);
  await button(page, 'Add e-mail').click();
  await fill(page, { To: 'ops@a.example', 'Mail server': smtp });
  await save(page);
  await sendTest(page, 7);
  t.match(mails().join('\n'), /^Subject: .*test/im);
}

async function bucket(t: Test, { page, cluster }: Story): Promise<void> {
  const seaweed = await startSeaweed(t);
  const { url, accessKeyId, secretKeyFile } = await seaweed.bucket('backups');
  await page.goto(`${cluster.url}/backups`);
  await button(page, 'Change the schedule').click();
  await page.getByLabel('Destination').selectOption('An S3 bucket');
  await fill(page, { 'Bucket address': url, 'Access key ID': accessKeyId, 'Secret key': 'wrong-key' });
  await save(page);
  await button(page, 'Back up now').click();
  await page.getByText('SignatureDoesNotMatch').filter({ visible: true }).first().waitFor();
  await button(page, 'Change the schedule').click();
  await fill(page, { 'Secret key': readFileSync(String(secretKeyFile), 'utf8') });
  await save(page);
  await button(page, 'Back up now').click();
  const name = await table(page, 'Backups').getByRole('rowheader').first().textContent();
  t.match(await seaweed.curl(`backups/${name}`, '--range', '0-30'), /^age-encryption.org/);
}

async function image(t: Test, story: Story): Promise<void> {
  const { page, context, cluster } = story;
  const registry = await startRegistry(t);
  await registry.push('box:1', { content: 'first' });
  const params = `{ image: "${registry.host}/box:1", registry: { insecure: true } }`;
  // Containers need the lab. Without instances, the deploy ends with the image that nodes would get.
  const spec = `cluster: harbor\nrollout: { watch: 0s }\nservices: { box: { blueprint: container, count: 0, params: ${params} } }`;
  await rollOut(story, { spec });
  for (const revision of [2, 3]) {
    const digest = await registry.push('box:2', { content: `for revision ${revision}` });
    await page.goto(`${cluster.url}/services/box`);
    await button(page, 'Deploy…').click();
    await page.getByRole('dialog').getByLabel('Image').fill(`${registry.host}/box:2`);
    await save(page, 'Deploy');
    await heading(page, `Rollout of revision ${revision} succeeded`).waitFor();
    const diff = await context.request.get(`${cluster.url}/api/v1/revision/diff`);
    t.match(JSON.stringify(((await diff.json()) as RevisionDiff).changes), digest);
  }
  await page.getByRole('banner').getByRole('link', { name: 'Services', exact: true }).click();
  await page.getByRole('link', { name: 'box', exact: true }).first().click();
  await button(page, 'Deploy…').click();
  await page.getByRole('dialog').getByLabel('Image').fill(`${registry.host}/box:1`);
  await registry.push('box:3', { content: 'from elsewhere' });
  await rollOut(story, { spec: spec.replace('/box:1', '/box:3') });
  await button(page, /^Deploy$/).click();
  await page.getByText('Revision 4 has changed box meanwhile').waitFor();
  await save(page, 'Show the current state');
}

async function audit(t: Test, { page, context, cluster }: Story): Promise<void> {
  const waiting = (count: string) => page.getByText(new RegExp(`Entries waiting for tcp://.*: ${count}\\.`));
  await page.goto(`${cluster.url}/audit`);
  await waiting('[1-9]\\d*').waitFor();
  const directory = mkdtempSync(join(tmpdir(), 'shoal-syslog-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const [host, port] = syslog.split(':');
  startRsyslog(t, directory, `module(load="imtcp") input(type="imtcp" address="${host}" port="${port}")`);
  const file = join(directory, 'received');
  const received = () => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const status = async () =>
    (await (await context.request.get(`${cluster.url}/api/v1/audit/status`)).json()) as AuditStatus;
  await until(
    'all entries',
    async () => (await status()).syslog?.pending === 0 && received().includes('backup.create'),
    { intervalMs: 500, timeoutMs: 90_000 },
  );
  t.match(received(), /setting\.set .*"actor":"admin"/);
  t.notMatch(received(), /a-key|wrong-key/, 'without the secrets');
  await page.reload();
  await waiting('0').waitFor();
}
