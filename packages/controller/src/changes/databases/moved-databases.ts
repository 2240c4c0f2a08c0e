import {
  type Blueprint,
  isMapping,
  kindOf,
  listed,
  problemsError,
  type ServiceSpec,
  type Spec,
  votersOf,
  type YamlDocument,
} from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';

type SpecWithBlueprints = Pick<RevisionContent, 'spec' | 'blueprints'>;

/**
 * Refuses a spec that leaves a database none of the nodes with its data, unless it says what to start with. `good`: what
 * runs.
 * @throws ShoalError `spec-invalid`
 */
export function checkMovedDatabases(
  wanted: SpecWithBlueprints,
  good: SpecWithBlueprints | undefined,
  document: YamlDocument,
): void {
  const problems = Object.entries(wanted.spec.services).flatMap(([name, service]) => {
    const [from, to] = [holdersOf(name, good), holdersOf(name, wanted)];
    const isMoved = from.length > 0 && to.length > 0 && !from.some((node) => to.includes(node));
    if (!isMoved || hasRestore(wanted.spec, service)) return [];
    const isSql = !hasBackupFiles(wanted.blueprints.get(service.blueprint));
    const [fromBackup, empty] = isSql ? [`{ service: ${name} }`, '{ empty: true }'] : ['newest', 'never'];
    return {
      message: `services.${name}.nodes: its data is on ${listed(from, 3)}, so it would start empty on ${listed(to, 3)}. Add the new nodes first, and then remove the old ones. Or set "restore: ${fromBackup}" to start from a backup, or "restore: ${empty}"`,
      path: `/services/${name}/nodes`,
      position: document.positionOf(['services', name, 'nodes']),
    };
  });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

function holdersOf(name: string, content: SpecWithBlueprints | undefined): string[] {
  const service = content && Object.hasOwn(content.spec.services, name) && content.spec.services[name];
  const blueprint = service && content.blueprints.get(service.blueprint);
  if (!service || !blueprint || !Array.isArray(service.nodes)) return [];
  // Versioned folders come from the spec.
  const { folders } = service.params ?? {};
  if (isMapping(folders) && !Object.values(folders).some((one) => isMapping(one) && one['shared'])) return [];
  if (kindOf(blueprint) !== 'sql-database' && !hasBackupFiles(blueprint)) return [];
  return service.nodes.filter((node) => !votersOf(service, blueprint).includes(node));
}

/** Redis, OpenLDAP and shared folders. */
function hasBackupFiles(blueprint: Blueprint | undefined): boolean {
  return ['backupDirectory', 'restore'].every((name) => name in (blueprint?.parameters ?? {}));
}

function hasRestore(spec: Spec, { params: { restore, offSite } = {} }: ServiceSpec): boolean {
  const mode = (isMapping(offSite) ? offSite['restore'] : undefined) ?? spec.offSite?.restore ?? 'ask';
  if (typeof restore === 'string') return restore !== 'ask';
  return mode !== 'ask' || (isMapping(restore) && Boolean(restore['service'] ?? restore['empty']));
}
