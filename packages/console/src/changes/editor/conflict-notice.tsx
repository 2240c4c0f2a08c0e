import type { RevisionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { type Draft, draft, isEdited } from '../../data/drafts/editor-draft.js';
import { Link } from '../../ui/link.js';
import { Notice } from '../../ui/notice.js';
import { RevisionDifference } from '../../ui/revision-difference.js';
import { Time } from '../../ui/text.js';

interface ConflictNoticeProps {
  readonly value: Draft;
  readonly newest: RevisionView;
  readonly reload: () => void;
  readonly onKeep: () => void;
}

/**
 * Says that a newer revision was committed since the edit began, and offers to load it or to keep the edit.
 */
export function ConflictNotice({ value, newest, reload, onKeep }: ConflictNoticeProps): JSX.Element {
  const [isExpanded, setIsExpanded] = useState(false);
  const keep = async () => {
    const { number, spec } = await call('revision.get', {});
    draft.set({ base: number, original: spec, text: value.text });
    onKeep();
  };
  return (
    <Notice
      tone="warn"
      urgent
      title={`${newest.author} has committed revision ${newest.number} in the meantime.`}
    >
      <p>
        <Time at={newest.createdAt} />
        {newest.reason === '' ? ', without a reason' : `: ${newest.reason}`}. Your text
        {value.base === 0 ? '' : ` is based on revision ${value.base} and`} doesn’t include this change.{' '}
        <Link to={`/revisions/${newest.number}`}>Revision {newest.number}</Link>
      </p>
      <div class="actions">
        <button
          type="button"
          class="button"
          aria-expanded={isExpanded}
          onClick={() => setIsExpanded(!isExpanded)}
        >
          Show changes
        </button>
        <button type="button" class="button" onClick={reload}>
          {isEdited(value) ? 'Discard edit, load' : 'Load'} revision {newest.number}
        </button>
        {isEdited(value) && (
          <button type="button" class="button" onClick={() => void keep()}>
            Keep my text, based on revision {newest.number}
          </button>
        )}
      </div>
      {isExpanded && <RevisionDifference from={value.base} to={newest.number} />}
    </Notice>
  );
}
