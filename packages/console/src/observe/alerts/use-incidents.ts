import type { IncidentView } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';

const everyMs = 3_000;

/** The open incidents and the last ended ones, live. */
export function useIncidents(): Poll<readonly IncidentView[]> {
  return usePoll(async (signal) => (await call('alert.list-incidents', {}, signal)).incidents, everyMs, []);
}
