import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Test } from 'tap';

/** Starts an rsyslogd that writes the fields it parsed to `received` in the directory. Returns how to kill it. */
export function startRsyslog(t: Test, directory: string, input: string): () => Promise<unknown> {
  const file = (name: string) => join(directory, name);
  const fields = '%protocol-version% %syslogfacility% %syslogseverity% %timereported:::date-rfc3339% %msgid%';
  writeFileSync(
    file('conf'),
    `global(processInternalMessages="on" net.enableDNS="off" localHostname="logs")
    ${input}
    template(name="fields" type="string" string="${fields} %msg%\\n")
    if $app-name == "shoal" then action(type="omfile" file="${file('received')}" template="fields")\n`,
  );
  const child = spawn('/usr/sbin/rsyslogd', ['-n', '-iNONE', '-f', file('conf')], { stdio: 'ignore' });
  const ended = once(child, 'exit');
  const kill = () => {
    child.kill('SIGKILL');
    return ended;
  };
  t.teardown(kill);
  return kill;
}
