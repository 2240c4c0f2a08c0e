import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { Notice } from './notice.js';

/** Warns before a change by hand, if the cluster follows a branch. */
export function PausesGit(): JSX.Element | null {
  const source = useQuery((signal) => call('git.get', {}, signal), []).data?.source;
  if (source?.paused !== null) return null;
  return (
    <Notice tone="warn" title="This change pauses following Git">
      <p>
        The cluster follows the branch <code>{source.branch}</code>. New commits will wait until someone
        resumes. You’ll find the change as a patch under Changes, Git.
      </p>
    </Notice>
  );
}
