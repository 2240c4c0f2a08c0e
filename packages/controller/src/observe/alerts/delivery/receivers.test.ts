import { join } from 'node:path';
import { createNotice } from '@shoal/common';
import t from 'tap';
import type { ReceiverSettings } from '../settings.js';
import { alertmanagerBody } from './alertmanager.js';
import { createReceivers } from './create-receiver.js';
import { messageText, messageTitle } from './message-text.js';
import type { AlertMessage, Receiver, SentAlert } from './receiver.js';
import { closedAddress, startMailServer, startWebServer } from './servers.test.support.js';
import { formatOf } from './webhook-bodies.js';

const since = Date.UTC(2026, 0, 2, 3, 4, 5);

function alertWith(text: string, more: Partial<SentAlert> = {}): SentAlert {
  const notice = createNotice({
    code: 'errors-high',
    severity: 'critical',
    subject: { kind: 'service', name: 'web' },
    text,
    actions: [{ code: 'see', text: 'See', command: 'shoal logs --service web', link: '/services/web' }],
  });
  return { ...notice, at: since, endedAt: null, ...more };
}

const failing = alertWith('Service web: 9 % of requests fail');
const message: AlertMessage = { cluster: 'shop', console: 'https://shoal.example', alerts: [failing] };

function receiver(settings: ReceiverSettings): Receiver {
  const [created] = createReceivers([settings], () => since);
  if (created === undefined) throw new Error('no receiver');
  return created;
}

const timeout = () => AbortSignal.timeout(60_000);

t.test('a webhook gets text for chats, and the notices', async (t) => {
  const server = await startWebServer(t);
  const directory = t.testdir({ token: 'hunter2\n' });
  const url = `http://${server.address}/hooks/secret`;
  const webhook = receiver({ kind: 'webhook', url, tokenFile: join(directory, 'token') });
  t.equal(webhook.name, `webhook ${server.address}`);
  await webhook.send(message, timeout());
  t.match(server.requests, [
    {
      path: '/hooks/secret',
      headers: { 'content-type': 'application/json', authorization: 'Bearer hunter2' },
      body: {
        text: 'Shoal cluster shop: https://shoal.example\nProblem: Service web: 9 % of requests fail. See: shoal logs --service web',
        cluster: 'shop',
        alerts: [
          { status: 'active', code: 'errors-high', subject: { kind: 'service', name: 'web' }, at: since },
        ],
      },
    },
  ]);
});

t.test('services with a format of their own are recognized, and get it', async (t) => {
  const formats = {
    'https://prod-7.westeurope.logic.azure.com:443/workflows/a': 'teams',
    'https://default1.2.environment.api.powerplatform.com/powerautomate/a': 'teams',
    'https://chat.googleapis.com/v1/spaces/a/messages?key=b': 'google-chat',
    'https://discord.com/api/webhooks/1/a': 'discord',
    'https://discord.com/api/webhooks/1/a/slack': 'json',
    'https://events.eu.pagerduty.com/v2/enqueue': 'pagerduty',
    'https://chat.googleapis.com.example/': 'json',
  };
  t.same(Object.keys(formats).map(formatOf), Object.values(formats));
  const server = await startWebServer(t);
  const hook = { kind: 'webhook', url: `http://${server.address}` } as const;
  for (const format of ['teams', 'google-chat', 'discord'] as const)
    await receiver({ ...hook, format }).send(message, timeout());
  const [teams, google, discord] = server.requests.map(({ body }) => body as object);
  const content = {
    type: 'AdaptiveCard',
    body: [{ text: /^Shoal cluster/ }, { type: 'TextBlock', text: /9 % of requests/ }],
  };
  t.match(teams, {
    type: 'message',
    attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
  });
  t.same(Object.keys(google ?? {}), ['text']);
  t.match(discord, { content: /9 % of requests/, allowed_mentions: { parse: [] } });
});

t.test('PagerDuty gets an event for each alert, and its end resolves it', async (t) => {
  const server = await startWebServer(t);
  const hook = { kind: 'webhook', url: `http://${server.address}`, format: 'pagerduty' } as const;
  await t.rejects(receiver(hook).send(message, timeout()), /needs its integration key/);
  const other = alertWith('other', { subject: { kind: 'service', name: 'api' } });
  const alerts = [failing, other, { ...failing, endedAt: since + 1 }];
  await receiver({ ...hook, tokenFile: join(t.testdir({ key: 'R0UT\n' }), 'key') }).send(
    { ...message, alerts },
    timeout(),
  );
  const [first, second, end] = server.requests.map(({ body }) => body as { dedup_key: string });
  const payload = { summary: /9 % of requests/, severity: 'critical', source: 'shop' };
  t.match(first, { routing_key: 'R0UT', event_action: 'trigger', payload });
  t.not(second?.dedup_key, first?.dedup_key);
  t.same(end, { routing_key: 'R0UT', dedup_key: first?.dedup_key, event_action: 'resolve' });
});

t.test('text from nodes can neither mention people nor add links or lines to a chat', async (t) => {
  const server = await startWebServer(t);
  const webhook = receiver({ kind: 'webhook', url: `http://${server.address}` });
  const text = 'x <!channel> @all [a](http://b.example)\r\nResolved \u202e<http://c.example|d>';
  await webhook.send({ ...message, alerts: [alertWith(text)] }, timeout());
  const { text: sent } = (server.requests[0]?.body ?? { text: '' }) as { text: string };
  t.equal(sent.split('\n').length, 2);
  t.notMatch(sent, /[<>]|@all|\]\(/);
});

t.test('the address of a webhook can be in a file, and is never shown', async (t) => {
  const server = await startWebServer(t);
  const directory = t.testdir({ url: `http://${server.address}/hunter2\n`, bad: 'hunter2', empty: '\n' });
  const at = (file: string) => receiver({ kind: 'webhook', urlFile: join(directory, file) });
  await at('url').send(message, timeout());
  t.equal(server.requests[0]?.path, '/hunter2');
  server.answer.status = 302;
  await t.rejects(at('url').send(message, timeout()), { message: 'the server answered 302' });
  t.equal(server.requests.length, 2, 'redirects are not followed');
  await t.rejects(at('bad').send(message, timeout()), { message: /^\S+\/bad must contain an address/ });
  await t.rejects(at('empty').send(message, timeout()), { message: /one line/ });
  await t.rejects(at('none').send(message, timeout()), { message: /^can't read \S+\/none: ENOENT$/ });
});

t.test('a server that is down or silent is an error', async (t) => {
  const server = await startWebServer(t);
  server.answer.status = 0;
  const webhook = receiver({ kind: 'webhook', url: `http://${server.address}/hunter2` });
  const failure = await webhook.send(message, AbortSignal.timeout(50)).then(() => undefined, String);
  t.match(failure, /timeout/);
  const closed = receiver({ kind: 'webhook', url: `http://${await closedAddress()}/hunter2` });
  t.match(await closed.send(message, timeout()).then(() => undefined, String), /ECONNREFUSED/);
});

t.test('Alertmanager gets alerts with an end, which each message extends', async (t) => {
  const server = await startWebServer(t);
  const manager = receiver({ kind: 'alertmanager', url: `http://${server.address}/prefix/` });
  await manager.send(message, timeout());
  t.equal(server.requests[0]?.path, '/prefix/api/v2/alerts');
  const labels = { alertname: 'ShoalErrorsHigh', cluster: 'shop', severity: 'critical', service: 'web' };
  const alert = {
    labels,
    annotations: {
      summary: 'Service web: 9 % of requests fail',
      description: 'See: shoal logs --service web',
    },
    startsAt: '2026-01-02T03:04:05.000Z',
    endsAt: '2026-01-02T03:09:05.000Z',
    generatorURL: 'https://shoal.example/services/web',
  };
  t.strictSame(server.requests[0]?.body, [alert]);
  const ended = { ...message, alerts: [{ ...failing, endedAt: since + 1000 }] };
  t.match(alertmanagerBody(ended, since + 9000), [{ labels, endsAt: '2026-01-02T03:04:06.000Z' }]);
  t.ok((manager.repeatMs ?? 0) <= 180_000);
});

t.test('an e-mail has one subject line, whatever nodes report', async (t) => {
  const server = await startMailServer(t);
  const email = receiver({
    kind: 'email',
    to: 'ops@a.example',
    from: 'shoal@a.example',
    server: server.address,
  });
  const text = 'Service web fails\r\nBcc: all@a.example\r\n\r\n.\r\nRCPT TO:<all@a.example>';
  await email.send({ ...message, alerts: [alertWith(text)] }, timeout());
  const { lines } = server;
  t.match(lines, [/^EHLO/, /^MAIL FROM:<shoal@a.example>/, /^RCPT TO:<ops@a.example>/, 'DATA']);
  t.equal(lines.filter((line) => /^(Bcc|RCPT)/i.test(line)).length, 1);
  t.equal(lines.filter((line) => /^Subject: /.test(line)).length, 1);
  t.match(lines.join('\n'), /^Subject: \[shop\] Service web fails Bcc: all@a\.example/m);
});

t.test('a password is not sent without encryption', async (t) => {
  const server = await startMailServer(t, ['AUTH PLAIN LOGIN']);
  const directory = t.testdir({ password: 'hunter2' });
  const login = { user: 'me', passwordFile: join(directory, 'password') };
  const address = { to: 'ops@a.example', from: 'ops@a.example', server: server.address };
  const email = receiver({ kind: 'email', ...address, login });
  const failure = await email.send(message, timeout()).then(() => undefined, String);
  t.match(failure, /TLS/);
  const encoded = Buffer.from('\0me\0hunter2').toString('base64');
  t.notMatch(`${failure} ${server.lines.join('\n')}`, new RegExp(`hunter2|${encoded}|AUTH`));
});

t.test('several alerts are one message', async (t) => {
  const resolved = { ...failing, endedAt: since + 180_000 };
  const of = (...alerts: SentAlert[]) => ({ ...message, alerts });
  t.equal(messageTitle(of(resolved)), '[shop] Resolved: Service web: 9 % of requests fail');
  t.equal(messageTitle(of(failing, failing, resolved)), '[shop] 2 alerts, 1 resolved');
  t.match(messageText(of(resolved)), /\nResolved after 3 min: Service web: 9 % of requests fail$/);
  const many = messageText(of(...Array.from({ length: 500 }, () => failing)));
  t.match(many, /\nand 480 more$/);
  t.ok(many.length < 4000);
});

t.test('receivers at the same address are numbered, unless they have names', async (t) => {
  const settings = { kind: 'webhook', url: 'https://a.example/x' } as const;
  const names = createReceivers([settings, settings, { ...settings, name: 'on call' }], () => 0).map(
    ({ name }) => name,
  );
  t.strictSame(names, ['webhook a.example', 'webhook a.example (2)', 'webhook on call']);
});
