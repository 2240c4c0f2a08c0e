import { isDeepStrictEqual } from 'node:util';
import type { RevisionImages } from '../../artifacts/images/image.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { kindOf } from '../blueprint/kind.js';
import type { ManifestTask } from '../manifest/manifest.js';
import { type NodePlace, resolveParams, runsOn } from '../manifest/resolve-params.js';
import { compileTasks } from '../manifest/tasks.js';
import { inheritanceOf } from '../spec/extends.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';

/**
 * The migrations of the service that this one extends, on a node without that service. The order of nodes isn't enough:
 * this one comes first if it also has the database, or if the others are offline. It then runs them for their owner,
 * unless it overrides a variable or a file, which could lead to another database.
 */
export function awaitedTasks(
  service: ServiceSpec,
  blueprint: Blueprint,
  { spec, node, images }: { readonly spec: Spec; readonly node: NodePlace; readonly images?: RevisionImages },
): ManifestTask[] {
  const { extends: name = '', tasks = {} } = service;
  const base = spec.services[name];
  if (base === undefined || runsOn(base, node)) return [];
  const { source = [], merged = [] } = inheritanceOf(kindOf(blueprint)) ?? {};
  const [theirs, mine] = [resolveParams(blueprint, base, node), resolveParams(blueprint, service, node)];
  if (!source.every((key) => isDeepStrictEqual(theirs[key], mine[key]))) return [];
  const mayRun = merged.every((key) =>
    Object.entries(theirs[key] ?? {}).every(([entry, value]) =>
      isDeepStrictEqual((mine[key] as Params)[entry], value),
    ),
  );
  return compileTasks(base, blueprint, images?.[name])
    .filter((task) => task.version !== undefined && !Object.hasOwn(tasks, task.name))
    .map((task) => ({ ...task, oldVersionWorks: true, owner: { service: name, mayRun } }));
}
