/**
 * File among the built-in blueprints and among their sources. It has a line `NAME@VERSION HASH` for each version that a
 * release has shipped, with the `blueprintHash` under which a controller stores it.
 */
export const releasedFile = 'released.txt';

/** The hashes in the text of a `releasedFile`, by `name@version`. */
export function parseReleasedHashes(text: string): ReadonlyMap<string, string> {
  return new Map([...text.matchAll(/^(\S+) (\S+)$/gm)].map(([, key = '', hash = '']) => [key, hash]));
}
