import { formatDuration } from '../../base/config/duration.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import { signingKeyReferences } from '../references/key-references.js';
import { memoizeByService } from '../spec/intern-services.js';
import { keySettingsOf } from '../spec/key-settings.js';
import type { Spec } from '../spec/spec.js';

interface Finding {
  readonly path: DocumentPath;
  readonly message: string;
}

/** Leaves room below `mostSigningKeys` for rotations on request. */
const mostPerLifetime = 24;

/** Finds references to sets that the spec doesn't declare, and sets that can't work. */
export function signingKeyFindings(spec: Spec, blueprints: BlueprintSet, hasController: boolean): Finding[] {
  const findings = [...declarationFindings(spec, hasController), ...referenceFindings(spec, blueprints)];
  return [...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values()];
}

function* declarationFindings({ signingKeys = {} }: Spec, hasController: boolean): Generator<Finding> {
  for (const [name, declared] of Object.entries(signingKeys)) {
    const { rotateEveryMs, tokenMs } = keySettingsOf(declared);
    if (!hasController) {
      const message = `signing key "${name}" needs a controller, and this host is standalone; join a cluster`;
      yield { path: ['signingKeys', name], message };
    } else if (rotateEveryMs !== null && tokenMs > mostPerLifetime * rotateEveryMs) {
      const message = `signing key "${name}" would keep more than ${mostPerLifetime} keys for tokens that live ${formatDuration(tokenMs)}; raise rotateEvery, or lower tokenLifetime`;
      yield { path: ['signingKeys', name, 'rotateEvery'], message };
    }
  }
}

/** With their paths within the service. */
const referencesOf = memoizeByService((blueprint: Blueprint, service) =>
  resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
    signingKeyReferences(blueprint, params).map(({ path, name }) => ({ path: sourceOf(path), name })),
  ),
);

function* referenceFindings(
  { services, signingKeys = {} }: Spec,
  blueprints: BlueprintSet,
): Generator<Finding> {
  const declared = Object.keys(signingKeys);
  for (const [serviceName, service] of Object.entries(services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) continue;
    for (const { path, name } of referencesOf(blueprint, service)) {
      if (declared.includes(name)) continue;
      yield {
        path: ['services', serviceName, ...path, 'signingKey'],
        message: `unknown signing key "${name}"; declare it in the spec: signingKeys: { ${name}: {} }`,
      };
    }
  }
}
