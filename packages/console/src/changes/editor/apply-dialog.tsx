import type { Plan, RolloutStrategy } from '@shoal/common';
import { lostRuleWords, strategyWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { type Draft, draft } from '../../data/drafts/editor-draft.js';
import { count } from '../../data/lib/format.js';
import { readNewestRevision } from '../../data/state/cluster.js';
import { navigate } from '../../data/state/router.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Dialog, DialogActions } from '../../ui/dialog.js';
import { DrainedNodes } from '../../ui/drained-nodes.js';
import { LostRules } from '../../ui/lost-rules.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { PausesGit } from '../../ui/pauses-git.js';
import { ReasonField } from '../../ui/reason-field.js';
import { StrategyField } from '../../ui/strategy-field.js';
import { NodeCheckPanel, problemsOf, useNodeCheck } from './node-check.js';
import { failureSentence } from './planned-rollout.js';

interface ApplyDialogProps {
  readonly value: Draft;
  readonly plan: Plan;
  readonly onClose: () => void;
}

/** Asks for a reason, commits the revision, and opens its rollout. */
export function ApplyDialog({ value, plan, onClose }: ApplyDialogProps): JSX.Element {
  const [reason, setReason] = useState('');
  const [strategyOverride, setStrategyOverride] = useState<RolloutStrategy>();
  const [error, setError] = useState<ApiError>();
  const [unchanged, setUnchanged] = useState(false);
  const [busy, setBusy] = useState(false);
  const [isConfirmed, setIsConfirmed] = useState(false);
  const check = useNodeCheck(value.text, plan);
  // The editor starts from the newest revision, so its user has seen the changes of others.
  const removals = (plan.losses ?? []).filter(({ kind }) => kind !== 'revert').map(({ text }) => text);
  const lostRules = lostRuleWords(plan.rollout.intended);
  const mustConfirm = problemsOf(check.nodes).length + removals.length + lostRules.length > 0;
  const { strategy, batches } = plan.rollout;
  const affected = plan.nodes.filter(({ action }) => action !== 'same').map(({ node }) => node);
  const specStrategy = strategyWords(strategy, batches.length);
  const submit = async (event: Event) => {
    event.preventDefault();
    setBusy(true);
    setError(undefined);
    try {
      const change = {
        spec: value.text,
        file: 'cluster.yaml',
        reason,
        basedOn: value.base,
        confirmed: isConfirmed,
        ...(isConfirmed && plan.losses?.some(({ kind }) => kind === 'migration') && { pastMigrations: true }),
      };
      const input = strategyOverride === undefined ? change : { ...change, strategy: strategyOverride };
      const { revision, changed } = await call('spec.apply', input);
      if (!changed) return setUnchanged(true);
      // A change from a form leaves the editor's own draft alone.
      if (draft.get()?.text === value.text) draft.set(undefined);
      navigate(`/rollouts/${revision}`);
    } catch (thrown) {
      setError(ApiError.from(thrown));
      // After a conflict, the page behind the dialog shows the newer revision.
      if (ApiError.from(thrown).code === 'conflict') readNewestRevision().catch(() => undefined);
    } finally {
      setBusy(false);
    }
  };
  return (
    <Dialog title="Apply this change?" onClose={onClose} closable={!busy}>
      <form class="form" onSubmit={(event) => void submit(event)}>
        <p>
          This changes {count(plan.changes.length, 'value')} on {count(affected.length, 'node')},{' '}
          {strategyOverride === undefined ? specStrategy : strategyWords(strategyOverride)}.{' '}
          {failureSentence(plan.rollout)}
        </p>
        {removals.length > 0 && (
          <Notice
            tone="warn"
            title={
              plan.losses?.some(({ kind }) => kind === 'removal')
                ? 'This change stops services'
                : 'This change can break services'
            }
          >
            {removals.map((text) => (
              <p key={text}>{text}</p>
            ))}
          </Notice>
        )}
        <LostRules texts={lostRules} />
        <PausesGit />
        <DrainedNodes among={affected} />
        <NodeCheckPanel check={check} disabled={busy} />
        {error !== undefined && <ErrorNotice error={error} />}
        {unchanged && <p role="status">The cluster already runs this. Nothing was committed.</p>}
        <StrategyField
          value={strategyOverride}
          onChange={setStrategyOverride}
          specDefault={`As in the spec: ${specStrategy}`}
        />
        <ReasonField value={reason} onInput={setReason} />
        {mustConfirm && (
          <Checkbox checked={isConfirmed} onChange={setIsConfirmed}>
            Apply anyway
          </Checkbox>
        )}
        <DialogActions busy={busy} disabled={mustConfirm && !isConfirmed} onCancel={onClose}>
          {busy ? 'Applying…' : 'Apply'}
        </DialogActions>
      </form>
    </Dialog>
  );
}
