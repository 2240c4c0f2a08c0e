import type { Notice, ServiceSummary } from '@shoal/common';
import type { JSX } from 'preact';
import { count, withFullStop } from '../../data/lib/format.js';
import { noticeParts } from '../../data/lib/notices.js';
import { hourAndMinute, relativeTime } from '../../data/lib/time.js';
import { clock } from '../../data/state/clock.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { FailureDetails } from '../../ui/failure.js';
import { Icon } from '../../ui/icon.js';
import { Link } from '../../ui/link.js';
import { NoticeList, NoticeOrigin } from '../../ui/notice-list.js';
import { NoticeText } from '../../ui/notice-text.js';
import { Time } from '../../ui/text.js';
import type { Verdict } from './verdict.js';

/** One sentence: all is well, or the most severe problem. */
export function VerdictTitle({ verdict: { tone, first } }: { verdict: Verdict }): JSX.Element {
  return (
    <>
      <Icon name={tone === 'good' ? 'check' : 'alert'} />
      <span>{first === undefined ? 'Everything is fine' : withFullStop(noticeParts(first).what)}</span>
    </>
  );
}

const mostNotices = 4;

/** Further causes are above the map, and all else is below it. */
function placeNotices({ others, alsoCauses }: Verdict): Record<'above' | 'below', readonly Notice[]> {
  const above = alsoCauses.slice(0, 2);
  return { above, below: others.filter((notice) => !above.includes(notice)) };
}

interface VerdictDetailsProps {
  readonly verdict: Verdict;
  /** undefined: not known yet. */
  readonly services: readonly ServiceSummary[] | undefined;
}

/** What to do about the problem, and the last change. It is short, so that the map stays in view. */
export function VerdictDetails({ verdict, services }: VerdictDetailsProps): JSX.Element {
  const { first } = verdict;
  const { above, below } = placeNotices(verdict);
  return (
    <div class="verdict-details">
      {first === undefined ? <Size services={services} /> : <Beginning problem={first} />}
      <LastChange problem={first} />
      {first !== undefined && (
        <p class="verdict-actions">
          <NoticeText notice={{ text: '', actions: first.actions }} /> <NoticeOrigin notice={first} plain />
        </p>
      )}
      {below.length > 0 && <a href="#notices">{count(below.length, first ? 'other notice' : 'notice')}</a>}
      <NoticeList notices={above} />
    </div>
  );
}

/** What the headline has no room for: the output of a failed change, and the other notices. */
export function OtherNotices({ verdict }: { verdict: Verdict }): JSX.Element {
  const { first } = verdict;
  const { below } = placeNotices(verdict);
  const more = below.slice(mostNotices);
  return (
    <section id="notices" class="panel" aria-label="Notices">
      {first !== undefined && <FailedChange problem={first} />}
      <NoticeList notices={below.slice(0, mostNotices)} />
      {more.length > 0 && (
        <details>
          <summary>{count(more.length, 'more notice')}</summary>
          <NoticeList notices={more} />
        </details>
      )}
    </section>
  );
}

function Size({ services }: Pick<VerdictDetailsProps, 'services'>): JSX.Element {
  const nodes = useStore(cluster, (state) => state.nodes.size);
  return (
    <p>
      {services !== undefined && `${count(services.length, 'service')} on `}
      {count(nodes, 'node')}
    </p>
  );
}

/** Since when there is the problem, and what the controller knows about its cause. */
function Beginning({ problem }: { problem: Notice }): JSX.Element | null {
  const now = useStore(clock);
  const { since, more } = noticeParts(problem);
  if (since === undefined && more !== '') return <strong>{withFullStop(more)}</strong>;
  if (since === undefined) return problem.at === null ? null : <Time at={problem.at} />;
  return (
    <p>
      <strong>Since {hourAndMinute(since, now)}</strong>, {relativeTime(since, now)}.{' '}
      {more !== '' && <strong>{withFullStop(more)}</strong>}
    </p>
  );
}

/** The details of a change that failed, from the node that the problem is about, or the first of its rollout. */
function FailedChange({ problem: { code, subject } }: { problem: Notice }): JSX.Element | null {
  const node = useStore(cluster, ({ nodes }) => {
    if (code === 'node-failed' || code === 'change-rejected') return nodes.get(subject.name);
    if (code !== 'rollout-failed') return undefined;
    return [...nodes.values()].find(({ failed }) => String(failed?.revision) === subject.name);
  });
  if (node?.failed == null) return null;
  const { failure, revision } = node.failed;
  return <FailureDetails failure={failure} revision={revision} previous={node.running?.revision ?? 0} />;
}

/** The newest revision. */
function LastChange({ problem }: { problem: Notice | undefined }): JSX.Element | null {
  const newest = useStore(cluster, (state) => state.newest);
  if (newest === null) return null;
  const cause = problem?.actions.find(({ code }) => code === 'revision-diff');
  // The title already names the change that may be the reason. A later one would only mislead.
  if (cause !== undefined && cause.link !== `/revisions/${newest.number}`) return null;
  const about = newest.reason || newest.summary?.text;
  return (
    <p>
      {'Last change: '}
      <Link to={`/revisions/${newest.number}`}>revision {newest.number}</Link>
      {` by ${newest.author}, `}
      <Time at={newest.createdAt} />
      {newest.status === 'failed' && ' (failed)'}
      {about !== undefined && `: ${about}`}
    </p>
  );
}
