import { isMapping, kindOf, listed, type NodePlace, resolveParams, runsOn } from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';

type SpecWithBlueprints = Pick<RevisionContent, 'spec' | 'blueprints'>;

/**
 * What a plan says about changed databases whose backups go to object storage from nodes with an HTTP proxy.
 * `proxied`: those nodes.
 */
export function backupProxyWarnings(
  { spec, blueprints }: SpecWithBlueprints,
  proxied: readonly NodePlace[],
  changed: ReadonlySet<string>,
): string[] {
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (!changed.has(name) || !blueprint || kindOf(blueprint) !== 'sql-database') return [];
    const nodes = proxied.filter((node) => {
      if (!runsOn(service, node)) return false;
      const { backupRepository: repository, backupEvery } = resolveParams(blueprint, service, node);
      const type = isMapping(repository) && backupEvery !== 'never' ? repository['type'] : undefined;
      return type === 's3' || type === 'azure' || type === 'gcs';
    });
    if (nodes.length === 0) return [];
    const names = nodes.map((node) => node.name);
    return `The backups of ${name} can't use the HTTP proxy of ${listed(names, 5)}, because pgBackRest supports none. Allow direct connections to the storage, or the database gets no backups, and a new one doesn't start.`;
  });
}
