/** What an application couldn't write to. */
export interface ReadOnlyPath {
  /** Relative to the release if it is in one. Empty: the program didn't name it. */
  readonly path: string;
}

const release = /^\/opt\/shoal-app\/[^/]+\/[0-9a-f]+\/files(?:\/|$)/;
const readOnly = /[Rr]ead-only file system|\bEROFS\b/;
/** These only mean the sandbox if the path is in a release. Node's recursive mkdir reports ENOENT. */
const vague = /permission denied|EACCES|writ(?:e)?able|ENOENT.*mkdir/i;

/** Where programs put the path in such a message. The source file of a stack frame must not be taken for it. */
const places: readonly RegExp[] = [
  // Ruby
  / @ \w+ - \(?([^\s,)]+)/,
  // Node.js, Python
  /(?:system|denied|directory)(?:, \w+|:) ['"]([^'"]+)['"]/,
  // PHP
  /\w+\(([^(),]+)(?:,[^()]*)?\): (?:Failed to open stream: )?(?:Read-only|Permission)/i,
  // Shell tools, Go, Java
  /(?:^|[\s'"‘])([^\s'"‘’():]+)['"’]?(?:: | \()(?:Read-only file system|Permission denied)/i,
  // Frameworks that check first
  /(\/opt\/shoal-app\/[^\s'")]*[\w-])['")]?[^/]{0,40} writ(?:e)?able/,
];

/** The path that a line of an application's output says it couldn't write to; undefined if it says no such thing. */
export function readOnlyPathIn(text: string): ReadOnlyPath | undefined {
  const isCertain = readOnly.test(text);
  if (!isCertain && !(text.includes('/opt/shoal-app/') && vague.test(text))) return undefined;
  const line =
    text
      .split('\n')
      .find((one) => (isCertain ? readOnly : vague).test(one))
      ?.slice(0, 2000) ?? '';
  const path = places.map((place) => place.exec(line)?.[1]).find((found) => found !== undefined) ?? '';
  if (!isCertain && !release.test(path)) return undefined;
  return {
    path: path
      .replace(release, './')
      .replace(/^\.\/+(?=.)/, '')
      .slice(0, 300),
  };
}

/** What happened, and which parameter helps. */
export function readOnlyAdvice({ path }: ReadOnlyPath): string {
  if (path.startsWith('/'))
    return `it can't write to ${path}, because the sandbox is read-only there. Add the directory to writablePaths, or let the program use its home directory`;
  return `it can't write to ${path || 'a path'} in its release, which is read-only. Add the directory to scratchPaths, or to dataPaths if its files must outlast a release`;
}
