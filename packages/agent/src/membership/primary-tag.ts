import { sha256 } from '@shoal/common';

/** A service whose primary this node is, and since when, in ms since the epoch. */
export interface PrimaryClaim {
  readonly name: string;
  readonly since: number;
  /** A claim of a higher generation wins, even if it is older. Default: 0. */
  readonly generation?: number;
}

/** More would push the node's services out of its tags. */
const mostClaims = 12;

/** Of the same length for all names. */
export const keyOf = (service: string): string => sha256(service).slice(0, 7);

/**
 * The tag `pri`: for each claim, a digest of the service's name, the time in seconds, and after a dot any generation.
 * None without claims.
 */
export function primaryTag(claims: readonly PrimaryClaim[]): Readonly<Record<string, string>> {
  const entries = claims.slice(0, mostClaims).map(({ name, since, generation }) => {
    const claim = keyOf(name) + Math.floor(since / 1000).toString(36);
    return generation ? `${claim}.${generation.toString(36)}` : claim;
  });
  return entries.length === 0 ? {} : { pri: entries.join() };
}

/** Since when a member says that it is the service's primary, in seconds; undefined: it doesn't. */
export function primarySince(tags: Readonly<Record<string, string>>, service: string): number | undefined {
  return claimOf(tags, service)[0];
}

/** The highest generation in which one of these members says that it is the service's primary. Default: 0. */
export function primaryGeneration(
  members: readonly { readonly tags: Readonly<Record<string, string>> }[],
  service: string,
): number {
  return members.reduce((highest, { tags }) => Math.max(highest, claimOf(tags, service)[1] || 0), 0);
}

function claimOf(tags: Readonly<Record<string, string>>, service: string): number[] {
  if (tags['pri'] === undefined) return [];
  const key = keyOf(service);
  const entry = tags['pri'].split(',').find((one) => one.startsWith(key));
  return (entry?.slice(key.length).split('.') ?? []).map((digits) => Number.parseInt(digits, 36));
}
