import { join } from 'node:path';
import { formatProblems, ShoalError } from '@shoal/common';
import t, { type Test } from 'tap';
import { readControllerConfig } from '../../config.js';
import type { ReceiverSettings } from './settings.js';

async function receiversOf(t: Test, yaml: string): Promise<readonly ReceiverSettings[] | string> {
  const directory = t.testdir({ 'controller.yaml': `alerts:\n  receivers:\n    - ${yaml}\n` });
  try {
    const config = await readControllerConfig({ configFile: join(directory, 'controller.yaml') });
    return config.alerts.receivers;
  } catch (error) {
    return formatProblems(ShoalError.from(error)).replaceAll(`${directory}/`, '');
  }
}

t.test('receivers can be webhooks, Alertmanagers and e-mail addresses', async (t) => {
  const table: readonly (readonly [string, ReceiverSettings])[] = [
    ['{webhook: "https://a.example/b?c=d"}', { kind: 'webhook', url: 'https://a.example/b?c=d' }],
    [
      '{webhookFile: /etc/shoal/chat, tokenFile: /etc/shoal/token}',
      { kind: 'webhook', urlFile: '/etc/shoal/chat', tokenFile: '/etc/shoal/token' },
    ],
    ['{alertmanager: "http://a.example:9093"}', { kind: 'alertmanager', url: 'http://a.example:9093' }],
    [
      '{email: ops@a.example, smtp: "mail.a.example:25"}',
      { kind: 'email', to: 'ops@a.example', from: 'ops@a.example', server: 'mail.a.example:25' },
    ],
    [
      '{email: ops@a.example, from: shoal@a.example, smtp: "m.a.example:465", user: me, passwordFile: /p}',
      {
        kind: 'email',
        to: 'ops@a.example',
        from: 'shoal@a.example',
        server: 'm.a.example:465',
        login: { user: 'me', passwordFile: '/p' },
      },
    ],
  ];
  for (const [yaml, expected] of table) t.strictSame(await receiversOf(t, yaml), [expected], yaml);
});

t.test('mistakes are reported with their position, and without secret addresses', async (t) => {
  const first = 'controller.yaml:3:7: ';
  const one = 'expected exactly one of webhook, webhookFile, alertmanager and email, found a mapping';
  const table: readonly (readonly [string, string])[] = [
    ['{}', `${first}alerts.receivers[0]: ${one}`],
    ['{webhook: "https://a.example", webhookFile: /a}', `${first}alerts.receivers[0]: ${one}`],
    [
      '{webhook: "https://me:hunter2@a.example"}',
      'controller.yaml:3:17: alerts.receivers[0].webhook: expected an address that starts with https:// or http:// and has no user or password, found a string',
    ],
    ['{webhook: "https://a.example:99999/hunter2"}', 'alerts.receivers[0].webhook: the address is invalid'],
    [
      '{email: "ops@a.example\\nBcc: all@a.example", smtp: "m:25"}',
      'controller.yaml:3:15: alerts.receivers[0].email: expected one e-mail address, found string "ops@a.example\\nBcc: all@a.example"',
    ],
    ['{email: ops@a.example}', `${first}missing key "smtp" in alerts.receivers[0], which "email" needs`],
    [
      '{email: ops@a.example, smtp: "m:25", user: me}',
      `${first}missing key "passwordFile" in alerts.receivers[0], which "user" needs`,
    ],
    [
      '{email: ops@a.example, smtp: "m:25", password: hunter2}',
      'controller.yaml:3:44: unknown key "password" in alerts.receivers[0]; expected one of name, webhook, webhookFile, format, alertmanager, tokenFile, email, smtp, from, helo, user, passwordFile, severity',
    ],
  ];
  for (const [yaml, expected] of table) t.equal(await receiversOf(t, yaml), expected, yaml);
});
