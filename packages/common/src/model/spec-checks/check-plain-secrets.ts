import { pointer } from '../../base/config/validate.js';
import type { DocumentPath, YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { paramLayers } from '../manifest/resolve-params.js';
import { hiddenMark } from '../references/hide-secrets.js';
import { plainPlaces } from '../references/plain-secrets.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { textsOf } from '../template/template-texts.js';

/** The plain texts in a service's secret parameters, with their paths in the service. */
function plainIn(service: ServiceSpec | undefined, blueprint: Blueprint) {
  return (service ? paramLayers(service) : []).flatMap((layer) =>
    plainPlaces(blueprint, layer.params).known.flatMap(({ texts }) =>
      texts.map(({ path, text }) => ({ path: [...layer.path, ...path], text })),
    ),
  );
}

/**
 * A problem for each plain secret that a service has in none of the `running` specs, and for each value that was copied
 * from a viewer's spec. The problems quote no values.
 */
export function addedPlainSecrets(
  spec: Spec,
  blueprints: BlueprintSet,
  running: readonly Spec[],
  document: YamlDocument,
): Problem[] {
  const problem = (path: DocumentPath, text: string): Problem => ({
    message: `${path.join('.')}: ${text}`,
    path: pointer(path),
    position: document.positionOf(path),
  });
  if (document.text.includes(hiddenMark)) {
    const copied = [...textsOf(spec.services, ['services'])].filter(({ text }) => text.includes(hiddenMark));
    const text = "this isn't the real value, which is hidden from viewers. Get the spec as an operator";
    if (copied.length > 0) return copied.map(({ path }) => problem(path, text));
  }
  const remedy =
    'a secret can\'t be plain text in the spec. Store it with "shoal secret set NAME", and write { secret: NAME }';
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    const plain = plainIn(service, blueprint);
    if (plain.length === 0) return [];
    // What it inherits is reported for the service that it extends.
    const parent = spec.services[service.extends ?? ''];
    const others = [
      parent?.blueprint === service.blueprint ? parent : undefined,
      ...running.map(({ services }) => services[name]),
    ];
    const held = new Set(others.flatMap((one) => plainIn(one, blueprint)).map(({ text }) => text));
    return plain
      .filter(({ text }) => !held.has(text))
      .map(({ path }) => problem(['services', name, ...path], remedy));
  });
}
