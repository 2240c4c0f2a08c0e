import type { EventKind, IncidentChange, NewLogLine, RolloutView } from '@shoal/common';
import type { Rollouts } from '../../../fleet/rollout/rollouts.js';
import type { Incident } from '../../../records/feature/condition.js';
import type { LogQuery, LogStorage } from '../../telemetry/storage.js';
import type { Timeline } from '../../timeline/timeline.js';
import { recentRevision, recentRollouts, shortlyMs } from '../recent-revision.js';
import type { Evidence } from './course.js';
import { newLines } from './new-lines.js';

export interface EvidenceDeps {
  readonly logs: Pick<LogStorage, 'search' | 'usage'>;
  readonly timeline: Pick<Timeline, 'list'>;
  readonly rollouts: Pick<Rollouts, 'list'>;
}

/** Figures show a fault up to this long after its first log lines, ms. */
const delayMs = 30_000;
/** How far back a line must be unknown, ms. */
const earlierMs = 86_400_000;
const mostCompared = 2000;
const mostChanges = 5;
const requestLogs = ['', 'access', 'calls'];
const changeKinds: readonly EventKind[] = [
  'drain',
  'drain-ended',
  'drift',
  'maintenance',
  'node-changed',
  'service-switchover',
];

async function findNewLines(
  { service, nodes }: Incident,
  since: number,
  logs: EvidenceDeps['logs'],
): Promise<NewLogLine[]> {
  if (service === null) return [];
  const { sources } = await logs.usage({ service });
  const read = async (query: LogQuery): Promise<string[]> => {
    const found = [];
    for (const { source } of sources.filter((one) => !requestLogs.includes(one.source)))
      found.push(await logs.search({ ...query, service, source, limit: mostCompared }));
    return found.flatMap(({ lines }) =>
      lines.filter(({ fields }) => !('status' in fields)).map(({ line }) => line),
    );
  };
  const [node] = nodes;
  const where = node === undefined ? {} : { node };
  const lines = await read({ ...where, since: since - delayMs });
  if (lines.length === 0) return [];
  return newLines(lines, await read({ ...where, since: since - earlierMs, until: since - delayMs }));
}

function revisionsBefore(rollouts: readonly RolloutView[], service: string, since: number): IncidentChange[] {
  return rollouts
    .filter(({ services, startedAt }) => services?.includes(service) && startedAt <= since)
    .filter(({ endedAt }) => since - (endedAt ?? since) <= shortlyMs)
    .map(({ revision, startedAt }) => ({
      at: startedAt,
      text: `Revision ${revision} changed ${service}`,
      link: `/revisions/${revision}`,
    }));
}

/** Looks up what changed before an incident that began at `since`, and what its service has logged since. */
export async function findEvidence(incident: Incident, since: number, deps: EvidenceDeps): Promise<Evidence> {
  const { service, nodes } = incident;
  const { events } = await deps.timeline.list(
    {
      kinds: changeKinds,
      since: since - shortlyMs,
      until: since,
      isShown: (event) =>
        event.service === null ? nodes.includes(event.node ?? '') : event.service === service,
    },
    mostChanges,
  );
  const rollouts = service === null ? [] : await deps.rollouts.list(recentRollouts);
  const kept = rollouts.filter(
    ({ status, services }) => status === 'succeeded' && services?.includes(service ?? ''),
  );
  const subject = { kind: 'service', name: service ?? '' } as const;
  const undo = recentRevision(kept, { code: 'errors-high', subject, nodes, since })?.from;
  return {
    changes: [
      ...revisionsBefore(rollouts, subject.name, since),
      ...events.map(({ at, text, link }) => ({ at, text, link })),
    ]
      .sort((a, b) => b.at - a.at)
      .slice(0, mostChanges),
    newLines: await findNewLines(incident, since, deps.logs),
    ...(undo && { undo }),
  };
}
