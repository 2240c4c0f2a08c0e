import { firstOfEach, getOrAdd } from '../../base/maps.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { kindOf } from '../blueprint/kind.js';
import { withImpliedPorts } from '../ports/inbound-ports.js';
import type { ListeningPort } from '../ports/listening-port.js';
import { sharedSpecPorts } from '../ports/spec-ports.js';
import { memoizeByService } from '../spec/intern-services.js';
import type { ServiceSpec } from '../spec/spec.js';

const portsByName = memoizeByService(() => new Map<string, Promise<readonly ListeningPort[]>>());

/** The ports that a service has on any of its nodes. A node's own address is a placeholder in them. */
export function servicePorts(
  name: string,
  service: ServiceSpec,
  blueprint: Blueprint,
): Promise<readonly ListeningPort[]> {
  return getOrAdd(portsByName(blueprint, service), name, async () => {
    const known = sharedSpecPorts(name, service, blueprint);
    const places = ['', ...Object.keys(service.perSite ?? {})].flatMap((site) =>
      ['', ...Object.keys(service.perNode ?? {})].map((node) => ({ name: node, site, address: '192.0.2.1' })),
    );
    const found = await Promise.all(places.map((place) => known.on(place, 'systemd')));
    const ports = found.flat().map(({ definition: _, ...port }) => port);
    return firstOfEach(withImpliedPorts(kindOf(blueprint), ports), (port) => JSON.stringify(port));
  });
}
