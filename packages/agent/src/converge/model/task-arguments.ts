import type { ManifestTask } from '@shoal/common';

/** The terminal of a task's caller. `type`: the value of TERM. */
export interface Terminal {
  readonly rows: number;
  readonly columns: number;
  readonly type: string;
}

/** One word for a POSIX shell. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** An option of `podman run` in the command of a task with input. `inputHeader` gives it its value. */
export const terminalOption = '--tty=HAS_TERMINAL';

/**
 * The command of a task's unit. systemd passes no arguments to a start, so they arrive on standard input, each as a
 * `shellWord`. A task with input prints one byte when it is ready, and then reads an `inputHeader`.
 */
export function taskCommand(
  task: Pick<ManifestTask, 'arguments' | 'input'>,
  words: readonly string[],
): readonly string[] {
  if (task.input)
    return ['/bin/bash', '-c', 'echo && read -rd "" header && eval "$header"', 'task', ...words];
  const script = 'eval "set -- \\"\\$@\\" $(command -p cat)" && exec "$@" < /dev/null';
  return task.arguments ? ['/bin/sh', '-c', script, 'task', ...words] : words;
}

/**
 * What starts a task with input. `script` gives it a terminal. Otherwise `cat` gives it an ordinary pipe, because opening
 * /dev/stdin would hang on a FIFO whose writer has finished.
 */
export function inputHeader(args: readonly string[], terminal: Terminal | null | undefined): string {
  const words = `set -- "\${@/#${terminalOption}/--tty=${!!terminal}}" ${args.map(shellWord).join(' ')}`;
  if (!terminal) return `${words}; exec "$@" < <(command -p cat 2> /dev/null)\0`;
  const { rows, columns, type } = terminal;
  const command = `"/bin/stty rows ${rows} cols ${columns}; exec \${*@Q}"`;
  return `${words}; TERM=${shellWord(type)} SHELL=/bin/bash exec /usr/bin/script -qefc ${command} /dev/null\0`;
}
