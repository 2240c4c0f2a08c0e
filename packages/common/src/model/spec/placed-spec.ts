import type { Spec } from './spec.js';

/** The nodes that were chosen for each service with a `count`, sorted. */
export type Placement = Readonly<Record<string, readonly string[]>>;

/** The spec with the chosen nodes in place of the allowed ones. */
export function withPlacement(spec: Spec, placement: Placement | undefined): Spec {
  if (placement === undefined) return spec;
  const services = Object.entries(spec.services).map(([name, service]) => [
    name,
    service.count === undefined ? service : { ...service, nodes: placement[name] ?? [] },
  ]);
  return { ...spec, services: Object.fromEntries(services) };
}

/** Whether the controller chooses the nodes of any service. */
export function hasCounts({ services }: Pick<Spec, 'services'>): boolean {
  return Object.values(services).some(({ count }) => count !== undefined);
}
