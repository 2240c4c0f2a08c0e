import type { KeptImage } from '../model/state.js';

/** What to do with the images of a host. */
export interface Cleanup {
  /** The records from now on. Those of images in `remove` are still among them. */
  readonly kept: readonly KeptImage[];
  readonly remove: readonly string[];
  /** When the next record expires; undefined: never. */
  readonly nextAt: number | undefined;
}

/** How long an unused image stays, in milliseconds. */
export const imageGraceMs: number = 24 * 60 * 60_000;

/** The records after a service has started to fetch an image. */
export function withFetched(
  kept: readonly KeptImage[],
  service: string,
  name: string,
  now: number,
): readonly KeptImage[] {
  if (kept.some((one) => one.service === service && one.name === name && one.state !== 'fetched'))
    return kept;
  const others = kept.filter((one) => one.service !== service || one.name !== name);
  return [...others, { service, name, state: 'fetched', since: now }];
}

/**
 * Each service keeps its image and the one before, for an undo. All others stay for `imageGraceMs`.
 * @param services - those in force
 */
export function planCleanup(
  before: readonly KeptImage[],
  services: readonly { readonly name: string; readonly image?: string }[],
  now: number,
): Cleanup {
  const all = updated(before, services, now);
  const previous = (service: string) =>
    all.findLast((one) => one.service === service && one.state === 'replaced');
  const isNeeded = (one: KeptImage) =>
    one.state === 'in-force' ||
    (one === previous(one.service) &&
      services.some(({ name, image }) => name === one.service && image !== undefined));
  const isExpired = (one: KeptImage) => !isNeeded(one) && one.since + imageGraceMs <= now;
  const staying = all.filter((one) => !isExpired(one));
  const stays = (name: string) => staying.some((one) => one.name === name);
  const ends = staying.filter((one) => !isNeeded(one)).map(({ since }) => since + imageGraceMs);
  return {
    kept: all.filter((one) => !isExpired(one) || !stays(one.name)),
    remove: [...new Set(all.map(({ name }) => name))].filter((name) => !stays(name)),
    nextAt: ends.length === 0 ? undefined : Math.min(...ends),
  };
}

/** A record that changes its state moves to the end, so the order doesn't depend on the clock. */
function updated(
  before: readonly KeptImage[],
  services: Parameters<typeof planCleanup>[1],
  now: number,
): KeptImage[] {
  const isInForce = (one: KeptImage) =>
    services.some(({ name, image }) => name === one.service && image === one.name);
  const same = before.filter((one) => isInForce(one) === (one.state === 'in-force'));
  const replaced = before.filter((one) => one.state === 'in-force' && !isInForce(one));
  const arrived = services.flatMap(({ name: service, image }) =>
    image === undefined || same.some((one) => one.service === service && one.name === image)
      ? []
      : { service, name: image },
  );
  return [
    ...same.map((one) => ({ ...one, since: Math.min(one.since, now) })),
    ...replaced.map((one) => ({ ...one, state: 'replaced' as const, since: now })),
    ...arrived.map((one) => ({ ...one, state: 'in-force' as const, since: now })),
  ];
}
