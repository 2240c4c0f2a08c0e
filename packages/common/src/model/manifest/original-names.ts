import type { ManifestService } from './manifest.js';

/** The original name of a service in a manifest, or of another one that it refers to. See `originalNameOf`. */
export function originalNameIn(
  { name: own, originalNames = {} }: Pick<ManifestService, 'name' | 'originalNames'>,
  name: string = own,
): string {
  return (Object.hasOwn(originalNames, name) && originalNames[name]) || name;
}
