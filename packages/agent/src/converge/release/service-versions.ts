import { canonicalJson, digestOfNames, type Manifest } from '@shoal/common';

const known = new WeakMap<Manifest, ReadonlyMap<string, string>>();

/** A short digest for each service. It is the same on all nodes that run the same version. */
export function serviceVersions(manifest: Manifest): ReadonlyMap<string, string> {
  const versions =
    known.get(manifest) ??
    new Map(
      manifest.services.map(({ name, blueprint, blueprintVersion, params, images = {} }) => [
        name,
        digestOfNames([blueprint, blueprintVersion, canonicalJson([params, images])]).slice(0, 4),
      ]),
    );
  known.set(manifest, versions);
  return versions;
}
