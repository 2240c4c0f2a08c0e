import { meantOrKnown } from '../../base/config/nearest.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import { listed } from '../../base/text/listed.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { knownService } from '../compiler/login-uses.js';
import { dataDirectory, foldersOf, takesFolders } from '../compiler/shared-data.js';
import { type NodePlace, paramLayers, runsOn } from '../manifest/resolve-params.js';
import { originalNameOf } from '../spec/original-names.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';

interface Context {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
  readonly nodes: readonly NodePlace[];
}

/** What keeps `withSharedData` from sharing an application's `dataPaths`. Paths are within the service. */
export function* sharedDataMistakes(
  name: string,
  context: Context,
): Generator<{ readonly path: DocumentPath; readonly message: string }> {
  const { service, blueprint } = knownService(context.spec, name, context.blueprints) ?? {};
  if (!service || !blueprint || kindOf(blueprint) !== 'application') return;
  const shared = service.params?.['sharedBy'] ? ['sharedBy', 'user'] : ['sharedBy'];
  for (const { path, params } of paramLayers(service).slice(1))
    for (const key of shared.filter((one) => one in params))
      yield { path: [...path, key], message: `${key}: all nodes share one folder; set this in params` };
  const mistake = sharingMistake(name, service, context);
  if (mistake !== undefined) yield { path: ['params', 'sharedBy'], message: `sharedBy: ${mistake}` };
}

function sharingMistake(
  name: string,
  service: ServiceSpec,
  { spec, blueprints, nodes }: Context,
): string | undefined {
  const { sharedBy } = service.params ?? {};
  if (typeof sharedBy !== 'string' || sharedBy === '') return undefined;
  const files = knownService(spec, sharedBy, blueprints);
  if (files === undefined)
    return `unknown service "${sharedBy}"${meantOrKnown(sharedBy, Object.keys(spec.services))}. Add it with the blueprint "files"`;
  if (!takesFolders(files.blueprint))
    return `expected a service with the blueprint "files" 1.3.0 or later, but "${sharedBy}" has ${files.service.blueprint}`;
  const own = originalNameOf(spec, name);
  const { path = dataDirectory(own) } = foldersOf(spec, sharedBy)[own] ?? {};
  if (path !== dataDirectory(own))
    return `"${sharedBy}" has another folder with the name "${name}". Rename that folder`;
  const others = nodes.filter((node) => runsOn(service, node) && !runsOn(files.service, node));
  if (others.length === 0) return undefined;
  const names = others.map((node) => node.name);
  return `"${sharedBy}" doesn't run on ${listed(names, 5)}. Add ${names.length === 1 ? 'it' : 'them'} to its nodes`;
}

/** Warns of applications whose nodes each have other files in `dataPaths`. */
export function unsharedDataWarning(service: ServiceSpec, nodes: readonly NodePlace[]): string | undefined {
  const { dataPaths, sharedBy, dataOf, localData = 'single' } = service.params ?? {};
  if (localData !== 'single' || service.count === 1) return undefined;
  if (!Array.isArray(dataPaths) || dataPaths.length === 0 || sharedBy || dataOf) return undefined;
  if (nodes.filter((node) => runsOn(service, node)).length < 2) return undefined;
  return 'each node has its own files in dataPaths, and visitors only see those of the node that answers. To share them, set sharedBy';
}
