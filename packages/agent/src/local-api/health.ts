import type { ServiceStatus } from '@shoal/common';
import type { Converger } from '../converge/converger.js';
import { everyService } from '../converge/drain/drains.js';

/** Only `ok` should get requests. `unknown`: this node doesn't run the service, or runs none at all. */
export type Health = 'ok' | 'draining' | 'unhealthy' | 'unknown';

/** What health depends on. Controller and lease don't count: a node that serves without them is healthy. */
export type HealthSources = Pick<Converger, 'report' | 'draining' | 'inForce'>;

/** The health of a service. Without `asked`: of the node, which is `ok` only if all its services are. */
export function healthOf(sources: HealthSources, asked: string | undefined): Health {
  const { services } = sources.inForce();
  // Blueprints and outer load balancers know a renamed service by its original name.
  const service = services.find(({ process }) => process.service === asked)?.name ?? asked;
  const isMeant = (name: string | undefined): boolean => service === undefined || name === service;
  const statuses = (sources.report().services ?? []).filter((status) => isMeant(status.service));
  if (statuses.length === 0) return 'unknown';
  if (sources.draining().some((name) => name === everyService || isMeant(name))) return 'draining';
  const isUnhealthy = ({ service: name, health, process }: ServiceStatus): boolean => {
    if (health !== 'unknown') return health === 'unhealthy';
    // It has no health check, or the first one since the agent's start hasn't ended.
    return process !== 'running' && services.some((known) => known.name === name && known.supervised);
  };
  return statuses.some(isUnhealthy) ? 'unhealthy' : 'ok';
}
