import { sha256 } from '@shoal/common';

/** A service whose primary this node is, and since when, in ms since the epoch. */
export interface PrimaryClaim {
  readonly name: string;
  readonly since: number;
}

/** More would push the node's services out of its tags. */
const mostClaims = 12;

/** Of the same length for all names. */
export const keyOf = (service: string): string => sha256(service).slice(0, 7);

/** The tag `pri`: for each claim, a digest of the service's name and the time in seconds. None without claims. */
export function primaryTag(claims: readonly PrimaryClaim[]): Readonly<Record<string, string>> {
  const entries = claims
    .slice(0, mostClaims)
    .map(({ name, since }) => keyOf(name) + Math.floor(since / 1000).toString(36));
  return entries.length === 0 ? {} : { pri: entries.join() };
}

/** Since when a member says that it is the service's primary, in seconds; undefined: it doesn't. */
export function primarySince(tags: Readonly<Record<string, string>>, service: string): number | undefined {
  if (tags['pri'] === undefined) return undefined;
  const key = keyOf(service);
  const entry = tags['pri'].split(',').find((one) => one.startsWith(key));
  return entry === undefined ? undefined : Number.parseInt(entry.slice(key.length), 36);
}
