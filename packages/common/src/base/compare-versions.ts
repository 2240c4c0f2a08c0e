import { loadSemver } from './lazy.js';

const read = (text: string) =>
  loadSemver().coerce(text, { includePrerelease: true, loose: true }) ?? '0.0.0-0';

/**
 * Compares semantic versions: negative if `a` comes before `b`. Build metadata is ignored. A text without a version,
 * such as that of an agent that has never reported, comes first.
 */
export function compareVersions(a: string, b: string): number {
  return a === b ? 0 : loadSemver().compare(read(a), read(b));
}
