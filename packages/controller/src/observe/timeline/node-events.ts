import { type DriftView, type FailureView, listed, plainText, quoteOf, redactFailure } from '@shoal/common';
import type { EventDraft } from './event-draft.js';

/** Means all services of a node. */
const everyService = '*';
/** Longest message of a failure within a text, in characters. */
const longestMessage = 300;

/** A node was enrolled. */
export function joinedEvent(node: string): EventDraft {
  return {
    kind: 'node-joined',
    node,
    text: `${node} joined`,
    link: `/nodes/${node}`,
    together: (nodes) => `${nodes} nodes joined`,
  };
}

/** A node was removed. `by`: who requested it, if known. */
export function removedEvent(node: string, by: string | null): EventDraft {
  return {
    kind: 'node-removed',
    node,
    by,
    text: by === null ? `${node} was removed` : `${by} removed ${node}`,
    together: (nodes) => `${nodes} nodes were removed`,
  };
}

/** The steps in which a node has drifted, as `service/step`. */
export function driftedSteps(drifts: readonly Pick<DriftView, 'service' | 'step'>[]): readonly string[] {
  return drifts.map(({ service, step }) => `${service}/${step}`).sort();
}

/** Drift that was found since `before`. */
export function driftEvents(
  node: string,
  before: readonly string[],
  drifts: readonly Pick<DriftView, 'service' | 'step'>[],
): EventDraft[] {
  const known = new Set(before);
  const found = drifts.filter(({ service, step }) => !known.has(`${service}/${step}`));
  if (found.length === 0) return [];
  const services = new Set(found.map(({ service }) => service));
  const [service = null] = services;
  return [
    {
      kind: 'drift',
      severity: 'warning',
      node,
      link: `/nodes/${node}`,
      service: services.size === 1 ? service : null,
      text: `${node} has drifted: ${listed(driftedSteps(found), 3)}`,
      together: (nodes) => `${nodes} nodes have drifted`,
    },
  ];
}

/** Changed drain requests. Both lists contain services, or `*` for all. */
export function drainEvents(
  node: string,
  before: readonly string[],
  after: readonly string[],
  by: string | null,
): EventDraft[] {
  const started = after.filter((service) => !before.includes(service));
  // When the whole node is drained, the services that were drained before it still are.
  const ended = after.includes(everyService) ? [] : before.filter((service) => !after.includes(service));
  return [
    ...(started.length === 0 ? [] : [drainEvent(node, 'drain', started, by)]),
    ...(ended.length === 0 ? [] : [drainEvent(node, 'drain-ended', ended, by)]),
  ];
}

function drainEvent(
  node: string,
  kind: 'drain' | 'drain-ended',
  services: readonly string[],
  by: string | null,
): EventDraft {
  const isWhole = services.includes(everyService);
  const what = isWhole ? node : `${listed(services, 3)} on ${node}`;
  const verb = kind === 'drain' ? 'drained' : 'undrained';
  const [service = null] = services;
  const was = isWhole || services.length === 1 ? 'was' : 'were';
  return {
    kind,
    node,
    by,
    link: `/nodes/${node}`,
    service: isWhole || services.length > 1 ? null : service,
    text: by === null ? `${what} ${was} ${verb}` : `${by} ${verb} ${what}`,
    together: (nodes) => `${nodes} nodes were ${verb}`,
  };
}

/** A revision that failed on a node. */
export interface NodeFailure {
  readonly revision: number;
  readonly hash: string;
  readonly attempt?: number;
  readonly failure: FailureView;
}

/** Identifies a failure; empty: none. */
export function failureKey(failed: NodeFailure | null): string {
  return failed === null ? '' : `${failed.revision}/${failed.attempt ?? 0}/${failed.hash}`;
}

/** A change that the node refused or rolled back since `before`, which is a `failureKey`. */
export function rejectionEvents(node: string, before: string, failed: NodeFailure | null): EventDraft[] {
  if (failed === null || failureKey(failed) === before) return [];
  const { revision, failure } = failed;
  const { service, step, undone, untouched = false, rollbackFailure } = failure;
  // Everyone who may see this service can read the event.
  const shown = redactFailure(failure, (other) => other === service, 'see the rollout');
  const message = plainText(shown.message, longestMessage);
  const where = service === '' ? step : `${service}/${step}`;
  const then = undone ? 'was rolled back' : "couldn't be rolled back completely";
  const after = rollbackFailure ? `. The previous version of ${rollbackFailure.service} doesn't work` : '';
  const what = untouched
    ? `${node} rejected revision ${revision}`
    : `Revision ${revision} failed on ${node} and ${then}`;
  return [
    {
      kind: 'change-rejected',
      node,
      link: `/rollouts/${revision}`,
      severity: (undone || untouched) && !rollbackFailure ? 'warning' : 'critical',
      service: service === '' ? null : service,
      text: `${what} (${where}): ${message}${after}`,
      ...quoteOf({ ...shown, message }),
      together: (nodes) => `Revision ${revision} was rejected by ${nodes} nodes`,
    },
  ];
}
