import { sha256 } from '@shoal/common';

/** The comment that identifies the key's line. Ids can't do that: other clusters have the same ones. */
function markOf(publicKey: string): string {
  return `shoal-addition-${sha256(publicKey).slice(0, 12)}`;
}

/** One line for any login shell. It lets the key log in until `expiresAt`, without forwarding or a terminal. */
export function allowCommand(publicKey: string, expiresAt: number): string {
  // sshd reads this time in the host's zone. Before OpenSSH 9.1 it can't be given in UTC.
  const time = `$(env -u TZ date -d @${Math.floor(expiresAt / 1000)} +%Y%m%d%H%M)`;
  const steps = [
    'umask 077; mkdir -p ~/.ssh; f=~/.ssh/authorized_keys',
    // The file's last line may have no line end.
    '[ -s "$f" ] && [ -n "$(tail -c1 "$f")" ] && echo >>"$f"',
    `echo "restrict,expiry-time=\\"${time}\\" ${publicKey} ${markOf(publicKey)}" >>"$f"`,
  ];
  return `sh -c '${steps.join('; ')}'`;
}

/** `denyCommand` for a login with the key. It fails unless the key was in the file before, and isn't afterwards. */
export function deleteScript(publicKey: string): string {
  return `has_key() { grep -qsF '${publicKey}' ~/.ssh/authorized_keys; }
has_key || { echo "The key isn't in ~/.ssh/authorized_keys, but in another place" >&2; exit 1; }
${denyCommand(publicKey)} || exit
if has_key; then echo "An edited line of ~/.ssh/authorized_keys still has the key" >&2; exit 1; fi`;
}

/** Deletes the lines that `allowCommand` added. */
export function denyCommand(publicKey: string): string {
  return `sed -i --follow-symlinks /${markOf(publicKey)}/d ~/.ssh/authorized_keys`;
}
