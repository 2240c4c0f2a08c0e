import type { TelemetryDeps } from '../telemetry/open-telemetry.js';
import { nodesOf } from '../telemetry/sequence-ranges.js';
import type { TrafficStorage } from '../telemetry/storage.js';
import { slotMs } from '../telemetry/traffic/recent-slots.js';
import { answerTraffic, resolveTrafficQuery } from '../telemetry/traffic/traffic-query.js';
import type { OpenTrafficStorage } from '../telemetry/traffic/traffic-storage.js';
import { type AskedPart, FanOutQuery, type FanOutQueryDeps } from './fan-out-query.js';

/** The traffic of all controllers, for a leadership that begins now. */
export function mergedTraffic(
  own: OpenTrafficStorage,
  deps: FanOutQueryDeps & Pick<TelemetryDeps, 'siteOf' | 'now'>,
): TrafficStorage {
  const { siteOf, now, others } = deps;
  const receivingSince = others === undefined ? 0 : now();
  const sitesOf = ({ held, counted }: AskedPart) =>
    nodesOf({ ...held, ...counted }).flatMap((node) => {
      const site = siteOf(node);
      return site === undefined ? [] : [[node, site] as const];
    });
  // Rates would be too low if they included time in which another controller got the requests.
  const received = (ms: number) => Math.min(ms, Math.max(slotMs, now() - receivingSince));
  return {
    receivingSince,
    async query(query, within) {
      const question = resolveTrafficQuery(query, within, now());
      const survey = await FanOutQuery.start(deps, { of: 'traffic', question });
      const storedMs = Math.max(...survey.parts.map(({ stepMs = 0 }) => stepMs));
      const view = await answerTraffic(
        question,
        storedMs,
        own.knownUntil(question),
        async (groups, steps) => {
          const sums = await survey.ask('traffic', (part) => ({
            question,
            steps,
            skip: part.skip,
            sites: sitesOf(part),
          }));
          for (const sum of sums.flat()) groups.add(...sum);
        },
      );
      return { ...view, ...survey.gaps };
    },
    recent: (ms, service) => own.recent(received(ms), service),
    recentSums: (ms, groupsOf, withLinks) => own.recentSums(received(ms), groupsOf, withLinks),
    recentErrors: (periodsMs) => own.recentErrors(periodsMs),
    recentLinkErrors: (periodsMs) => own.recentLinkErrors(periodsMs),
  };
}
