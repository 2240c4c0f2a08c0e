import { isDeepStrictEqual } from 'node:util';
import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { kindOf } from '../blueprint/kind.js';
import { declaresData, hasWritableVolumes, nodeBoundData, writtenVariants } from '../manifest/local-data.js';
import { paramLayers } from '../manifest/resolve-params.js';
import { originalNameOf } from '../spec/original-names.js';
import type { OffSiteSpec, Params, ParamValue, ServiceSpec, Spec } from '../spec/spec.js';
import { foldersOf, takesFolders } from './shared-data.js';
import { storedName } from './spec-edits.js';

/** The parts of `offSite.url`. `folder` is empty, or ends with a slash. */
export function offSitePlace({ url }: Pick<OffSiteSpec, 'url'>): {
  origin: URL;
  bucket: string;
  folder: string;
} {
  const { origin, pathname } = new URL(url);
  const [bucket = '', ...folders] = pathname.split('/').filter(Boolean);
  return { origin: new URL(origin), bucket, folder: folders.map((name) => `${name}/`).join('') };
}

/**
 * The spec with the backups that it implies, or the same object if there are none. With `offSite`, each service with data
 * gets its place in the bucket, and an encryption key of its own in `create`. Otherwise applications and containers that
 * declare data get backups on their host. `storageKey`: what services get in place of `offSite.secretKey`.
 */
export function withOffSite(
  spec: Spec,
  blueprints: { get(name: string): Blueprint | undefined },
  storageKey?: ParamValue,
): Spec {
  const { offSite } = spec;
  const changed: Record<string, ServiceSpec> = {};
  const secrets = new Set(spec.create?.secrets);
  const shared = Object.entries(spec.services)
    .filter(([, service]) => takesFolders(blueprints.get(service.blueprint)))
    .flatMap(([name]) => Object.values(foldersOf(spec, name)).map(({ path }) => String(path)));
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) continue;
    // Stored revisions with earlier blueprints must keep their manifests.
    const hasGuard = 'localData' in blueprint.parameters;
    const hasData = hasGuard && writtenVariants(service).some((params) => declaresData(params, shared));
    if (offSite !== undefined && isCovered(service, blueprint, hasData)) {
      const implied = kindOf(blueprint) === 'sql-database' ? forDatabase : forFiles;
      const key = { accessKeyId: offSite.accessKeyId, secretKey: storageKey ?? offSite.secretKey };
      const inBucket = (params: Params) =>
        implied(
          originalNameOf(spec, name),
          params,
          offSite,
          { ...key, ...mapping(params['offSite']) },
          blueprint,
        );
      const isGuarded = hasGuard && service.params?.['localData'] !== 'cache';
      changed[name] = isGuarded
        ? withGuard(service, (params) => mapping(inBucket(params)['offSite']))
        : { ...service, params: { ...service.params, ...inBucket(service.params ?? {}) } };
      secrets.add(keyOf(originalNameOf(spec, name)).secret);
    } else if (hasData) changed[name] = withGuard(service, (params) => onHost(spec, service, params));
  }
  if (offSite === undefined && Object.keys(changed).length === 0) return spec;
  const services = { ...spec.services, ...changed };
  return { ...spec, services, ...(offSite && { create: { ...spec.create, secrets: [...secrets] } }) };
}

/** The instances of a count move and leave their directories behind, unless they declare data. */
function isCovered(service: ServiceSpec, blueprint: Blueprint, hasData: boolean): boolean {
  const { params = {}, count } = service;
  if (!('offSite' in blueprint.parameters) || (count !== undefined && !hasData)) return false;
  if (mapping(params['offSite'])['enabled'] === false) return false;
  if (kindOf(blueprint) !== 'container-application') return isEmpty(params['backupRepository']);
  return paramLayers(service).some((layer) => hasWritableVolumes(layer.params));
}

/** Sets `offSite` for a guarded service. An override would replace all of it, so those that have it are completed too. */
function withGuard(service: ServiceSpec, settingsOf: (params: Params) => Params): ServiceSpec {
  const complete = (layer: Params = {}): Params => {
    const own = { ...mapping(service.params?.['offSite']), ...mapping(layer['offSite']) };
    const settings = settingsOf({ ...service.params, ...layer, offSite: own });
    const moved = settings['restoreFrom'] !== undefined && { hadData: true };
    return { ...layer, offSite: { ...settings, ...moved, isGuarded: true } };
  };
  const overrides = (key: 'perSite' | 'perNode') =>
    service[key] && {
      [key]: Object.fromEntries(
        Object.entries(service[key]).map(([place, one]) => [place, 'offSite' in one ? complete(one) : one]),
      ),
    };
  return { ...service, params: complete(service.params), ...overrides('perSite'), ...overrides('perNode') };
}

function onHost({ services }: Spec, service: ServiceSpec, params: Params): Params {
  const { restore = 'ask', exclude = [] } = mapping(params['offSite']);
  const base = services[service.extends ?? ''];
  const inherited = (one: ServiceSpec) => [one.nodes, one.count, one.params?.['writablePaths']];
  // An application backs up the directories that its workers inherit.
  const isWorker =
    base &&
    nodeBoundData(params).length === 0 &&
    !hasWritableVolumes(params) &&
    isDeepStrictEqual(inherited(base), inherited(service));
  if (params['localBackups'] === false || isWorker) return { restore };
  return { url: 'local', isLocal: true, every: '1d', keepDays: 14, exclude, restore };
}

function mapping(value: ParamValue | undefined): Params {
  return isMapping(value) ? (value as Params) : {};
}

function isEmpty(value: ParamValue | undefined): boolean {
  return Object.keys(mapping(value)).length === 0;
}

function keyOf(service: string): { secret: string } {
  return { secret: storedName(service, 'backup-key') };
}

function forDatabase(name: string, params: Params, offSite: OffSiteSpec, access: Params): Params {
  const { origin, bucket, folder } = offSitePlace(offSite);
  const repositoryOf = (service: string): Params => ({
    type: 's3',
    path: `/${folder}databases/${service}`,
    's3-endpoint': origin.hostname,
    'storage-port': origin.port || '443',
    's3-uri-style': 'path',
    's3-bucket': bucket,
    's3-region': offSite.region ?? 'us-east-1',
    's3-key': access['accessKeyId'] ?? '',
    's3-key-secret': access['secretKey'] ?? '',
    'cipher-type': 'aes-256-cbc',
    'cipher-pass': keyOf(service),
    // A database has a thousand small files, and each request takes a round trip.
    bundle: 'y',
  });
  const mode = access['restore'] ?? offSite.restore;
  const implied = mode === 'newest' ? { service: name } : mode === 'never' ? { empty: true } : {};
  const restore = isEmpty(params['restore']) ? mapping(implied as Params) : mapping(params['restore']);
  const source = restore['service'];
  const other = typeof source === 'string' && source !== name ? { repository: repositoryOf(source) } : {};
  return { backupRepository: repositoryOf(name), restore: { ...other, ...restore } };
}

function forFiles(
  name: string,
  params: Params,
  offSite: OffSiteSpec,
  access: Params,
  blueprint: Blueprint,
): Params {
  const { origin, bucket, folder } = offSitePlace(offSite);
  const { region = 'us-east-1', every = '1h', keepDays = 14 } = offSite;
  // These restore their own backups. An application's `restore` is about its releases.
  const hasBackups = 'backupDirectory' in blueprint.parameters;
  const restore =
    (hasBackups ? params['restore'] : undefined) ?? access['restore'] ?? offSite.restore ?? 'ask';
  const url = `${origin}${bucket}/${folder}files/${name}`;
  return {
    offSite: { every, keepDays, exclude: [], ...access, url, region, restore, key: keyOf(name) },
    ...(hasBackups && { restore }),
  };
}
