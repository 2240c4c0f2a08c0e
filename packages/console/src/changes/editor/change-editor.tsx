import type { Plan, RevisionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { type Draft, draft, isEdited } from '../../data/drafts/editor-draft.js';
import { type ClusterState, cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Checkbox } from '../../ui/checkbox.js';
import { ApplyDialog } from './apply-dialog.js';
import { ConflictNotice } from './conflict-notice.js';
import { PlanView } from './plan-view.js';
import { SpecEditor } from './spec-editor.js';
import { SpecProblems } from './spec-problems.js';

interface ChangeEditorProps {
  readonly value: Draft;
  readonly reload: () => void;
}

/** Edits the spec, shows the plan, and applies it. Any edit discards the plan. */
export function ChangeEditor({ value, reload }: ChangeEditorProps): JSX.Element {
  const [onNodes, setOnNodes] = useState(false);
  const [applying, setApplying] = useState(false);
  const { plan, error, busy, request, clear } = usePlan(value, onNodes);
  const newest = useStore(cluster, (state) => state.newest);
  const newer: RevisionView | undefined = newest !== null && newest.number > value.base ? newest : undefined;
  const baseStatus = useStore(cluster, (state) => baseStatusOf(value.base, state));
  return (
    <>
      {newer !== undefined && <ConflictNotice value={value} newest={newer} reload={reload} onKeep={clear} />}
      <p class="base muted">
        {value.base === 0 ? 'First revision' : `Based on revision ${value.base}${baseStatus}`}
        {isEdited(value) ? ', edited' : ''}
        {isEdited(value) && (
          <button type="button" class="button small quiet" onClick={reload}>
            Discard changes
          </button>
        )}
      </p>
      <SpecEditor
        value={value.text}
        problems={error?.problems ?? noProblems}
        onChange={(text) => {
          draft.set({ ...value, text });
          clear();
        }}
        onPlan={() => void request()}
      />
      <div class="editor-actions">
        <button type="button" class="button primary" disabled={busy} onClick={() => void request()}>
          {busy ? 'Planning…' : 'Plan'}
        </button>
        <Checkbox checked={onNodes} onChange={setOnNodes}>
          Include a dry run on the nodes
        </Checkbox>
      </div>
      <div role="status" class="visually-hidden">
        {plan !== undefined && 'The plan is ready.'}
      </div>
      {error !== undefined && <SpecProblems error={error} />}
      {plan !== undefined && (
        <PlanView plan={plan} stale={newer !== undefined} onApply={() => setApplying(true)} />
      )}
      {applying && plan !== undefined && (
        <ApplyDialog value={value} plan={plan} onClose={() => setApplying(false)} />
      )}
    </>
  );
}

/** A note if the edit is based on the newest revision and that has failed or was aborted. */
function baseStatusOf(base: number, { newest, status }: ClusterState): string {
  if (newest === null || newest.number !== base) return '';
  if (newest.status !== 'failed' && newest.status !== 'aborted') return '';
  const running = status?.revision.running ?? 0;
  return ` (${newest.status}${running > 0 ? `; nodes run ${running}` : ''})`;
}

const noProblems = [] as const;

function usePlan(value: Draft, onNodes: boolean) {
  const [plan, setPlan] = useState<Plan>();
  const [error, setError] = useState<ApiError>();
  const [busy, setBusy] = useState(false);
  const clear = () => {
    setPlan(undefined);
    setError(undefined);
  };
  const request = async () => {
    clear();
    setBusy(true);
    try {
      const result = await call('spec.plan', { spec: value.text, file: 'cluster.yaml', onNodes });
      // Ignore the plan if the text has changed meanwhile.
      if (draft.get()?.text === value.text) setPlan(result);
    } catch (thrown) {
      setError(ApiError.from(thrown));
    } finally {
      setBusy(false);
    }
  };
  return { plan, error, busy, request, clear };
}
