import type { YamlDocument } from '../base/config/yaml-document.js';
import { problemsError } from '../base/errors/problems.js';
import type { Problem } from '../base/errors/shoal-error.js';
import type { BlueprintSet } from '../model/blueprint/blueprint-set.js';
import type { Manifest } from '../model/manifest/manifest.js';
import type { Spec } from '../model/spec/spec.js';
import { installLicense } from './license-actions.js';
import { hasFeature } from './tiers.js';

/** The licensed features that a spec's blueprints can use. */
export interface FeatureLimits {
  /** The source of the limits, for messages: `the license lic-7 (premium)`. */
  readonly name: string;
  readonly features: readonly string[];
  /** What to do if a feature is missing. Default: install a license. */
  readonly hint?: string;
}

/** The licensed features that a spec's services need. */
function neededBy(
  spec: Spec,
  blueprints: BlueprintSet,
): [service: string, blueprint: string, feature: string][] {
  return Object.entries(spec.services).flatMap(([service, { blueprint }]) => {
    const loaded = blueprints.get(blueprint);
    if (loaded?.feature === undefined) return [];
    return [[service, `${loaded.name}@${loaded.version}`, loaded.feature]];
  });
}

/** The licensed features that a spec uses. */
export function featuresOf(spec: Spec, blueprints: BlueprintSet): string[] {
  return [...new Set(neededBy(spec, blueprints).map(([, , feature]) => feature))].sort();
}

/**
 * The licensed features that a node already uses, from its manifest. If a blueprint version is unknown, the
 * features of its other versions are used.
 */
export function featuresInForce({ services }: Manifest, blueprints: BlueprintSet): string[] {
  const features = services.flatMap(({ blueprint, blueprintVersion }) => {
    const same = blueprints.get(`${blueprint}@${blueprintVersion}`);
    const found = same === undefined ? blueprints.list().filter(({ name }) => name === blueprint) : [same];
    return found.flatMap(({ feature }) => feature ?? []);
  });
  return [...new Set(features)].sort();
}

/**
 * Rejects services whose blueprint needs an unlicensed feature. `used`: features that are already in use,
 * which stay allowed.
 *
 * @throws ShoalError `resource_exhausted` with every problem and its position in `source`
 */
export function checkFeatures(
  { spec, blueprints }: { readonly spec: Spec; readonly blueprints: BlueprintSet },
  limits: FeatureLimits,
  used: readonly string[],
  source: YamlDocument,
): void {
  const problems: Problem[] = [];
  for (const [service, blueprint, feature] of neededBy(spec, blueprints)) {
    if (hasFeature(limits, feature) || used.includes(feature)) continue;
    const included = limits.features.length === 0 ? 'none' : limits.features.join(', ');
    problems.push({
      message: `services.${service}: blueprint ${blueprint} needs the licensed feature "${feature}"; ${limits.name} includes ${included}`,
      path: `/services/${service}/blueprint`,
      position: source.positionOf(['services', service, 'blueprint'], 'value'),
    });
  }
  if (problems.length === 0) return;
  throw problemsError(problems, 'feature-not-licensed', {
    ...(limits.hint === undefined
      ? {
          hint: 'Install a license that includes it (shoal license install FILE), or use another blueprint.',
          actions: [installLicense('Install a license')],
        }
      : { hint: limits.hint }),
  });
}
