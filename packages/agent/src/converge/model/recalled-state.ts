import { drainingOfTags, type MemberView, type ServiceStatus, servicesOfTags } from '@shoal/common';
import { primarySince } from '../../membership/primary-tag.js';
import type { ConvergeState } from './state.js';

/** Replaces a lost state with what the node last gossiped, so that its services keep their places in pools. */
export function recalledState(tags: MemberView['tags']): Partial<ConvergeState> {
  const services = servicesOfTags(tags);
  const drained = drainingOfTags(tags);
  const recalled = Object.entries(services).map(([service, health]): ServiceStatus => {
    const since = primarySince(tags, service);
    return {
      service,
      process: 'unknown',
      health: health === 'unhealthy' ? health : 'unknown',
      detail: "not checked, because the agent's state was lost",
      ...(since !== undefined && { primarySinceMs: since * 1000 }),
    };
  });
  return { isLost: true, recalled, drained, stopped: drained.filter((name) => services[name] !== 'healthy') };
}
