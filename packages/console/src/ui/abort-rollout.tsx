import type { RolloutAction, RolloutView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { count } from '../data/lib/format.js';
import { Dialog } from './dialog.js';
import { ErrorNotice } from './notice.js';
import type { RolloutRequests } from './rollout-actions.js';

interface AbortRolloutProps {
  readonly rollout: RolloutView;
  readonly action: RolloutAction;
  readonly requests: RolloutRequests;
  readonly onClose: () => void;
}

/** Confirms that a rollout is stopped, and asks what happens to the nodes that it changed. */
export function AbortRollout({ rollout, action, requests, onClose }: AbortRolloutProps): JSX.Element {
  const [keep, setKeep] = useState(action === 'keep');
  const { busy, error, send } = requests;
  const { revision } = rollout;
  const submit = async (event: Event) => {
    event.preventDefault();
    if (await send(action, keep)) onClose();
  };
  return (
    <Dialog title={titles(revision)[action] ?? ''} onClose={onClose} closable={busy === undefined}>
      <form class="form" onSubmit={(event) => void submit(event)}>
        {action === 'abort' && (
          <fieldset class="choices">
            <legend class="visually-hidden">Changed nodes</legend>
            <label>
              <input type="radio" name="keep" checked={!keep} onChange={() => setKeep(false)} />
              <span>
                <strong>Roll back the changes</strong>
                <span class="hint">{rollbackHint(rollout)}</span>
              </span>
            </label>
            <label>
              <input type="radio" name="keep" checked={keep} onChange={() => setKeep(true)} />
              <span>
                <strong>Leave the nodes as they are</strong>
                <span class="hint">
                  Nodes that run revision {revision} keep it. The others stay on their current revision, so
                  the cluster is mixed until the next change.
                </span>
              </span>
            </label>
          </fieldset>
        )}
        {action === 'undo' && <p>{rollbackHint(rollout)}</p>}
        {action === 'keep' && (
          <p>
            Nodes in progress finish. Nodes that haven’t rolled back yet keep revision {revision}, so the
            cluster is mixed until the next change.
          </p>
        )}
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="dialog-actions">
          <button type="button" class="button" onClick={onClose} disabled={busy !== undefined}>
            Back
          </button>
          <button type="submit" class="button danger" disabled={busy !== undefined}>
            {busy === undefined ? submitLabel(action, keep) : 'Sending…'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

const titles = (revision: number): Partial<Record<RolloutAction, string>> => ({
  abort: `Abort the rollout of revision ${revision}?`,
  undo: `Roll back revision ${revision}?`,
  keep: `Stop rolling back revision ${revision}?`,
});

function submitLabel(action: RolloutAction, keep: boolean): string {
  if (action === 'undo') return 'Roll back';
  if (action === 'keep') return 'Stop rollback';
  return keep ? 'Abort and keep changes' : 'Abort and roll back';
}

/** What a rollback does to the nodes of this rollout. */
function rollbackHint({ nodes, revision }: RolloutView): string {
  const changed = nodes.filter(({ startedAt }) => startedAt !== null);
  const fresh = changed.filter(({ previous }) => previous === 0).length;
  const back = changed.length - fresh;
  const words = [
    back > 0
      ? `${count(back, 'node')} ${back === 1 ? 'returns to its previous revision' : 'return to their previous revisions'}.`
      : '',
    fresh > 0
      ? `${count(fresh, 'node')} ran nothing before and ${fresh === 1 ? 'keeps' : 'keep'} revision ${revision}.`
      : '',
  ].filter((text) => text !== '');
  return words.length === 0 ? 'No nodes have changed yet.' : words.join(' ');
}
