import type { ServiceSummary } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';

/** How often the traffic of services is updated, ms. */
export const servicesEveryMs = 2_000;

/** All services, live. */
export function useServices(): Poll<readonly ServiceSummary[]> {
  return usePoll(async (signal) => (await call('service.list', {}, signal)).services, servicesEveryMs, []);
}
