import { type Check, warning } from './check.js';
import { outputOf } from './host-updates.js';

/** Whether rsyslog copies the journal into files that nothing limits. `output` runs a program. */
export async function checkSyslog(output: typeof outputOf = outputOf): Promise<Check[]> {
  if ((await output('systemctl', 'is-active', 'rsyslog')) !== 'active\n') return [];
  const config = await output('systemd-analyze', 'cat-config', 'systemd/journald.conf');
  // Debian changes the default, and shows it in a comment.
  const [setting = '', byDefault = ''] = [/^ForwardToSyslog\s*=.*/gm, /^#ForwardToSyslog=.*/gm].map((line) =>
    config.match(line)?.at(-1),
  );
  if (!/=\s*(yes|true|on|1)\s*$/.test(setting || byDefault)) return [];
  return [
    warning(
      'disk',
      "rsyslog gets a copy of the services' output, and its files have no size limit, so a busy service can fill the disk",
      'Unless you need that copy, put "[Journal]" and "ForwardToSyslog=no" into /etc/systemd/journald.conf.d/zz-no-syslog.conf, and restart systemd-journald. Otherwise set maxsize in /etc/logrotate.d/rsyslog',
    ),
  ];
}
