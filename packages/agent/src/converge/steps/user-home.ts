import { readFile } from 'node:fs/promises';
import type { RunCommand } from '../../host/command.js';
import { mustRun } from '../context/step-handler.js';
import { statOf } from '../files/disk.js';
import type { UserEntry } from './accounts.js';

/** The shell of users who can't log in. */
export const noLogin = '/usr/sbin/nologin';

/** Whether the entry is as useradd makes it without a home: it is local, has no login, and names a missing /home/NAME. */
export async function isHomeless({ name, home, shell }: UserEntry): Promise<boolean> {
  if (home !== `/home/${name}` || shell !== noLogin) return false;
  const lines = (await readFile('/etc/passwd', 'utf8')).split('\n');
  return lines.some((line) => line.startsWith(`${name}:`)) && (await statOf(home)) === undefined;
}

/** vipw only installs its copy if the copy's time has changed by a whole second. */
const editor = `sh -c 'awk -F: -v OFS=: "$EDIT" "$0" > "$0.new" && cat "$0.new" > "$0" && rm "$0.new" && touch -r /etc/passwd -d "+1 second" "$0"'`;

/**
 * Sets the home in a local user's entry, and moves no files. usermod needs the user to have no process, but a service's old
 * version still runs. vipw takes the same locks.
 */
export async function editHome(
  name: string,
  home: string,
  run: RunCommand,
  timeoutMs: number,
): Promise<void> {
  const edit = '$1 == ENVIRON["ACCOUNT"] { $6 = ENVIRON["NEW_HOME"] } { print }';
  const variables = [`VISUAL=${editor}`, `EDIT=${edit}`, `ACCOUNT=${name}`, `NEW_HOME=${home}`];
  // Its advice about /etc/shadow doesn't apply.
  await mustRun(run, ['env', ...variables, 'sh', '-c', 'vipw > /dev/null'], { timeoutMs });
}
