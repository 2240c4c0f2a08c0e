import { isDeepStrictEqual } from 'node:util';
import { type Spec, type SpecContent, serviceGraph } from '@shoal/common';
import { entryOf } from '../nodes/service-targets.js';

type Services = Spec['services'];

/**
 * The services before and after a change, as they count for the order of nodes. In them, a load balancer that runs needs
 * each backend that gains or loses nodes. So a new backend starts before it gets requests, and an old one stops after them.
 */
export function withPoolOrder(
  before: SpecContent | undefined,
  after: SpecContent | undefined,
): [before: Services, after: Services] {
  const [old, next] = [before?.spec.services ?? {}, after?.spec.services ?? {}];
  const withNeeds = (content: SpecContent | undefined): Services => {
    const services = { ...content?.spec.services };
    for (const { from, to } of content ? serviceGraph(content).edges('backend') : []) {
      const balancer = entryOf(old, from) && entryOf(services, to) && entryOf(services, from);
      if (balancer && !isDeepStrictEqual(entryOf(old, to)?.nodes, entryOf(next, to)?.nodes))
        services[from] = { ...balancer, needs: [...(balancer.needs ?? []), to] };
    }
    return services;
  };
  return [withNeeds(before), withNeeds(after)];
}
