import type { ManifestTask } from '@shoal/common';

/** One word for a POSIX shell. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * The command of a task's unit. systemd passes no arguments to a start, so they arrive on standard input, each as a
 * `shellWord`.
 */
export function taskCommand(
  task: Pick<ManifestTask, 'arguments'>,
  words: readonly string[],
): readonly string[] {
  const script = 'eval "set -- \\"\\$@\\" $(command -p cat)" && exec "$@" < /dev/null';
  return task.arguments ? ['/bin/sh', '-c', script, 'task', ...words] : words;
}
