import { differencesOf } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { Changes, Diff } from './diff.js';
import { ErrorNotice } from './notice.js';
import { Loading } from './page.js';

interface RevisionDifferenceProps {
  readonly from: number;
  readonly to: number;
  /** Only their values, without the text. */
  readonly services?: readonly string[] | undefined;
}

/** The changes between two revisions: values first, then the text. */
export function RevisionDifference({ from, to, services: only }: RevisionDifferenceProps): JSX.Element {
  const { data, error } = useQuery((signal) => call('revision.diff', { from, to }, signal), [from, to]);
  if (error !== undefined) return <ErrorNotice error={error} />;
  if (data === undefined) return <Loading what="the changes" />;
  const { changes, secrets } = differencesOf(data, only);
  return (
    <>
      <Changes changes={changes} />
      {secrets.length > 0 && (
        <ul class="changes">
          {secrets.map(({ name, services, before, after }) => (
            <li key={name} class="change-changed">
              <span class="change-kind">changed</span>
              <code>secret {name}</code>
              <span class="muted">
                {services.join(', ')}; version {before.slice(0, 12)} → {after.slice(0, 12)}
              </span>
            </li>
          ))}
        </ul>
      )}
      {!only && <Diff text={data.text} label={`Changes from revision ${from} to ${to}`} />}
    </>
  );
}
