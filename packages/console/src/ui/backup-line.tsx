import { isNotable, noBackupText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Link } from './link.js';
import { Time } from './text.js';

/** The services that hold data, with the age of their backups. */
export function DataBackupLines(): JSX.Element {
  const backups = useStore(cluster, (state) => state.status?.dataBackups);
  return (
    <>
      {backups?.filter(isNotable).map(({ service, state, lastAt }) => (
        <p key={service} class="hint">
          Last backup of {service}: <Time at={lastAt} none={noBackupText(state)} />
          {state === 'local' && ', only on its host'}.
        </p>
      ))}
    </>
  );
}

/** The age of the last good backup, and where scheduled ones go. */
export function BackupLine(): JSX.Element | null {
  const backup = useStore(cluster, (state) => state.status?.backup);
  if (backup === undefined) return null;
  return (
    <p class="hint">
      Last good backup of the controller: <Time at={backup.lastGoodAt} none="none yet" />.{' '}
      {backup.destination === null ? (
        <Link to="/backups">There is no schedule</Link>
      ) : (
        <>
          Scheduled backups go to <code>{backup.destination}</code>
        </>
      )}
      .
    </p>
  );
}
