import { canonicalJson, digestOfNames, type Manifest, memoizeByIdentity } from '@shoal/common';

/** A short digest for each service. It is the same on all nodes that run the same version. */
export const serviceVersions: (manifest: Manifest) => ReadonlyMap<string, string> = memoizeByIdentity(
  ({ services }) =>
    new Map(
      services.map(({ name, blueprint, blueprintVersion, params, images = {} }) => [
        name,
        digestOfNames([blueprint, blueprintVersion, canonicalJson([params, images])]).slice(0, 4),
      ]),
    ),
);
