import {
  originalNameOf,
  presentNameOf,
  type Renames,
  renamesBetween,
  type Spec,
  withRenamedKeys,
} from '@shoal/common';
import type { RevisionContent } from './manifests.js';

/**
 * A content whose services have the names that they have in `model`, so that the two can be compared by name. References to
 * them stay as they are. The same object if no service was renamed.
 */
export function namedAsIn(content: RevisionContent, model: Spec): RevisionContent {
  return withRenames(content, renamesBetween(content.spec, model));
}

/** See `namedAsIn`. */
export function withRenames(content: RevisionContent, renames: Renames): RevisionContent {
  if (renames.size === 0) return content;
  const renamed = (spec: Spec): Spec => {
    const services = withRenamedKeys(spec.services, renames);
    for (const [old, name] of renames) {
      const { originalName: _, ...service } = services[name] as Spec['services'][string];
      const originalName = originalNameOf(spec, old);
      services[name] = originalName === name ? service : { ...service, originalName };
    }
    return { ...spec, services };
  };
  const { spec, written, placement, images, dormant } = content;
  return {
    ...content,
    spec: renamed(spec),
    ...(written && { written: renamed(written) }),
    ...(placement && { placement: withRenamedKeys(placement, renames) }),
    ...(images && { images: withRenamedKeys(images, renames) }),
    ...(dormant && { dormant: withRenamedKeys(dormant, renames) }),
  };
}

/** What `spec` calls the service that `model` calls `name`. Undefined: it doesn't have that service. */
export function nameIn(spec: Spec, name: string, model: Spec | undefined): string | undefined {
  return presentNameOf(spec, model ? originalNameOf(model, name) : name);
}
