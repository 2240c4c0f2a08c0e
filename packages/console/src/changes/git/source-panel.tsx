import type { GitPause, GitSourceView } from '@shoal/common';
import { rightsText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { withFullStop } from '../../data/lib/format.js';
import { duration } from '../../data/lib/time.js';
import { CopyButton } from '../../ui/copy-button.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Time } from '../../ui/text.js';

/** Why no commits arrive: the last fetch failed, or following is paused. */
export function SourceProblems({ source: { problem, paused } }: { source: GitSourceView }): JSX.Element {
  return (
    <>
      {problem !== null && (
        <Notice tone="bad" title="The branch can’t be fetched">
          <p>{withFullStop(problem.text)}</p>
        </Notice>
      )}
      {paused !== null && (
        <Notice tone="warn" title="Following is paused">
          <p>
            <PauseCause {...paused} /> <Time at={paused.at} />. New commits wait until someone resumes.
          </p>
        </Notice>
      )}
    </>
  );
}

function PauseCause({ cause, by, revision }: GitPause): JSX.Element {
  if (cause === 'restore') return <>A backup was restored</>;
  if (cause === 'request') return <>{by} paused it</>;
  return (
    <>
      {by} made <Link to={`/revisions/${revision}`}>revision {revision}</Link> by hand
    </>
  );
}

/** Where the commits come from, and what they may do. */
export function SourcePanel({ source }: { source: GitSourceView }): JSX.Element {
  const { url, branch, folder, environment, intervalMs, hasWebhook, hostKey, deployKey } = source;
  const facts: Fact[] = [
    ['Repository', <code key="url">{url}</code>],
    ['Branch', branch],
    ['Folder', folder || 'the repository’s root'],
    ['Environment', environment || 'none'],
    ['Checked', `every ${duration(intervalMs)}${hasWebhook ? ', and at each webhook call' : '; no webhook'}`],
    ['Last fetched', <Time key="fetched" at={source.fetchedAt} none="not yet" />],
    ['Rights', rightsText(source)],
    ['Signed commits', source.requiresSignature ? 'required' : 'not required'],
  ];
  if (hostKey !== null) facts.push(['Host key', <code key="host">{hostKey.fingerprint}</code>]);
  if (deployKey !== null) {
    facts.push([
      'Deploy key',
      <>
        <code>{deployKey}</code> <CopyButton text={deployKey} label="Copy key" />
      </>,
    ]);
  }
  return (
    <Section title="Source" class="maintenance">
      <FactList facts={facts} />
      <p class="hint">
        An admin can change this with <code>shoal git follow</code>.
      </p>
    </Section>
  );
}
