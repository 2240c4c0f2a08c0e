import { withAdminNetworks } from '../balancers/admin-networks.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import type { ParamValue, Spec } from '../spec/spec.js';
import { withDirectoryWriters } from './directory-writers.js';
import { withLogins } from './logins.js';
import { withOffSite } from './off-site.js';
import { withOriginalSources } from './renamed-services.js';
import { withSharedData } from './shared-data.js';

/**
 * A spec as it was written, with the parameters, needs, secrets and certificates that it implies. The same object if
 * there are none. Stored revisions pass through this too, so a different result would change their manifests.
 * `storageKey`: see `withOffSite`.
 */
export function withImplied(spec: Spec, blueprints: BlueprintSet, storageKey?: ParamValue): Spec {
  const linked = withSharedData(withLogins(withOriginalSources(spec), blueprints), blueprints);
  const identity = withDirectoryWriters(withAdminNetworks(linked, blueprints), blueprints);
  return withOffSite(identity, blueprints, storageKey);
}
