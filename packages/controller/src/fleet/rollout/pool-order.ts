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
  const withNeeds = (content: SpecContent | undefined, services: Services): Services =>
    (content ? serviceGraph(content).edges('backend') : [])
      .filter(({ from, to }) => entryOf(old, from) && entryOf(services, to))
      .filter(({ to }) => !isDeepStrictEqual(entryOf(old, to)?.nodes, entryOf(next, to)?.nodes))
      .reduce((all, { from, to }) => {
        const balancer = entryOf(all, from);
        return balancer ? { ...all, [from]: { ...balancer, needs: [...(balancer.needs ?? []), to] } } : all;
      }, services);
  return [withNeeds(before, old), withNeeds(after, next)];
}
