import { formatPath } from '../../base/config/describe-mistake.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { serviceGraph } from '../references/service-graph.js';

function dangling(content: SpecContent) {
  return serviceGraph(content)
    .edges('backend')
    .filter(({ to }) => !Object.hasOwn(content.spec.services, to));
}

/** Where a change would send requests to a service that the spec lacks. What `running` does already is left out. */
export function addedDanglingTargets(
  next: SpecContent,
  running: readonly SpecContent[],
  source: YamlDocument,
): Problem[] {
  const known = running.flatMap(dangling);
  return dangling(next)
    .filter(({ from, to }) => !known.some((edge) => edge.from === from && edge.to === to))
    .map(({ from, to, path: below }) => {
      const path = ['services', from, ...below];
      const text = running.some(({ spec }) => Object.hasOwn(spec.services, to))
        ? `${to} can't be removed while ${from} sends requests to it. Change or remove ${from} too`
        : `unknown service "${to}"${meantOrKnown(to, Object.keys(next.spec.services))}`;
      return {
        message: `${formatPath(path)}: ${text}`,
        path: pointer(path),
        position: source.positionOf(path),
      };
    });
}
