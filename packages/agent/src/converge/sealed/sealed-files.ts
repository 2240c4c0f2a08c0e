import type { RunCommand } from '../../host/command.js';
import { NotTried } from './not-tried.js';
import type { Sealable } from './sealable.js';

/** What a copy's programs may write, in memory. */
export const writableMebibytes = 256;

/**
 * Makes $1 a copy of $2 that is only written when it changes. $3: its owner if $2 doesn't exist. A pid file would keep
 * a program from starting, or let it signal the real one.
 */
const overlay = `set -e
if [ -f "$2" ]; then exec cp -aT "$(realpath "$2")" "$1"; fi
mkdir "$1"
if [ ! -d "$2" ]; then exec chown "$3:" "$1"; fi
mkdir "$1.changes" "$1.work"
chown --reference="$2" "$1.changes"
chmod --reference="$2" "$1.changes"
mount -t overlay -o "lowerdir=$(realpath "$2"),upperdir=$1.changes,workdir=$1.work" overlay "$1"
timeout 5 find "$1" -maxdepth 2 -name '*.pid' -delete || true`;

/** The agent has mounts of its own, which systemd wouldn't see. */
const onHost = ['nsenter', '--target=1', '--mount', '--'];
const timeoutMs = 60_000;

/** Returns the copies, below `directory`, by their keys. Throws NotTried. */
export async function mountCopies(
  run: RunCommand,
  directory: string,
  paths: Sealable['paths'],
): Promise<Map<string, string>> {
  const copies = new Map(paths.map(({ key }, index) => [key, `${directory}/${index}`]));
  const commands = [
    ['mkdir', directory],
    ['mount', '-t', 'tmpfs', '-o', `size=${writableMebibytes}m,mode=0700`, 'tmpfs', directory],
    ...paths.map(({ path, user }, index) => ['sh', '-c', overlay, 'sh', `${directory}/${index}`, path, user]),
  ];
  for (const command of commands) {
    const { code, lines } = await run([...onHost, ...command], { timeoutMs });
    if (code !== 0) throw new NotTried(`its files can't be copied on this node: ${lines[0] ?? 'no answer'}`);
  }
  return copies;
}

/** Removes the directories that match a shell pattern, with the copies in them. */
export async function removeCopies(run: RunCommand, pattern: string): Promise<void> {
  const script = 'for one in $0; do umount --lazy "$one/files"; rm -rf --one-file-system "$one"; done';
  await run([...onHost, 'sh', '-c', script, pattern], { timeoutMs });
}
