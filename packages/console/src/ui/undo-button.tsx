import type { RevisionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { useRights } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Dialog } from './dialog.js';
import { ErrorNotice } from './notice.js';
import { RestoreRevision } from './restore-revision.js';

interface UndoButtonProps {
  readonly revision: RevisionView;
  readonly small?: boolean;
  /** The dialog is open from the start. */
  readonly isAsked?: boolean;
}

/** Returns the services of a revision to what ran before it. Failed and running rollouts have their own buttons. */
export function UndoButton({
  revision,
  small = false,
  isAsked = false,
}: UndoButtonProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(isAsked);
  const { number, status, basedOn } = revision;
  const hasRun = status === 'active' || status === 'superseded';
  if (!may(useRights().role, 'operator') || !hasRun || basedOn === 0) return null;
  return (
    <>
      <button
        type="button"
        class={small ? 'button small' : 'button'}
        aria-label={`Undo revision ${number}`}
        onClick={() => setOpen(true)}
      >
        Undo…
      </button>
      {isOpen && <UndoDialog number={number} onClose={() => setOpen(false)} />}
    </>
  );
}

function UndoDialog({ number, onClose }: { number: number; onClose: () => void }): JSX.Element | null {
  const newest = useStore(cluster, (state) => state.newest?.number);
  // The previous number may be a revision that failed. The rollout knows which one ran.
  const { data, error } = useQuery((signal) => call('rollout.get', { revision: number }, signal), [number]);
  if (error !== undefined || data?.from === 0) {
    return (
      <Dialog title={`Revision ${number} can’t be undone`} onClose={onClose}>
        {error === undefined ? (
          <p>Nothing ran before it. Remove its services instead.</p>
        ) : (
          <ErrorNotice error={error} />
        )}
        <button type="button" class="button" onClick={onClose}>
          Close
        </button>
      </Dialog>
    );
  }
  if (data === undefined || newest === undefined) return null;
  const { from, services = [], settings = false } = data;
  // A change of something that no rollout owns, such as `rollout` itself, only comes back with the whole spec.
  const own = services.length > 0 || settings ? { services, settings } : {};
  return <RestoreRevision revision={from} undoes={number} {...{ newest, onClose, ...own }} />;
}
