import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Commits } from '../changes/git/commits.js';
import { FollowHelp } from '../changes/git/follow-help.js';
import { PatchPanel } from '../changes/git/patch-panel.js';
import { SourceActions } from '../changes/git/source-actions.js';
import { SourcePanel, SourceProblems } from '../changes/git/source-panel.js';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { refreshStatus } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';

/** The branch that the cluster follows: the commit that runs, the one that waits, and why. */
export function GitPage({ user }: PageProps): JSX.Element {
  const [round, setRound] = useState(0);
  const { data, error } = usePoll((signal) => call('git.get', {}, signal), 2_000, [round]);
  const source = data?.source;
  const mayAct = may(user.role, 'operator') && user.scope === undefined;
  const onChanged = () => {
    setRound((value) => value + 1);
    void refreshStatus();
  };
  return (
    <Page title="Git" actions={source && mayAct && <SourceActions source={source} onChanged={onChanged} />}>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the Git source" />}
      {source === null && <FollowHelp />}
      {source && (
        <>
          <SourceProblems source={source} />
          <Commits source={source} onChanged={mayAct ? onChanged : undefined} />
          {source.paused !== null && mayAct && <PatchPanel source={source} />}
          <SourcePanel source={source} />
        </>
      )}
    </Page>
  );
}
