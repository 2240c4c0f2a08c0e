import {
  blueprintHash,
  knownFaults,
  type Problem,
  type Spec,
  withoutChosenVersion,
  type YamlDocument,
} from '@shoal/common';
import { hasPinnedVersion, versionedServices } from '../records/blueprints/known-faults.js';
import type { SpecWithBlueprints } from './blueprint-changes.js';

/** What decides whether a pin is refused. */
export interface PinContext {
  /** The specs whose pins of this service stay valid. */
  readonly specsOf: (service: string) => Promise<readonly Spec[]>;
  /** The hashes of the released built-in blueprints. The known faults don't apply to users' own ones. */
  readonly released: ReadonlySet<string>;
}

/** A problem for each pin that a change adds, if that version is known to put data or security at risk. */
export async function faultyPins(
  next: SpecWithBlueprints,
  { specsOf, released }: PinContext,
  document: YamlDocument,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const one of versionedServices(next).filter(hasPinnedVersion)) {
    const { service, definition, blueprint, version } = one;
    const faults = knownFaults(one).filter(({ risk }) => risk !== 'other');
    const content = next.blueprints.get(definition.blueprint);
    // A service that extends another inherits its pin.
    if (faults.length === 0 || definition.extends !== undefined) continue;
    if (content === undefined || !released.has(blueprintHash(content))) continue;
    const hasPin = ({ services }: Spec): boolean => {
      const old = Object.hasOwn(services, service) ? services[service] : undefined;
      return old !== undefined && withoutChosenVersion(old).blueprint === definition.blueprint;
    };
    if ((await specsOf(service)).some(hasPin)) continue;
    const risks = [...new Set(faults.map(({ risk }) => risk))].join(' and ');
    problems.push({
      message: `services.${service}.blueprint: ${blueprint}@${version} can't be pinned, because it puts ${risks} at risk: ${faults.map(({ text }) => text).join(', and ')}. Write "blueprint: ${blueprint}"`,
      path: `/services/${service}/blueprint`,
      position: document.positionOf(['services', service, 'blueprint'], 'value'),
    });
  }
  return problems;
}
