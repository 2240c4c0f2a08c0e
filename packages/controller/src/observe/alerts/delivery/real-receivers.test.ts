import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNotice, type NoticeSubject } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type AlertsFile, alertDefaults, readAlertSettings } from '../settings.js';
import { createReceivers } from './create-receiver.js';
import { closedAddress } from './servers.test.support.js';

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

/** Runs a server until the test ends. `prepare` gets a directory that other users can read, and returns the command. */
function serve(t: Test, prepare: (directory: string) => string[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-receiver-'));
  chmodSync(directory, 0o755);
  const server = spawn('setpriv', ['--pdeathsig=TERM', ...prepare(directory)], {
    stdio: 'ignore',
    detached: true,
  });
  const ended = once(server, 'exit');
  t.teardown(async () => {
    server.kill();
    await ended;
    rmSync(directory, { recursive: true });
  });
  return directory;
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
    const address = await closedAddress();
    const directory = serve(t, (directory) => {
      writeFileSync(join(directory, 'config'), '{ route: { receiver: none }, receivers: [{ name: none }] }');
      // bcrypt of "secret".
      writeFileSync(
        join(directory, 'web'),
        'basic_auth_users: { shoal: "$2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW" }',
      );
      writeFileSync(join(directory, 'password'), 'secret\n');
      const flags = [
        `config.file=${directory}/config`,
        `web.config.file=${directory}/web`,
        `storage.path=${directory}`,
        `web.listen-address=${address}`,
        'cluster.listen-address=',
      ];
      return ['prometheus-alertmanager', ...flags.map((flag) => `--${flag}`)];
    });
    const alertmanager = `http://${address}`;
    const receiver = { alertmanager, user: 'shoal', passwordFile: join(directory, 'password') };
    const active = async () => {
      const headers = { authorization: `Basic ${btoa('shoal:secret')}` };
      const alerts = (await (await fetch(`${alertmanager}/api/v2/alerts`, { headers })).json()) as {
        labels: object;
      }[];
      return alerts
        .flatMap(({ labels }) =>
          Object.entries(labels).flatMap(([key, value]) => (value === 'shop' ? key : [])),
        )
        .sort();
    };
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
    const smtp = await closedAddress();
    const directory = serve(t, (directory) => {
      mkdirSync(join(directory, 'queue'));
      // It holds every message, and asks no name server.
      const settings = `compatibility_level=3.6\nqueue_directory=${directory}/queue\ndata_directory=${directory}/data
myhostname=mail.test\nmydestination=a.example\nlocal_recipient_maps=\nalias_maps=\ninet_protocols=ipv4\ninet_interfaces=loopback-only
smtpd_peername_lookup=no\nin_flow_delay=0\nsmtpd_client_restrictions=check_client_access static:HOLD
smtpd_helo_restrictions=reject_non_fqdn_helo_hostname, check_helo_access regexp:{{/^\\[/ REJECT}}\n`;
      writeFileSync(join(directory, 'main.cf'), settings);
      const services = [
        `${smtp} inet n - n - - smtpd`,
        'cleanup unix n - n - 0 cleanup',
        'rewrite unix - - n - - trivial-rewrite',
      ];
      writeFileSync(join(directory, 'master.cf'), `${services.join('\n')}\n`);
      execFileSync('/usr/sbin/postfix', ['-c', directory, 'check'], { stdio: 'ignore' });
      return ['/usr/lib/postfix/sbin/master', '-d', '-c', directory];
    });
    await sent({ email: 'ops@a.example', smtp });
    await send({ email: 'ops@a.example', smtp, helo: 'shoal.b.example' });
    await t.rejects(async () => send({ email: 'ops@a.example', smtp, helo: 'short' }), /fully-qualified/);
    const held = join(directory, 'queue/hold');
    const mails = readdirSync(held).map((id) =>
      String(execFileSync('/usr/sbin/postcat', ['-c', directory, '-hb', join(held, id)])),
    );
    t.equal(mails.length, 2);
    t.match(mails.join('\n'), /^Received: from shoal\.b\.example /m);
    t.match(mails[0], /^Subject: \[c\] 5 alerts$/m);
  },
);
