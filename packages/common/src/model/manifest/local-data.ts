import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import type { Params, ParamValue, ServiceSpec, Spec } from '../spec/spec.js';
import { paramLayers } from './resolve-params.js';

/** Sockets, devices, and what a boot deletes. */
const volatile = /^\/(run|var\/run|tmp|var\/tmp|dev)(\/|$)|\.sock(et)?$/;

const listOf = (value: ParamValue | undefined): readonly ParamValue[] => (Array.isArray(value) ? value : []);

function writableVolumes({ volumes }: Params): Params[] {
  return listOf(volumes)
    .filter((one): one is Params => isMapping(one))
    .filter((one) => (one['name'] ?? one['hostPath']) && one['readOnly'] !== true);
}

/** Whether a container with these parameters writes to its host. */
export function hasWritableVolumes(params: Params): boolean {
  return writableVolumes(params).length > 0;
}

/** The `dataPaths` that aren't shared, the named volumes and a home with data, unless they are a cache. */
export function nodeBoundData(params: Params): string[] {
  const { localData, dataPaths, sharedBy, dataOf, homeHasData } = params;
  if (localData === 'cache') return [];
  const volumes = writableVolumes(params).flatMap(({ name }) => name ?? []);
  return [
    ...(sharedBy || dataOf ? [] : listOf(dataPaths)),
    ...volumes,
    ...(homeHasData === true ? ['its home'] : []),
  ].map(String);
}

/** Like `nodeBoundData`, and lasting directories of the host outside the `shared` folders. */
export function declaresData(params: Params, shared: readonly string[]): boolean {
  const hostPaths = writableVolumes(params).flatMap(({ hostPath }) => hostPath ?? []);
  const isOwn = (path: string) =>
    !volatile.test(path) && !shared.some((one) => `${path}/`.startsWith(`${one}/`));
  const paths = [...listOf(params['writablePaths']), ...hostPaths].map(String);
  return nodeBoundData(params).length > 0 || (params['localData'] !== 'cache' && paths.some(isOwn));
}

/** The parameters as they are written for all nodes, and with each override. */
export function writtenVariants(service: ServiceSpec): Params[] {
  return paramLayers(service).map(({ params }) => ({ ...service.params, ...params }));
}

/** The kinds of blueprints that exist to keep data. */
export const storeKinds: readonly BlueprintKind[] = [
  'sql-database',
  'key-value-store',
  'directory-server',
  'shared-folders',
];

/** Whether it is an application or a container with `nodeBoundData` on any node. */
export function isNodeBound(service: ServiceSpec, blueprint: Blueprint | undefined): boolean {
  const kind = blueprint && kindOf(blueprint);
  if (kind !== 'application' && kind !== 'container-application') return false;
  return writtenVariants(service).some((params) => nodeBoundData(params).length > 0);
}

/** Whether the spec says what the service starts with on a node that lacks its data. */
export function allowsMove({ offSite }: Pick<Spec, 'offSite'>, params: Params = {}): boolean {
  const own = isMapping(params['offSite']) ? params['offSite'] : {};
  const hasBucket = offSite !== undefined && own['enabled'] !== false;
  const mode = own['restore'] ?? (hasBucket ? offSite.restore : undefined);
  return mode === 'never' || (mode === 'newest' && hasBucket && own['restoreFrom'] !== undefined);
}

/** How to get `allowsMove`. `node` has the data. */
export function moveAdvice(node: string): string {
  return `To restore its backup from the bucket, set offSite: { restore: newest, restoreFrom: ${node} } in its params. To start empty, or with files that you have copied there, set offSite: { restore: never }`;
}
