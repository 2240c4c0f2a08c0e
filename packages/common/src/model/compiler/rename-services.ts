import { isMapping } from '../../base/config/is-mapping.js';
import type { ValueEdit } from '../../base/config/value-edits.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { firstOfEach } from '../../base/maps.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { valueAt } from '../references/joined-texts.js';
import { serviceGraph } from '../references/service-graph.js';
import { originalNameOf, type Renames } from '../spec/original-names.js';
import type { Spec } from '../spec/spec.js';

/**
 * The edits that give services other names in all references to them, and the `originalName` that they then need. The keys
 * of the services stay. `content`: the complete spec. `written`: the value of its text.
 */
export function renameEdits(content: SpecContent, written: Spec, renames: Renames): ValueEdit[] {
  const references = Object.keys(written.services)
    .flatMap((name) => placesOfNames(name, content).map((path) => ['services', name, ...path]))
    .flatMap((path): ValueEdit | [] => {
      const found = valueAt(written, path);
      const value = typeof found === 'string' && renames.get(found);
      return value ? { op: 'set', path, value } : [];
    });
  const lines = [...renames].map(([old, next]): ValueEdit => {
    const [path, value] = [['services', old, 'originalName'], originalNameOf(content.spec, old)];
    return value === next ? { op: 'remove', path } : { op: 'set', path, value };
  });
  const paths = written.rollout?.rehearsal?.paths ?? {};
  const rehearsals = [...renames]
    .filter(([old]) => Object.hasOwn(paths, old))
    .flatMap(([old, next]): ValueEdit[] => [
      { op: 'set', path: ['rollout', 'rehearsal', 'paths', next], value: paths[old] },
      { op: 'remove', path: ['rollout', 'rehearsal', 'paths', old] },
    ]);
  return [...firstOfEach(references, ({ path }) => JSON.stringify(path)), ...lines, ...rehearsals];
}

/** Where a service can have the name of another. Some of these paths lead nowhere. */
function placesOfNames(name: string, content: SpecContent): DocumentPath[] {
  const service = content.spec.services[name];
  const edges = serviceGraph(content)
    .from(name)
    .flatMap(({ path, reference }) => {
      const key = reference?.database ? 'service' : reference?.key;
      return key && isMapping(valueAt(service, path)) ? [[...path, key]] : [path];
    });
  const admitted = Array.isArray(service?.reachableFrom) ? service.reachableFrom : [];
  return [
    ...edges,
    ...admitted.map((_, index) => ['reachableFrom', index]),
    ['extends'],
    ['params', 'sharedBy'],
    ['params', 'dataOf'],
  ];
}
