import type { ServiceSummary } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';

/** How often the traffic of services is updated, ms. */
export const servicesEveryMs = 2_000;

/** All services, live. Nothing is requested until `isWanted`. */
export function useServices(isWanted = true): Poll<readonly ServiceSummary[] | undefined> {
  return usePoll(
    async (signal) => (isWanted ? (await call('service.list', {}, signal)).services : undefined),
    servicesEveryMs,
    [isWanted],
  );
}
