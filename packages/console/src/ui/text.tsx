import type { JSX } from 'preact';
import { shortHash } from '../data/lib/format.js';
import { absoluteTime, hourAndMinute, isoTime, lasting, relativeTime } from '../data/lib/time.js';
import { clock } from '../data/state/clock.js';
import { useStore } from '../data/state/store.js';

/** A time relative to now, with the exact time on hover. */
export function Time({ at, none = '–' }: { at: number | null | undefined; none?: string }): JSX.Element {
  const now = useStore(clock);
  if (!at || isoTime(at) === undefined) return <span class="muted">{none}</span>;
  return (
    <time dateTime={isoTime(at)} title={absoluteTime(at)}>
      {relativeTime(at, now)}
    </time>
  );
}

/** How long something has lasted, with its start on hover. */
export function Lasting({ since }: { since: number }): JSX.Element {
  const now = useStore(clock);
  return <span title={`since ${absoluteTime(since)}`}>{lasting(since, now)}</span>;
}

/** When something was last known: `, as of 14:03`. Empty if that is unknown. */
export function AsOf({ at }: { at: number | null }): JSX.Element | null {
  const now = useStore(clock);
  if (at === null) return null;
  return (
    <>
      , as of{' '}
      <time dateTime={isoTime(at)} title={absoluteTime(at)}>
        {hourAndMinute(at, now)}
      </time>
    </>
  );
}

/** A short hash, with the full one on hover. */
export function Hash({ hash }: { hash: string | undefined }): JSX.Element {
  if (hash === undefined || hash === '') return <span class="muted">–</span>;
  return (
    <code class="hash" title={hash}>
      {shortHash(hash)}
    </code>
  );
}
