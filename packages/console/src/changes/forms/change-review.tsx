import type { EditedSpec, Plan, RolloutStrategy } from '@shoal/common';
import { capitalized, intendedWords, lostRuleWords, strategyWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { DialogDraftContext } from '../../data/drafts/dialog-draft.js';
import { removeDraft } from '../../data/drafts/drafts.js';
import { useDraft } from '../../data/drafts/use-draft.js';
import { editBase, planBase } from '../../data/lib/edit-base.js';
import { sentence } from '../../data/lib/format.js';
import { duration } from '../../data/lib/time.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Diff } from '../../ui/diff.js';
import { DraftNotice } from '../../ui/draft-notice.js';
import { LostRules } from '../../ui/lost-rules.js';
import { ErrorNotice } from '../../ui/notice.js';
import { PausesGit } from '../../ui/pauses-git.js';
import { QueryResult } from '../../ui/query-result.js';
import { ReasonField } from '../../ui/reason-field.js';
import { StrategyChoice } from '../../ui/strategy-field.js';
import { NodeCheckPanel, problemsOf, useNodeCheck } from '../editor/node-check.js';
import { PlannedCreations } from '../editor/planned-creations.js';
import { failureSentence, PlanWarnings, RenewedSecrets } from '../editor/planned-rollout.js';
import { formWarning } from './form-words.js';
import { actionSentences, portSentence } from './plan-sentences.js';
import { StepPanel } from './step-panel.js';

interface ChangeReviewProps {
  /** The result of `spec.edit` with `check`. */
  readonly edited: EditedSpec;
  /** Values that the user typed, by the names of new secrets. They are only stored with the revision. */
  readonly newSecrets?: Readonly<Record<string, string>>;
  /** Sentences about access rules that get weaker, which the plan only knows as changed. They must be confirmed. */
  readonly weakenedRules?: readonly string[];
  /** As for `spec.apply`. */
  readonly accept?: readonly string[] | undefined;
  /** The user can change it. */
  readonly reason: string;
  readonly onBack: () => void;
  readonly onApplied: (revision: number) => void;
}

/** The plan of an edited spec in plain words. It is checked on the nodes before it can be applied. */
export function ChangeReview(props: ChangeReviewProps): JSX.Element {
  const { edited, newSecrets = {}, onBack } = props;
  const plan = useQuery(
    (signal) => call('spec.plan', { spec: edited.spec, newSecrets, ...planBase(edited) }, signal),
    [edited],
  );
  return (
    <div class="service-form">
      <StepPanel title="What will happen">
        <QueryResult query={plan} what="the plan">
          {(made) => <Planned {...props} plan={made} />}
        </QueryResult>
        {plan.data === undefined && <BackButton onBack={onBack} />}
      </StepPanel>
      <section class="panel" aria-label="Changes to the spec">
        <h2>Changes to the spec</h2>
        <Diff text={edited.diff} label="YAML" />
      </section>
    </div>
  );
}

function BackButton({ onBack }: Pick<ChangeReviewProps, 'onBack'>): JSX.Element {
  return (
    <button type="button" class="button" onClick={onBack}>
      Back to the form
    </button>
  );
}

function Planned({
  edited,
  newSecrets = {},
  weakenedRules = [],
  accept,
  plan,
  reason: suggested,
  onBack,
  onApplied,
}: ChangeReviewProps & { plan: Plan }): JSX.Element {
  const { spec, ports = [] } = edited;
  const draftKey = `reason ${suggested}`;
  // A dialog keeps its fields itself.
  const isDone = useContext(DialogDraftContext) !== undefined;
  const [reason, setReason, restored] = useDraft(draftKey, () => suggested, { isDone });
  const [confirmed, setConfirmed] = useState(false);
  const [chosen, setChosen] = useState<RolloutStrategy>();
  const { busy, error, run } = useRequest();
  const check = useNodeCheck(spec, plan, { newSecrets, ...planBase(edited) });
  useEffect(() => void check.run(), []);
  const removals = (plan.losses ?? []).filter(({ kind }) => kind !== 'revert').map(({ text }) => text);
  const lostRules = [...lostRuleWords(plan.rollout.intended), ...weakenedRules];
  const mustConfirm = removals.length + lostRules.length > 0 || problemsOf(check.nodes).length > 0;
  const isBlocked = busy || check.done < check.total || (mustConfirm && !confirmed);
  const upgrades = plan.blueprints.map(({ service, after }) => `${service} gets the blueprint ${after}.`);
  const intended = intendedWords(plan.rollout.intended).map(sentence);
  const sentences = [...intended, ...actionSentences(check.nodes), ...ports.map(portSentence), ...upgrades];
  const { strategy, batches, promoteAfterMs } = plan.rollout;
  const promoteAfter = promoteAfterMs === null ? undefined : duration(promoteAfterMs);
  const order = chosen === undefined ? strategyWords(strategy, batches.length) : strategyWords(chosen);
  const submit = (event: Event) => {
    event.preventDefault();
    if (isBlocked) return;
    void run(async () => {
      const { revision } = await call('spec.apply', {
        spec,
        reason,
        ...editBase(edited),
        confirmed,
        ...(confirmed && plan.losses?.some(({ kind }) => kind === 'migration') && { pastMigrations: true }),
        newSecrets,
        ...(chosen && { strategy: chosen }),
        ...(accept && { accept }),
      });
      removeDraft(draftKey);
      onApplied(revision);
    });
  };
  return (
    <form class="form" onSubmit={submit}>
      <PlanWarnings warnings={[...edited.warnings, ...removals, ...plan.warnings.map(formWarning)]} />
      <LostRules texts={lostRules} />
      <ul class="plan-sentences">
        {sentences.map((text) => (
          <li key={text}>{text}</li>
        ))}
        <li>
          {batches.length === 0
            ? 'Nothing changes on any node.'
            : `${capitalized(order)}. ${failureSentence(plan.rollout)}`}
        </li>
      </ul>
      {plan.create && <PlannedCreations create={plan.create} />}
      <RenewedSecrets secrets={plan.secrets} />
      <PausesGit />
      <NodeCheckPanel check={check} disabled={busy} />
      <DraftNotice restored={restored} />
      {batches.flat().length > 1 && (
        <StrategyChoice value={chosen} onChange={setChosen} inSpec={{ strategy, promoteAfter }} />
      )}
      <ReasonField value={reason} onInput={setReason} />
      {mustConfirm && (
        <Checkbox checked={confirmed} onChange={setConfirmed}>
          Apply anyway
        </Checkbox>
      )}
      {error !== undefined && <ErrorNotice error={error} />}
      <div class="actions">
        <button type="submit" class="button primary" aria-disabled={isBlocked}>
          {busy ? 'Applying…' : 'Apply'}
        </button>
        <BackButton onBack={onBack} />
      </div>
    </form>
  );
}
