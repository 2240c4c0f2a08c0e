import type { RevisionCommit } from '@shoal/common';
import type { JSX } from 'preact';

/** The digits of a commit's id that Git and the controller's messages show. */
export const shortCommit = (id: string): string => id.slice(0, 7);

/** A Git commit on one line: id, subject and author. */
export function Commit({ commit: { id, subject, author } }: { commit: RevisionCommit }): JSX.Element {
  return (
    <>
      <code class="hash" title={id}>
        {shortCommit(id)}
      </code>{' '}
      <bdi>{subject}</bdi>{' '}
      <span class="muted">
        by <bdi>{author}</bdi>
      </span>
    </>
  );
}
