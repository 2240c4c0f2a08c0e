import { formatPath } from '../../base/config/describe-mistake.js';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { danglingTargets } from '../compiler/proxies.js';

/** Where a change would send requests to a service that the spec lacks. What `running` does already is left out. */
export function addedDanglingTargets(
  next: SpecContent,
  running: readonly SpecContent[],
  source: YamlDocument,
): Problem[] {
  const found = danglingTargets(next);
  if (found.length === 0) return [];
  const known = running.flatMap(danglingTargets);
  return found
    .filter(({ from, to }) => !known.some((edge) => edge.from === from && edge.to === to))
    .map(({ from, to, path, text: unknown }) => {
      const text = running.some(({ spec }) => Object.hasOwn(spec.services, to))
        ? `${to} can't be removed while ${from} sends requests to it. Change or remove ${from} too`
        : unknown;
      return {
        message: `${formatPath(path)}: ${text}`,
        path: pointer(path),
        position: source.positionOf(path),
      };
    });
}
