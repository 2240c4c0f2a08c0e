import type { GitSourceView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Checkbox } from '../../ui/checkbox.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { ErrorNotice } from '../../ui/notice.js';

interface SourceActionsProps {
  readonly source: GitSourceView;
  readonly onChanged: () => void;
}

/** Fetches the branch now, and pauses or resumes following it. */
export function SourceActions({ source, onChanged }: SourceActionsProps): JSX.Element {
  const { busy, error, run } = useRequest();
  const check = () => busy || void run(() => call('git.sync', {}).then(onChanged));
  return (
    <>
      <button type="button" class="button small" aria-disabled={busy} onClick={check}>
        {busy ? 'Checking…' : 'Check now'}
      </button>
      {source.paused === null ? (
        <DialogButton label="Pause" subject="following" submit={() => call('git.pause', {}).then(onChanged)}>
          <p>New commits wait until someone resumes. A rollout in progress continues.</p>
        </DialogButton>
      ) : (
        <Resume source={source} onChanged={onChanged} />
      )}
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}

function Resume({ source, onChanged }: SourceActionsProps): JSX.Element {
  const [discard, setDiscard] = useState(false);
  const resume = () => call('git.resume', { discard }).then(onChanged);
  return (
    <DialogButton label="Resume" subject="following" submit={resume}>
      <p>
        Shoal rolls out the newest commit of <code>{source.branch}</code>, and later ones.
      </p>
      <Checkbox checked={discard} onChange={setDiscard}>
        Discard changes by hand that aren’t in the branch
      </Checkbox>
    </DialogButton>
  );
}
