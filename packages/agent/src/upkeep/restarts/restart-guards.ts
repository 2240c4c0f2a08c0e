import { existsSync } from 'node:fs';
import { lstat, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';

/** The package's prerm knows these two paths and the mark too. */
const needrestartFile = 'etc/needrestart/conf.d/shoal.conf';
const policyFile = 'usr/sbin/policy-rc.d';
const mark = '# Written by Shoal. Changes are overwritten.';

/** Has a file for each unit whose package wanted to restart it, with its main process at that time. */
export const deferredDirectory: string = 'run/shoal-restarts';

/** The first pattern covers units that only exist for a while: tasks, second copies, Shoal's upgrade. */
function needrestartConfig(units: readonly string[]): string {
  const patterns = [
    String.raw`^shoal-(?!(agent|controller)\.service$)`,
    ...units.map((unit) => `^${unit.replace(/[.@\\]/g, '\\$&')}$`),
  ];
  return `${mark}\n${patterns.map((pattern) => `$nrconf{override_rc}{qr(${pattern})} = 0;\n`).join('')}`;
}

/** invoke-rc.d(8) and deb-systemd-invoke(1) ask it. */
function policyScript(units: readonly string[]): string {
  return `#!/bin/sh
${mark}
# Keeps the scripts of packages from interrupting the units that Shoal manages. 0: allowed; 101: denied.
[ "$1" != --quiet ] || shift
# An action in parentheses is for a disabled unit, and is also denied without this file.
case $2 in \\(*) exit 101 ;; start | stop | restart | try-restart) ;; *) exit 0 ;; esac
unit=\${1%.service}.service
case $unit in ${units.map((unit) => `'${unit}'`).join(' | ')}) ;; *) exit 0 ;; esac
[ -n "$DPKG_MAINTSCRIPT_PACKAGE" ] || exit 0
# The agent drains before it installs.
! grep -q '/shoal-agent\\.service$' /proc/self/cgroup || exit 0
case $(dpkg-query -Wf '\${db:Status-Want}' "$DPKG_MAINTSCRIPT_PACKAGE") in deinstall | purge) exit 0 ;; esac
if [ "$2" != start ]; then
  mkdir -p /${deferredDirectory}
  systemctl show --value --property MainPID "$unit" >"/${deferredDirectory}/$unit"
fi
exit 101
`;
}

/**
 * Keeps needrestart and the scripts of Debian's packages from restarting exactly these units. Returns false if the host's
 * own policy-rc.d is in the way, which stays as it is.
 */
export async function guardUnits(all: readonly string[], root: string): Promise<boolean> {
  // systemd allows no other characters, and these are safe in both files.
  const units = all.filter((unit) => /^[\w:.@\\-]+$/.test(unit));
  const put = async (path: string, content: string, mode: number) => {
    if (units.length === 0) await rm(path, { force: true });
    else if ((await readIfExists(path)) !== content) await writeFileAtomic(path, content, { mode });
  };
  const [config, policy] = [join(root, needrestartFile), join(root, policyFile)];
  if (existsSync(dirname(config))) await put(config, needrestartConfig(units), 0o644);
  if (!existsSync(join(root, 'usr/sbin/invoke-rc.d'))) return true;
  const exists = await lstat(policy).catch(() => undefined);
  if (exists && !(await readIfExists(policy))?.includes(mark)) return units.length === 0;
  await put(policy, policyScript(units), 0o755);
  return true;
}
