import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Test } from 'tap';
import { closedAddress } from './servers.test.support.js';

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

/** Alertmanager, for the user `shoal` with the password `secret`. */
export interface Alertmanager {
  readonly url: string;
  readonly passwordFile: string;
  /** Its active alerts. Rejects until it listens. */
  alerts(): Promise<{ labels: object }[]>;
}

/** Runs it until the test ends. The test must declare `needs('alertmanager')`. */
export async function startAlertmanager(t: Test): Promise<Alertmanager> {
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
  const url = `http://${address}`;
  const headers = { authorization: `Basic ${btoa('shoal:secret')}` };
  return {
    url,
    passwordFile: join(directory, 'password'),
    alerts: async () =>
      (await (await fetch(`${url}/api/v2/alerts`, { headers })).json()) as { labels: object }[],
  };
}

/** Runs Postfix for `a.example` until the test ends. The test must declare `needs('postfix', 'root')`. */
export async function startPostfix(t: Test): Promise<{ smtp: string; mails(): string[] }> {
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
  const held = join(directory, 'queue/hold');
  const mails = () =>
    readdirSync(held).map((id) =>
      String(execFileSync('/usr/sbin/postcat', ['-c', directory, '-hb', join(held, id)])),
    );
  return { smtp, mails };
}
