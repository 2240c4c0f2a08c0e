import {
  containerIdentifier,
  type NodeWithAddress,
  type PlannedHostView,
  runsOn,
  SpecPorts,
  unitsOf,
} from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';

/** Returns a function that finds the services of a revision that a host would run. Undefined: no revision yet. */
export function plannedServices(
  content: RevisionContent | undefined,
): (host: NodeWithAddress) => Promise<PlannedHostView['services']> {
  const services = Object.entries(content?.spec.services ?? {}).flatMap(([name, service]) => {
    const blueprint = content?.blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    const units = async (host: NodeWithAddress) =>
      blueprint.process.container === undefined
        ? [...(await unitsOf(name, service, blueprint, [host])).values()]
        : [containerIdentifier(service.originalName ?? name)];
    return [{ name, service, units, ports: new SpecPorts(name, service, blueprint) }];
  });
  return (host) =>
    Promise.all(
      services
        .filter(({ service }) => runsOn(service, host))
        .map(async ({ name, units, ports }) => ({
          name,
          units: (await units(host)).map((unit) => unit.replace(/\.service$/, '')),
          ports: (await ports.on(host, 'systemd')).map(({ protocol, port, address }) => ({
            protocol,
            port,
            address,
          })),
        })),
    );
}
