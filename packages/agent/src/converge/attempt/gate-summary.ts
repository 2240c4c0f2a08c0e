import { isFileRoute, type ServiceEvidence__Output } from '@shoal/common';
import { runsCommand } from '../context/command-health.js';
import type { RenderedService } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import type { RehearsalResult } from '../rehearsal/compare.js';
import { originsOf } from '../rehearsal/origins.js';
import type { AttemptContext } from './attempt-context.js';
import { type ObservedTraffic, reportsRequests } from './observe.js';

/** What the gate has seen of a change that passed. */
export interface GateSummary {
  readonly isRestarted: boolean;
  readonly rehearsal: RehearsalResult;
  readonly observed: ObservedTraffic | undefined;
  /** See `ServiceEvidence`. Default: 0. */
  readonly preparedMs?: number | undefined;
}

/** The evidence for the controller. */
export function gateSummaryOf(
  service: RenderedService,
  { isRestarted, rehearsal, observed, preparedMs }: GateSummary,
  { journal, drains, host }: Pick<AttemptContext, 'journal' | 'drains' | 'host'>,
): ServiceEvidence__Output {
  const { name, health } = service;
  const lastingSteps = journal.lastingSteps(name);
  if (isStopped(name, host.state.current)) {
    const gaps = ['it is stopped, so this release has never started'];
    return {
      service: name,
      found: [],
      gaps,
      warnings: [],
      traffic: 'stopped',
      restarted: false,
      lastingSteps,
    };
  }
  const servesHttp = originsOf(service).length > 0 || reportsRequests(service) || journal.oldAnswers(name);
  const found = [rehearsal.found, observed?.isEnough ? `traffic: ${observed.text}` : undefined];
  const gaps = [
    rehearsal.gap ?? (rehearsal.found ? undefined : 'no rehearsal'),
    observed?.isEnough ? undefined : (observed?.text ?? unwatched(service, drains.has(name))),
  ];
  const own = servesHttp ? { found, gaps } : withoutHttp(health);
  const texts = (all: readonly (string | undefined)[]): string[] => all.filter((text) => text !== undefined);
  const watched = observed === undefined ? '' : observed.isEnough ? 'enough' : 'few';
  const hasFiles = journal.trafficBefore(name)?.routes?.some((route) => isFileRoute(route.name));
  const isPooled = journal.begin.gate?.pooled?.includes(name);
  const needsReview = watched === 'enough' && isPooled && (isRestarted || hasFiles);
  return {
    service: name,
    found: texts(own.found),
    gaps: texts(own.gaps),
    warnings: texts([rehearsal.warning, observed?.warning]),
    traffic: servesHttp || health === null ? watched : 'none',
    restarted: isRestarted,
    lastingSteps,
    ...(observed?.isEnough &&
      !observed.warning && { requests: observed.requests ?? 0, errors: observed.errors ?? 0 }),
    ...(needsReview && { reviewMs: observed?.ms ?? 0 }),
    ...(isPooled && preparedMs && { preparedMs }),
  };
}

function unwatched(service: RenderedService, isDrained: boolean): string {
  if (isDrained) return 'it is drained';
  return reportsRequests(service) ? "its traffic wasn't watched" : 'it has no access log';
}

function withoutHttp(health: RenderedService['health']): Record<'found' | 'gaps', string[]> {
  if (health === null) return { found: [], gaps: ['it has no health check'] };
  const found = runsCommand(health)
    ? 'its health command succeeds'
    : 'health check only: it has no known HTTP port';
  return { found: [found], gaps: [] };
}
