import type { DocumentPath } from '../../base/config/yaml-document.js';
import { memoizeByIdentities } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { type ParamLayer, paramLayers, resolveEachLayer } from '../manifest/resolve-params.js';
import { secretReferences } from '../secrets/references.js';
import { secretCounterpart } from '../secrets/secret-variable.js';
import type { Params, Spec } from '../spec/spec.js';
import { plainPlaces, plainSecrets } from './plain-secrets.js';
import { type Exposure, exposuresOf } from './secret-exposures.js';
import { SecretTrace } from './secret-trace.js';

/** Warnings for users and authors of blueprints about the use of secret parameters. */

/**
 * Warnings for a spec: secret parameters that are set as plain text, and places where others can read a
 * secret.
 */
export async function secretWarnings(spec: Spec, blueprints: BlueprintSet): Promise<string[]> {
  // Searching and rendering templates is slow, and many services of a blueprint have the same parameters.
  const exposures = new Map<string, readonly Exposure[]>();
  const leaks = new Map<string, readonly string[]>();
  const warnings: string[] = [];
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) continue;
    warnings.push(...paramLayers(service).flatMap((layer) => plainValues(name, layer, blueprint)));
    for (const { params } of resolveEachLayer(blueprint, service)) {
      const places = secretPlaces(blueprint, params);
      const parameters = new Set(places.map(([parameter]) => String(parameter)));
      const kind = [service.blueprint, ...parameters].join(' ');
      const possible = exposures.get(kind) ?? exposuresOf(blueprint, parameters);
      exposures.set(kind, possible);
      if (possible.length === 0) continue;
      const key = JSON.stringify([service.blueprint, params]);
      const texts = leaks.get(key) ?? (await confirmed(possible, new SecretTrace(blueprint, params, places)));
      leaks.set(key, texts);
      warnings.push(...texts.map((text) => `services.${name}: ${text}`));
    }
  }
  return [...new Set(warnings)];
}

/** Warnings for a blueprint: places where others can read a secret parameter. */
export function secretExposures(blueprint: Blueprint): string[] {
  return exposuresOf(blueprint, new Set(secretParameters(blueprint))).flatMap(({ parameters, warning }) =>
    parameters.map(warning),
  );
}

/** The references to secrets, and the plain texts that stand for one. */
const secretPlaces = memoizeByIdentities((blueprint: Blueprint, params: Params): DocumentPath[] => {
  const plain = plainSecrets(blueprint, params).filter(({ value }) => typeof value === 'string');
  return [...secretReferences(params), ...plain].map(({ path }) => path);
});

/** A template can use a list or a mapping without ever printing the secret in it. */
async function confirmed(exposures: readonly Exposure[], trace: SecretTrace): Promise<string[]> {
  const warnings: string[] = [];
  for (const { templates, parameters, when, warning } of exposures) {
    if (when !== undefined && !(await trace.holds(when))) continue;
    const places = (await trace.placesIn(templates)).filter(([first]) => parameters.includes(String(first)));
    warnings.push(...places.map((path) => warning(path.join('.'))));
  }
  return warnings;
}

function secretParameters(blueprint: Blueprint): string[] {
  return Object.entries(blueprint.parameters).flatMap(([name, schema]) =>
    schema.secret === true ? [name] : [],
  );
}

function plainValues(service: string, { path, params }: ParamLayer, blueprint: Blueprint): string[] {
  const { known, guessed } = plainPlaces(blueprint, params);
  const nameOf = (place: DocumentPath): string => ['services', service, ...path, ...place].join('.');
  const advice = 'but the spec contains it as plain text; use { secret: NAME }';
  return [
    ...known.map((place) => `${nameOf(place.path)} is a secret, ${advice} (shoal secret set NAME)`),
    ...guessed.map((place) => {
      const other = secretCounterpart(blueprint.parameters, String(place.path[0]));
      return `${nameOf(place.path)} looks like a secret, ${advice}${other ? ` in ${other}` : ''} (shoal secret set NAME)`;
    }),
  ];
}
