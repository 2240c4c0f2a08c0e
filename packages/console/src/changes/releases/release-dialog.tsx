import type { ApplyResult } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { navigate } from '../../data/state/router.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { PausesGit } from '../../ui/pauses-git.js';
import { ReasonField } from '../../ui/reason-field.js';
import { useWayBack } from '../../ui/use-way-back.js';

interface ReleaseDialogProps {
  readonly title: string;
  readonly action: string;
  /** The reason may be empty. Undefined: the form isn't complete. */
  readonly commit: ((reason: string, pastMigrations: boolean) => Promise<ApplyResult>) | undefined;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Commits a release of one service, and opens its rollout. */
export function ReleaseDialog({ commit, children, ...dialog }: ReleaseDialogProps): JSX.Element {
  const [reason, setReason] = useState('');
  const [isUnchanged, setUnchanged] = useState(false);
  const wayBack = useWayBack();
  const submit = async () => {
    setUnchanged(false);
    const result = commit && (await wayBack.send((isAccepted) => commit(reason, isAccepted)));
    if (result?.changed) navigate(`/rollouts/${result.revision}`);
    else setUnchanged(result !== undefined);
  };
  return (
    <FormDialog {...dialog} disabled={commit === undefined} submit={submit}>
      {children}
      <PausesGit />
      <ReasonField value={reason} onInput={setReason} />
      {wayBack.checkbox}
      {isUnchanged && <p role="status">The service already has this release. Nothing was committed.</p>}
    </FormDialog>
  );
}
