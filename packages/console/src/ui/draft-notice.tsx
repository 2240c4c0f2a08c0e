import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { type DialogInput, dialogKeyPrefix, openDialogs } from '../data/drafts/dialog-draft.js';
import { drafts, removeDraft } from '../data/drafts/drafts.js';
import type { RestoredDraft } from '../data/drafts/use-draft.js';
import { useStore } from '../data/state/store.js';

/** Announces a restored draft, and offers to discard it. */
export function DraftNotice(props: {
  restored: RestoredDraft | undefined;
  children?: ComponentChildren;
}): JSX.Element | null {
  const { restored, children } = props;
  if (restored === undefined) return null;
  return (
    <div class="draft-notice tone-busy" role="status">
      <p>
        <strong>Your draft was restored.</strong>
        {restored.hasGaps && ' Files, and values that could be secrets, weren’t stored. Enter them again.'}
        {children}
      </p>
      <button type="button" class="button small" onClick={restored.discard}>
        Discard draft
      </button>
    </div>
  );
}

/** The dialogs of the current page that have a draft, and are closed. */
export function InterruptedDialogs(): JSX.Element {
  const open = useStore(openDialogs);
  const closed = [...useStore(drafts)].filter(
    ([key]) => key.startsWith(dialogKeyPrefix()) && !open.includes(key),
  );
  return (
    <>
      {closed.map(([key, { value }]) => (
        <InterruptedDialog key={key} input={value as DialogInput} discard={() => removeDraft(key)} />
      ))}
    </>
  );
}

function InterruptedDialog({ input, discard }: { input: DialogInput; discard: () => void }): JSX.Element {
  const [isMissing, setMissing] = useState(false);
  const reopen = () => {
    const [opener, ...others] = [...document.querySelectorAll('button')].filter(
      ({ textContent, disabled }) => textContent !== '' && textContent === input.opener && !disabled,
    );
    if (opener === undefined || others.length > 0) setMissing(true);
    else opener.click();
  };
  return (
    <div class="draft-notice tone-busy" role="status">
      <p>
        <strong>You have a draft:</strong> {input.title}
        {isMissing && '. Open that dialog again to get it back.'}
      </p>
      <button type="button" class="button small" onClick={reopen}>
        Continue
      </button>
      <button type="button" class="button small quiet" onClick={discard}>
        Discard draft
      </button>
    </div>
  );
}
