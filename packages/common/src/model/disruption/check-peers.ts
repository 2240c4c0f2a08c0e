import { isDeepStrictEqual } from 'node:util';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { type NodePlace, resolveOnNodes } from '../manifest/resolve-params.js';
import { certificateUses } from '../references/certificate-references.js';
import type { Spec } from '../spec/spec.js';

interface Content {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

/**
 * Rejects a spec that changes one of a service's `peers.immutable` parameters, compared with the `active` revision.
 * @throws ShoalError `invalid_input` with each such parameter and its position in `source`
 */
export function checkImmutable(
  { spec, blueprints }: Content,
  active: Content,
  nodes: readonly NodePlace[],
  source: YamlDocument,
): void {
  const problems = Object.entries(spec.services).flatMap(([name, service]) => {
    const old = Object.hasOwn(active.spec.services, name) ? active.spec.services[name] : undefined;
    const [blueprint, oldBlueprint] = [
      blueprints.get(service.blueprint),
      old && active.blueprints.get(old.blueprint),
    ];
    if (!old || !blueprint?.peers?.immutable || oldBlueprint?.name !== blueprint.name) return [];
    const [before, after] = [
      resolveOnNodes(oldBlueprint, old, nodes),
      resolveOnNodes(blueprint, service, nodes),
    ];
    return blueprint.peers.immutable.flatMap((key) => {
      const values = before.map(({ params }) => params[key]);
      const changed = after.find(
        ({ params }) => !values.some((value) => value === undefined || isDeepStrictEqual(value, params[key])),
      );
      if (changed === undefined) return [];
      const path = ['services', name, ...changed.sourceOf([key])];
      const message = `${path.join('.')}: can't be changed while the service runs; keep ${JSON.stringify(values[0])}, or move the data to a new service`;
      return { message, path: pointer(path), position: source.positionOf(path) };
    });
  });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

/** A warning for each service that also gets the certificate by which the peers of another one recognize each other. */
export function sharedCertificateWarnings({ spec, blueprints }: Content): string[] {
  const uses = certificateUses(spec, blueprints);
  return Object.entries(spec.services).flatMap(([owner, { blueprint, params }]) => {
    const key = blueprints.get(blueprint)?.peers?.certificate;
    return uses
      .filter(
        ({ service, name }) =>
          key && service !== owner && isDeepStrictEqual(params?.[key], { certificate: name }),
      )
      .map(
        ({ service, name }) =>
          `services.${service}: certificate "${name}" gives access to all data of ${owner}; give each service its own`,
      );
  });
}
