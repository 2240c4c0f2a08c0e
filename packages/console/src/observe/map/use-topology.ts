import type { TopologyView } from '@shoal/common';
import { useMemo, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';
import { clock } from '../../data/state/clock.js';
import { useStore } from '../../data/state/store.js';
import { useDisconnected } from '../../ui/connection-banner.js';
import { servicesEveryMs } from '../services/use-services.js';
import { lastKnown } from './last-known.js';

/** A frozen controller keeps its connections open, so only the age of its last response shows it. */
const staleAfterMs = 10_000;

/** The map's data. */
export interface LiveTopology extends Poll<TopologyView> {
  /** `data` is outdated, or overdue. */
  readonly isStale: boolean;
  readonly receivedAt: number | undefined;
}

/** The cluster's topology, live. Outdated data calls nothing healthy. */
export function useTopology(): LiveTopology {
  const { data: last, error } = usePoll(
    async (signal) => ({ view: await call('topology.get', {}, signal), at: Date.now() }),
    servicesEveryMs,
    [],
  );
  const [startedAt] = useState(Date.now);
  const now = useStore(clock);
  const isStale = useDisconnected() || error !== undefined || now - (last?.at ?? startedAt) > staleAfterMs;
  const data = useMemo(() => last && (isStale ? lastKnown(last.view) : last.view), [last, isStale]);
  return { data, error, isStale, receivedAt: last?.at };
}
