import type { BlueprintChange, Plan, SpecChange } from '@shoal/common';
import { type AlikeNodes, groupAlike } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { count } from '../../data/lib/format.js';
import { Changes, Diff, Difference } from '../../ui/diff.js';
import { Section } from '../../ui/page.js';
import { shownNames } from './node-check.js';
import { PlannedCreations } from './planned-creations.js';
import { PlannedPlacement } from './planned-placement.js';
import { PlannedRollout, PlanWarnings, RenewedSecrets } from './planned-rollout.js';

const actionLabels: Readonly<Record<string, string>> = {
  change: 'changes',
  same: 'unchanged',
  new: 'gets its first services',
  remove: 'services removed',
};

interface PlanViewProps {
  readonly plan: Plan;
  /** There is a newer revision, so this plan can't be applied. */
  readonly stale: boolean;
  readonly onApply: () => void;
}

/** A blueprint with another version or content, shown like a change to the spec. */
function blueprintChange({ service, before, after }: BlueprintChange): SpecChange {
  const now = before === after ? `${after}, with different content` : after;
  return { kind: 'changed', path: `blueprint of ${service}`, before, after: now };
}

/** What applying the spec would change. */
export function PlanView({ plan, stale, onApply }: PlanViewProps): JSX.Element {
  const top = useRef<HTMLDivElement>(null);
  useEffect(() => top.current?.scrollIntoView({ block: 'nearest' }), [plan]);
  const affected = plan.nodes.filter(({ action }) => action !== 'same');
  const changes = [...plan.changes, ...plan.blueprints.map(blueprintChange)];
  const isEmpty =
    plan.changes.length === 0 &&
    plan.create === undefined &&
    plan.blueprints.length === 0 &&
    plan.secrets.length === 0 &&
    plan.text === '' &&
    affected.length === 0;
  return (
    <Section title="Plan" class="plan">
      <div ref={top} class="plan-top" />
      <PlanWarnings warnings={plan.warnings} />
      {isEmpty ? (
        <p>No changes.</p>
      ) : (
        <>
          <p>
            This changes {count(plan.changes.length, 'value')} on {affected.length} of{' '}
            {count(plan.nodes.length, 'node')}
            {plan.basedOn > 0 && `, compared with ${plan.against}`}.
          </p>
          {changes.length > 0 && <Changes changes={changes} />}
          {plan.text !== '' && <Diff text={plan.text} label="Changes to the spec" />}
          {plan.create && <PlannedCreations create={plan.create} />}
          <RenewedSecrets secrets={plan.secrets} />
          {plan.placement && <PlannedPlacement placement={plan.placement} />}
          <h3>Rollout</h3>
          <PlannedRollout rollout={plan.rollout} />
          <h3>Nodes</h3>
          {plan.nodes.length === 0 ? (
            <p class="muted">
              The cluster has no nodes yet. Nodes that join later get this revision immediately.
            </p>
          ) : (
            <ul class="plan-nodes">
              {groupAlike(plan.nodes).map((group) => (
                <PlannedNodes key={group.nodes[0]} group={group} />
              ))}
            </ul>
          )}
          <button type="button" class="button primary" disabled={stale} onClick={onApply}>
            Apply…
          </button>
        </>
      )}
    </Section>
  );
}

/** Nodes with the same changes. */
function PlannedNodes({ group: { nodes, plan } }: { group: AlikeNodes }): JSX.Element {
  const names = shownNames(nodes);
  return (
    <li>
      <strong>{names}</strong>{' '}
      <span class={`action-${plan.action}`}>{actionLabels[plan.action] ?? plan.action}</span>
      {plan.services.length > 0 && <span class="muted"> ({plan.services.join(', ')})</span>}
      {plan.refused !== '' && (
        <p class="difference-text refused">
          This failed on {names} before: {plan.refused}
        </p>
      )}
      {plan.note !== '' && <span class="muted">; {plan.note}</span>}
      {plan.differences.map(({ service, step, difference, problem }, index) => (
        <details key={`${index}${service}/${step}`} class="difference" open={problem !== ''}>
          <summary>
            <code>
              {service}/{step}
            </code>
            {problem !== '' && <strong class="refused"> would fail</strong>}
          </summary>
          {problem !== '' && <p class="difference-text">{problem}</p>}
          {difference !== '' && (
            <Difference text={difference} label={`Differences in ${service}/${step} on ${names}`} />
          )}
        </details>
      ))}
    </li>
  );
}
