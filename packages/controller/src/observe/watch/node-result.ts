import {
  type EvidenceView,
  type GateRules,
  isConclusive,
  isIdle,
  judge,
  type ServiceEvidence__Output,
  type TrafficWindow,
} from '@shoal/common';
import { type Finding, starvedMs } from './finding.js';

/** What is known of a changed service on one node. */
export interface InstanceFacts {
  readonly service: string;
  /** Undefined: its agent has reported none. */
  readonly own: ServiceEvidence__Output | undefined;
  readonly rules: GateRules;
  readonly finding: Finding;
  /** Names load balancers that may not use it. */
  readonly poolWarning?: string | undefined;
  /** Names callers that got worse without failing the change. */
  readonly callerWarning?: string | undefined;
  /** Since the node reported the change as done, ms. */
  readonly ms: number;
  /** What its load balancers and its callers' proxies see. Absent: it has none, or they aren't asked. */
  readonly pooled?:
    | undefined
    | {
        readonly seenBy: string;
        readonly gap: string;
        /** Undefined: unknown so far. */
        readonly before: TrafficWindow | undefined;
        readonly after: TrafficWindow | undefined;
        readonly isStarving: boolean;
        /** See `TrafficWindow`; on all nodes of the service, since this one's turn began. */
        readonly missingFiles?: number;
      };
}

/** The evidence for a change; undefined: its load balancers have to see more of it first. */
export function evidenceOf(known: InstanceFacts): EvidenceView | undefined {
  const { service, own, finding } = known;
  const stopped = own?.traffic === 'stopped';
  const pooled = stopped || (own?.traffic === 'enough' && !own.reviewMs) ? {} : atBalancers(known);
  if (finding.state !== 'fine' || pooled === undefined) return undefined;
  // Of two views of the same requests, the load balancers' is what clients got. Agents list their own last.
  const ownFound =
    pooled.found !== undefined && own?.traffic === 'enough' ? own.found.slice(0, -1) : own?.found;
  const found = [...(ownFound ?? []), ...(pooled.found === undefined ? [] : [pooled.found])];
  const gaps = [...(own?.gaps ?? ['its agent reported no evidence']), pooled.gap ?? ''];
  const aboutAnswers = [...(own?.warnings ?? []), pooled.warning].find(Boolean);
  const warning = [
    aboutAnswers,
    known.callerWarning,
    missingWords(known.pooled?.missingFiles),
    known.poolWarning,
  ]
    .filter(Boolean)
    .join('; ');
  // A rehearsal can show that a change is bad, but says nothing of other requests.
  const verified = pooled.found !== undefined || own?.traffic === 'enough' || own?.traffic === 'none';
  const text = (verified ? found : [...gaps.filter(Boolean), ...found]).join('; ');
  const { lastingSteps = [] } = own ?? {};
  return {
    service,
    verified,
    ...(stopped && { stopped }),
    text,
    ...(warning && { warning }),
    ...(lastingSteps.length > 0 && { lastingSteps }),
  };
}

function missingWords(count = 0): string {
  if (count === 0) return '';
  return `${count} of the requests for hashed files got a 404 or a page instead. Keep the previous release's files available, for example with the parameter assetPaths`;
}

function atBalancers({
  own,
  rules,
  ms,
  pooled,
}: InstanceFacts): { found?: string; gap?: string; warning?: string | undefined } | undefined {
  if (pooled === undefined || rules.observeMs === 0) return {};
  const { before, after, seenBy, gap, missingFiles = 0 } = pooled;
  if (after === undefined) return gap === '' && ms < starvedMs ? undefined : { gap };
  // The node has watched its own log for the time, or no requests are to be expected.
  const isOver = rules.adapts || own?.traffic === 'few';
  // Traffic that has only just begun looks idle over a minute, and the node needs a moment to return to the pool.
  const isUnused = !before?.requests || ms >= rules.observeMs / 2;
  if (isOver && before?.ms !== 0 && isIdle(before, rules) && isUnused && after.requests === 0)
    return { gap: `${seenBy} sent it no requests` };
  const judgment = judge(before, { ...after, missingFiles }, rules);
  const longestMs = Math.max(2 * rules.observeMs, starvedMs) + starvedMs;
  if (ms < longestMs && (judgment.verdict !== 'pass' || pooled.isStarving)) return undefined;
  if (judgment.verdict !== 'pass') return { gap: `${seenBy} didn't report enough of its requests` };
  const text = `${seenBy}: ${judgment.reason}`;
  return isConclusive(after, rules) ? { found: text, warning: judgment.warning } : { gap: text };
}
