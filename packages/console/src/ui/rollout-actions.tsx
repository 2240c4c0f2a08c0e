import type { OperationInput, RolloutAction, RolloutView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../data/api/api-error.js';
import { call } from '../data/api/operations.js';
import { updateRollout } from '../data/state/cluster.js';
import { AbortRollout } from './abort-rollout.js';
import { MigrateAnyway } from './migrate-anyway.js';

/** Operations on a rollout: `rollout.pause`, ... */
type Operation = 'pause' | 'resume' | 'promote' | 'retry' | 'abort';

const labels: Readonly<Record<RolloutAction, { readonly idle: string; readonly busy: string }>> = {
  promote: { idle: 'Promote', busy: 'Promoting…' },
  resume: { idle: 'Resume', busy: 'Resuming…' },
  retry: { idle: 'Retry', busy: 'Retrying…' },
  pause: { idle: 'Pause', busy: 'Pausing…' },
  abort: { idle: 'Abort…', busy: 'Aborting…' },
  undo: { idle: 'Roll back…', busy: 'Rolling back…' },
  keep: { idle: 'Stop rollback…', busy: 'Stopping…' },
};

/** Actions without a confirmation. */
const immediate: ReadonlySet<RolloutAction> = new Set(['promote', 'resume', 'retry', 'pause']);

/** The state of requests to change a rollout. */
export interface RolloutRequests {
  readonly busy: RolloutAction | undefined;
  readonly error: ApiError | undefined;
  /** The error belongs on the page: the action has no dialog that could show it. */
  readonly isOnPage: boolean;
  /** Resolves to true if the controller accepted it. */
  readonly send: (action: RolloutAction, keep?: boolean) => Promise<boolean>;
  /** Clears the error. */
  readonly clear: () => void;
}

/** Sends requests to change a rollout, one at a time. */
export function useRolloutRequests(revision: number): RolloutRequests {
  const [busy, setBusy] = useState<RolloutAction>();
  const [error, setError] = useState<ApiError>();
  const [isOnPage, setIsOnPage] = useState(true);
  const send = async (action: RolloutAction, keep = action === 'keep'): Promise<boolean> => {
    setBusy(action);
    setIsOnPage(immediate.has(action));
    setError(undefined);
    try {
      const operation: Operation = immediate.has(action) ? (action as Operation) : 'abort';
      const input: OperationInput<'rollout.abort'> = keep ? { revision, keep } : { revision };
      await updateRollout(call(`rollout.${operation}`, input));
      return true;
    } catch (thrown) {
      setError(ApiError.from(thrown));
      return false;
    } finally {
      setBusy(undefined);
    }
  };
  return { busy, error, isOnPage, send, clear: () => setError(undefined) };
}

/** Never the advice: after a failure, the change has to be corrected first. */
const secondary: ReadonlySet<RolloutAction> = new Set(['pause', 'retry']);

interface RolloutActionsProps {
  readonly rollout: RolloutView;
  readonly requests: RolloutRequests;
}

/** Buttons for everything that an operator can do with the rollout now. */
export function RolloutActions({ rollout, requests }: RolloutActionsProps): JSX.Element {
  const [confirming, setConfirming] = useState<RolloutAction>();
  const { busy, send } = requests;
  return (
    <>
      {rollout.possible.map((action, index) => (
        <button
          key={action}
          type="button"
          class={`button ${immediate.has(action) ? (index === 0 && !secondary.has(action) ? 'primary' : '') : 'danger'}`}
          disabled={busy !== undefined}
          onClick={() => {
            requests.clear();
            if (immediate.has(action)) void send(action);
            else setConfirming(action);
          }}
        >
          {busy === action ? labels[action].busy : labels[action].idle}
        </button>
      ))}
      <MigrateAnyway rollout={rollout} />
      {confirming !== undefined && (
        <AbortRollout
          rollout={rollout}
          action={confirming}
          requests={requests}
          onClose={() => {
            requests.clear();
            setConfirming(undefined);
          }}
        />
      )}
    </>
  );
}
