import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { paramLayers } from '../manifest/resolve-params.js';
import type { OffSiteSpec, Params, ParamValue, ServiceSpec, Spec } from '../spec/spec.js';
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

/** Whether a container with these parameters writes to its host. */
export function hasWritableVolumes({ volumes }: Params): boolean {
  return (
    Array.isArray(volumes) && volumes.some((one) => (one?.name ?? one?.hostPath) && one.readOnly !== true)
  );
}

/**
 * The spec with what `offSite` implies, or the same object without it: each service with data gets its place in the
 * bucket, and an encryption key of its own in `create`. `storageKey`: what services get in place of `offSite.secretKey`.
 */
export function withOffSite(spec: Spec, blueprints: BlueprintSet, storageKey?: ParamValue): Spec {
  const { offSite } = spec;
  if (offSite === undefined) return spec;
  const services = { ...spec.services };
  const secrets = new Set(spec.create?.secrets);
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined || !isCovered(service, blueprint)) continue;
    const { params = {} } = service;
    const own = mapping(params['offSite']);
    const access = { accessKeyId: offSite.accessKeyId, secretKey: storageKey ?? offSite.secretKey, ...own };
    const implied = kindOf(blueprint) === 'sql-database' ? forDatabase : forFiles;
    services[name] = {
      ...service,
      params: { ...params, ...implied(name, params, offSite, access, blueprint) },
    };
    secrets.add(keyOf(name).secret);
  }
  return { ...spec, services, create: { ...spec.create, secrets: [...secrets] } };
}

/** The instances of a count move, and leave their directories behind. */
function isCovered(service: ServiceSpec, blueprint: Blueprint): boolean {
  const { params = {}, count } = service;
  if (!('offSite' in blueprint.parameters) || count !== undefined) return false;
  if (mapping(params['offSite'])['enabled'] === false) return false;
  if (kindOf(blueprint) !== 'container-application') return isEmpty(params['backupRepository']);
  return paramLayers(service).some((layer) => hasWritableVolumes(layer.params));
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
