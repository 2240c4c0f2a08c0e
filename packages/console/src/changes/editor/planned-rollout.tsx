import type { PlanRollout, PlanSecret } from '@shoal/common';
import {
  capitalized,
  checkWords,
  gateWords,
  listed,
  nodeFailureWords,
  promotionWords,
  strategyWords,
  unwatchedWords,
  watchedWords,
} from '@shoal/common/words';
import type { JSX } from 'preact';
import { count, sentence } from '../../data/lib/format.js';
import { duration } from '../../data/lib/time.js';
import { Notice } from '../../ui/notice.js';

/** Warnings that don't prevent applying the spec. */
export function PlanWarnings({ warnings }: { warnings: readonly string[] }): JSX.Element | null {
  if (warnings.length === 0) return null;
  return (
    <Notice tone="warn" title={count(warnings.length, 'warning')}>
      <ul class="problems">
        {warnings.map((warning) => (
          <li key={warning}>{sentence(warning)}</li>
        ))}
      </ul>
    </Notice>
  );
}

/** Secrets with new values that this change rolls out. */
export function RenewedSecrets({ secrets }: { secrets: readonly PlanSecret[] }): JSX.Element | null {
  if (secrets.length === 0) return null;
  return (
    <>
      <h3>New secret values</h3>
      <ul class="plan-nodes">
        {secrets.map(({ name, services }) => (
          <li key={name}>
            <code>{name}</code> <span class="muted">({services.join(', ')})</span>
          </li>
        ))}
      </ul>
    </>
  );
}

/** Longer lists of names are cut. */
const mostNames = 12;
const names = (all: readonly string[]) => listed(all, mostNames);

/** How the rollout would run: its strategy, what it waits for, and the batches. */
export function PlannedRollout({ rollout }: { rollout: PlanRollout }): JSX.Element {
  const { strategy, batches, atOnce, gate, unwatched } = rollout;
  const unseen = unwatchedWords(unwatched, names);
  const traffic = [...watchedWords(rollout, names, duration), ...(unseen === undefined ? [] : [unseen])];
  const isSequence = strategy === 'one-by-one' || batches.length === 1;
  const promotion = promotionWords(rollout, duration);
  if (batches.length === 0) return <p class="muted">All nodes already run this.</p>;
  return (
    <>
      <p>
        {capitalized(strategyWords(strategy, batches.length))}
        {batches.some((nodes) => nodes.length > atOnce) && `, at most ${count(atOnce, 'node')} at once`}.{' '}
        {promotion !== undefined && `After the canary it ${promotion}. `}
        {failureSentence(rollout)}
      </p>
      {isSequence ? (
        <p class="muted">{names(batches.flat())}</p>
      ) : (
        <ol class="plan-batches">
          {batches.map((nodes, index) => (
            <li key={index}>
              {names(nodes)}
              {strategy === 'canary' && index === 0 && <span class="muted"> (canary)</span>}
            </li>
          ))}
        </ol>
      )}
      <p class="muted">Gate: {gateWords(gate)}.</p>
      {traffic.map((words) => (
        <p key={words} class="muted">
          The traffic of {words}.
        </p>
      ))}
      {checkWords(rollout, names, duration).map((words) => (
        <p key={words} class="muted">
          {sentence(words)}
        </p>
      ))}
      <p class="hint">
        To change this, edit <code>rollout</code> in the spec.
      </p>
    </>
  );
}

/** What happens if a node fails. */
export function failureSentence(rollout: Pick<PlanRollout, 'onFailure' | 'tasks'>): string {
  return `If a node fails, ${nodeFailureWords(rollout)}.`;
}
