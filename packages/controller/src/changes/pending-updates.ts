import {
  type BlueprintSet,
  type BlueprintUpdate,
  compareVersions,
  kindOf,
  knownFaults,
  orderServices,
} from '@shoal/common';
import { makesDatabaseBackups } from '../records/blueprints/database-backups.js';
import { hasPinnedVersion, versionedServices } from '../records/blueprints/known-faults.js';
import type { SpecWithBlueprints } from './blueprint-changes.js';

/** The services whose blueprints have a newer version. Each follows those that it needs. */
export function pendingUpdates(content: SpecWithBlueprints, newest: BlueprintSet): BlueprintUpdate[] {
  const services = new Map(versionedServices(content).map((one) => [one.service, one]));
  return orderServices(content.spec.services).flatMap((service) => {
    const one = services.get(service);
    const next = one && newest.get(one.blueprint);
    if (!one || !next || compareVersions(one.version, next.version) >= 0) return [];
    return {
      service,
      blueprint: one.blueprint,
      from: one.version,
      to: next.version,
      isPinned: hasPinnedVersion(one),
      fixes: knownFaults(one),
      needsBackup:
        kindOf(next) === 'sql-database' &&
        makesDatabaseBackups(content.blueprints.get(one.definition.blueprint), one.definition.params),
    };
  });
}
