import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useBaseRevision } from '../../data/state/use-base-revision.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Changes } from '../../ui/diff.js';
import { Notice } from '../../ui/notice.js';
import { QueryResult } from '../../ui/query-result.js';
import { RowButton } from '../../ui/row-button.js';
import { PlanWarnings } from '../editor/planned-rollout.js';
import { ReleaseDialog } from './release-dialog.js';

interface RollBackProps {
  readonly service: string;
  /** The revision to return to. */
  readonly revision: number;
}

/** Returns one service to an earlier release. */
export function RollBackButton({
  service,
  revision,
  inRow = false,
}: RollBackProps & { inRow?: boolean }): JSX.Element | null {
  // A release that ends while the dialog is open doesn't change its target.
  const [target, setTarget] = useState<number>();
  if (!may(useRights().role, 'operator')) return null;
  const open = () => setTarget(revision);
  return (
    <>
      {inRow ? (
        <RowButton label="Restore" subject={`revision ${revision}`} onClick={open} />
      ) : (
        <button type="button" class="button" onClick={open}>
          Roll back…
        </button>
      )}
      {target !== undefined && (
        <RollBackDialog service={service} revision={target} onClose={() => setTarget(undefined)} />
      )}
    </>
  );
}

function RollBackDialog({
  service,
  revision,
  onClose,
}: RollBackProps & { onClose: () => void }): JSX.Element {
  const plan = useQuery((signal) => call('release.plan', { service, revision }, signal), []);
  const base = useBaseRevision();
  const [isAccepted, setAccepted] = useState(false);
  const harms = plan.data ? [...plan.data.migrations, ...plan.data.oldSecrets] : [];
  const isReady = plan.data !== undefined && (harms.length === 0 || isAccepted);
  const commit = (reason: string, isAcceptedLater: boolean) => {
    const goesBack = isAccepted || isAcceptedLater;
    const accepted = { pastMigrations: goesBack, oldSecrets: goesBack };
    return call('release.restore', {
      service,
      revision,
      ...base,
      ...accepted,
      ...(reason !== '' && { reason }),
    });
  };
  return (
    <ReleaseDialog
      title={`Roll ${service} back to revision ${revision}?`}
      action="Roll back"
      commit={isReady ? commit : undefined}
      onClose={onClose}
    >
      <p>It gets the release and the settings that it had then. Other services keep theirs.</p>
      <QueryResult query={plan} what="the changes">
        {({ changes, secrets, migrations, warnings }) => (
          <>
            <PlanWarnings warnings={warnings} />
            <Changes changes={changes} />
            {secrets.length > 0 && (
              <p>These secrets change too: {secrets.map(({ name }) => name).join(', ')}.</p>
            )}
            {harms.length > 0 && (
              <>
                <Notice
                  tone="warn"
                  title={
                    migrations.length > 0
                      ? 'The old release may not work with today’s data.'
                      : 'A replaced secret would return.'
                  }
                >
                  {harms.map((text) => (
                    <p key={text}>{text}</p>
                  ))}
                </Notice>
                <Checkbox checked={isAccepted} onChange={setAccepted}>
                  Roll back anyway
                </Checkbox>
              </>
            )}
          </>
        )}
      </QueryResult>
    </ReleaseDialog>
  );
}
