import {
  type FailureView,
  type MaintenanceRunView,
  type NodeView,
  noticeText,
  type Plan,
  type RolloutNodeView,
  type RolloutView,
  redactFailure,
  type WatchView,
} from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';

const hidden = 'The details are outside your scope';

/** The nodes that have something in the scope, without what is outside. */
export function scopedNodes(nodes: readonly NodeView[], scope: ResolvedScope): NodeView[] {
  return nodes.filter(({ name }) => scope.touches(name)).map((node) => scopedNode(node, scope));
}

/** A node without the services that are outside the scope. */
export function scopedNode(view: NodeView, scope: ResolvedScope): NodeView {
  const { retry, certificates, failed, failing = [], ...node } = view;
  const isOwn = ({ service }: { readonly service: string }): boolean => scope.has(node.name, service);
  const ownFailing = failing.filter((service) => isOwn({ service }));
  return {
    ...node,
    ...(ownFailing.length > 0 && { failing: ownFailing }),
    services: node.services.filter(isOwn),
    drifts: node.drifts.filter(isOwn),
    draining: scopedDrains(node.name, node.draining, scope),
    drainAsked: scopedDrains(node.name, node.drainAsked, scope),
    failed: failed && { ...failed, failure: scopedFailure(node.name, failed.failure, scope) },
    ...(retry !== undefined && isOwn(retry) ? { retry } : {}),
    ...(certificates === undefined ? {} : { certificates: certificates.filter(isOwn) }),
  };
}

/** The drained services of a node that are in the scope. `*` means all. */
export function scopedDrains(node: string, services: readonly string[], scope: ResolvedScope): string[] {
  return services.filter((service) => (service === '*' ? scope.touches(node) : scope.has(node, service)));
}

/** A node's failure without the errors of services outside the scope. */
export function scopedFailure(node: string, failure: FailureView, scope: ResolvedScope): FailureView {
  const { parts: _, ...uncoded } = failure;
  const { service, rollbackFailure } = failure;
  const shown = scope.has(node, service)
    ? redactFailure(failure, (other) => scope.has(node, other), hidden)
    : { ...uncoded, message: hidden, output: '' };
  if (rollbackFailure === undefined || scope.has(node, rollbackFailure.service)) return shown;
  return { ...shown, rollbackFailure: { ...rollbackFailure, message: hidden } };
}

/** A rollout with the progress of all nodes, but only the messages in the scope. */
export function scopedRollout(rollout: RolloutView, scope: ResolvedScope, mayAct: boolean): RolloutView {
  const nodes = rollout.nodes.map(
    ({ retry, evidence, ...node }): RolloutNodeView => ({
      ...node,
      ...(evidence && { evidence: evidence.filter(({ service }) => scope.has(node.node, service)) }),
      failure: node.failure && scopedFailure(node.node, node.failure, scope),
      ...(retry !== undefined && scope.has(node.node, retry.service) ? { retry } : {}),
    }),
  );
  // The notice quotes why a node is retrying.
  const quotesOthers = rollout.nodes.some(
    ({ node, retry }) => retry !== undefined && !scope.has(node, retry.service),
  );
  const notice = rollout.notice && {
    ...rollout.notice,
    ...(quotesOthers && rollout.status === 'running' ? { text: `A node is retrying. ${hidden}` } : {}),
    ...(mayAct ? {} : { actions: [] }),
  };
  const { watch } = rollout;
  const isShown =
    !watch?.service || nodes.every(({ node, batch }) => batch === 0 || scope.has(node, watch.service));
  return {
    ...rollout,
    ...(watch && !isShown && { watch: hiddenWatch(watch) }),
    nodes,
    possible: mayAct ? rollout.possible : [],
    notice,
    message: notice === null ? '' : `${noticeText(notice)}.`,
  };
}

function hiddenWatch({ failure: _, ...watch }: WatchView): WatchView {
  return { ...watch, text: hidden };
}

/** A maintenance run with the progress of all hosts, but only the messages in the scope. */
export function scopedRun(run: MaintenanceRunView, scope: ResolvedScope): MaintenanceRunView {
  const has = (node: string) => scope.has(node, run.kind === 'service' ? run.params['service'] : undefined);
  const { cause, failedNode } = run;
  return {
    ...run,
    cause: failedNode === undefined || has(failedNode) ? cause : hidden,
    nodes: run.nodes.map((node) => (has(node.node) ? node : { ...node, message: '', output: '' })),
  };
}

/** A plan without what nodes report about services outside the scope, such as their drift. */
export function scopedPlan(plan: Plan, scope: ResolvedScope): Plan {
  const nodes = plan.nodes.map((planned) => {
    const { node, refused, refusedServices, differences } = planned;
    return {
      ...planned,
      differences: differences.flatMap((found) => {
        if (scope.has(node, found.service)) return [found];
        // The node would refuse the whole change, so that must be shown.
        return found.problem === '' ? [] : [{ ...found, difference: '', problem: hidden }];
      }),
      refused:
        refused === '' || refusedServices?.every((service) => scope.has(node, service)) ? refused : hidden,
    };
  });
  const rehearsed = plan.rollout.rehearsed?.filter(({ service }) =>
    nodes.every(({ node, services }) => !services.includes(service) || scope.has(node, service)),
  );
  return { ...plan, nodes, rollout: { ...plan.rollout, ...(rehearsed && { rehearsed }) } };
}
