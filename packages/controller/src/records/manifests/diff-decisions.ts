import { isDeepStrictEqual } from 'node:util';
import type { Placement, RevisionImages, SpecChange } from '@shoal/common';

/** Names whose image is new or another one. The text of the spec doesn't show that. */
export function diffImages(before: RevisionImages = {}, after: RevisionImages = {}): SpecChange[] {
  const old = new Map(Object.entries(before));
  return Object.entries(after).flatMap(([service, pins]) =>
    Object.entries(pins).flatMap(([name, pin]): SpecChange[] => {
      const was = old.get(service)?.[name];
      const path = `image ${name} of ${service}`;
      if (was === undefined) return [{ kind: 'added', path, after: pin.digest }];
      return isDeepStrictEqual(was, pin)
        ? []
        : [{ kind: 'changed', path, before: was.digest, after: pin.digest }];
    }),
  );
}

/** Services with a count that run on other nodes. */
export function diffPlacements(before: Placement = {}, after: Placement = {}): SpecChange[] {
  const old = new Map(Object.entries(before));
  return Object.entries(after).flatMap(([service, nodes]): SpecChange[] => {
    const was = old.get(service);
    const path = `instances of ${service}`;
    if (was === undefined) return [{ kind: 'added', path, after: nodes }];
    return isDeepStrictEqual(was, nodes) ? [] : [{ kind: 'changed', path, before: was, after: nodes }];
  });
}
