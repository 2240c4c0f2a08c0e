interface Placed {
  readonly site?: string | null | undefined;
}

/** Most hosts that are checked together. */
const groupSize = 16;

/** Splits hosts into groups of about equal size. Each site is spread over all groups. */
export function groupsOf<T extends Placed>(hosts: readonly T[]): T[][] {
  const count = Math.ceil(hosts.length / groupSize);
  const groups = Array.from({ length: count }, (): T[] => []);
  const bySite = hosts.toSorted((a, b) => (a.site ?? '').localeCompare(b.site ?? ''));
  for (const [index, host] of bySite.entries()) groups[index % count]?.push(host);
  return groups;
}

/**
 * Chooses up to `most` partners for a host: one of its own site, then one of each other site, then any. The search
 * starts at index `turn`, so that different hosts get different partners.
 */
export function partnersOf<T extends Placed>(
  host: Placed,
  candidates: readonly T[],
  turn: number,
  most: number,
): T[] {
  const start = turn % candidates.length;
  const all = [...candidates.slice(start), ...candidates.slice(0, start)];
  const onePerSite = [...new Set([host, ...all].map(({ site }) => site))].flatMap(
    (site) => all.find((other) => other.site === site) ?? [],
  );
  return [...new Set([...onePerSite, ...all])].slice(0, most);
}
