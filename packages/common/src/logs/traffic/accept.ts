/** Whether a path is one of these, or below one. */
export function isBelowAny(paths: readonly string[], path: string): boolean {
  return paths.some((one) => `${path.replace(/\?.*/, '')}/`.startsWith(one.endsWith('/') ? one : `${one}/`));
}

/** How to accept other answers for these paths, as a sentence without a full stop. */
export function acceptWords(paths: readonly string[]): string {
  const [first = [], ...others] = paths.map((path) => path.split('/').slice(1));
  // Paths come from logs, so only plain parts may become part of a command.
  const end = first.findIndex(
    (part, index) => !/^[\w.~-]+$/.test(part) || others.some((other) => other[index] !== part),
  );
  const path = `/${first.slice(0, end < 0 ? undefined : end).join('/')}`;
  return `If that is intended, apply it with --accept ${path}, or add "${path}" to rollout.gate.accept in the spec`;
}
