import { createNotice, type NoticeSubject } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { type AlertsFile, alertDefaults, readAlertSettings } from '../settings.js';
import { createReceivers } from './create-receiver.js';
import { startAlertmanager, startPostfix } from './real-receivers.test.support.js';

const kinds: NoticeSubject['kind'][] = ['certificate', 'node', 'protection', 'service', 'signing-key'];

/** Sends one alert about each kind of subject. */
function send(
  receiver: AlertsFile['receivers'][number],
  endedAt: number | null = null,
): Promise<void> | undefined {
  const alerts = kinds.map((kind) => ({
    ...createNotice({
      code: 'errors-high',
      severity: 'warning',
      subject: { kind, name: 'shop' },
      text: 'Grüße',
    }),
    at: Date.now() - 1000,
    endedAt,
  }));
  const [created] = createReceivers(
    readAlertSettings({ ...alertDefaults, receivers: [receiver] }).receivers,
    Date.now,
  );
  return created?.send(
    { cluster: 'c', console: 'https://shoal.example', alerts },
    AbortSignal.timeout(60_000),
  );
}

const sent = (receiver: Parameters<typeof send>[0]) =>
  until('the server to accept alerts', () => send(receiver)?.then(() => true), {
    intervalMs: 200,
    timeoutMs: 60_000,
    retryErrors: true,
  });

t.test(
  'Alertmanager takes and resolves every kind of alert, behind a password',
  { skip: needs('alertmanager') },
  async (t) => {
    const { url: alertmanager, passwordFile, alerts } = await startAlertmanager(t);
    const receiver = { alertmanager, user: 'shoal', passwordFile };
    const active = async () =>
      (await alerts())
        .flatMap(({ labels }) =>
          Object.entries(labels).flatMap(([key, value]) => (value === 'shop' ? key : [])),
        )
        .sort();
    await sent(receiver);
    t.same(await active(), ['certificate', 'node', 'protection', 'service', 'signing_key']);
    await t.rejects(async () => send({ alertmanager }), /401/);
    await send(receiver, Date.now() - 1);
    t.same(await active(), []);
  },
);

t.test(
  'Postfix, which refuses a greeting without a domain, takes the e-mail',
  { skip: needs('postfix', 'root') },
  async (t) => {
    const postfix = await startPostfix(t);
    const { smtp } = postfix;
    await sent({ email: 'ops@a.example', smtp });
    await send({ email: 'ops@a.example', smtp, helo: 'shoal.b.example' });
    await t.rejects(async () => send({ email: 'ops@a.example', smtp, helo: 'short' }), /fully-qualified/);
    const mails = postfix.mails();
    t.equal(mails.length, 2);
    t.match(mails.join('\n'), /^Received: from shoal\.b\.example /m);
    t.match(mails[0], /^Subject: \[c\] 5 alerts$/m);
  },
);
