import type { RevisionView } from '@shoal/common';
import { serviceOfChange } from '@shoal/common/words';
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
  const { data, error } = useQuery(
    async (signal) => {
      // The previous number may be a revision that failed. The rollout knows which one ran.
      const { from, isPartial, services = [] } = await call('rollout.get', { revision: number }, signal);
      const diff = isPartial ? undefined : await call('revision.diff', { from, to: number }, signal);
      return { from, services, hasSettings: diff?.changes.some((change) => !serviceOfChange(change)) };
    },
    [number],
  );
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
  // Only the whole spec brings back settings outside of services. It takes nothing else along if nothing has followed.
  const isWhole = data.services.length === 0 || (data.hasSettings && number === newest);
  const services = isWhole ? undefined : data.services;
  return <RestoreRevision revision={data.from} undoes={number} {...{ newest, services, onClose }} />;
}
