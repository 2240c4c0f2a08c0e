/*
 * What the host's shells receive. The login shell sees only `loginCommand`. All else arrives on standard input,
 * one line for each stage: `read` takes no byte beyond its line, so the rest is left for sudo and the script.
 */

/** Means the same in sh, csh and fish. */
export const loginCommand = `exec /bin/sh -c 'read -r line && eval "$line"'`;

/** Whether scripts run through sudo, with or without a password. */
export type Elevation = 'none' | 'sudo' | { readonly password: string };

/** Starts root's shell, which prints `MARK:start` on both streams and waits. sudo's prompt is `MARK:password`. */
export function rootLine(mark: string, elevation: Elevation): string {
  const sudo = elevation === 'sudo' ? 'sudo -H -n' : `sudo -H -S -p ${mark}:password`;
  const shell = `/bin/sh -c ${quote(`${announce(mark, 'start')}; read -r line && eval "$line"`)}`;
  return `export LC_ALL=C; exec ${elevation === 'none' ? '' : sudo} ${shell} sh "$SSH_CONNECTION" "$(id -un)"\n`;
}

/** Runs the script in root's shell, then prints `MARK:EXITCODE` on both streams. */
export function scriptLine(mark: string, script: string, args: readonly string[]): string {
  const commands = [
    'export SSH_CONNECTION="$1" SHOAL_SSH_USER="$2" LC_ALL=C',
    'export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    'umask 022; cd /',
    `newline=$(printf '\\n.'); newline=\${newline%.}`,
    `(unset line; set -- ${args.map(quote).join(' ')}; eval ${quote(script)})`,
    'code=$?',
    announce(mark, '$code'),
  ];
  return `${commands.join('; ')}\n`;
}

/** The mark is assembled by printf, so that an error that quotes the command doesn't contain it. */
function announce(mark: string, word: string): string {
  const print = `printf "%s:%s\\n" ${mark} ${word}`;
  return `${print}; ${print} >&2`;
}

function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''").replaceAll('\n', `'"$newline"'`)}'`;
}
