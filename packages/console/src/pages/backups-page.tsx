import type { Notice } from '@shoal/common';
import type { JSX } from 'preact';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { BackupActions } from '../nodes/backups/backup-actions.js';
import { BackupFiles } from '../nodes/backups/backup-files.js';
import { DataList } from '../nodes/backups/data-list.js';
import { SchedulePanel } from '../nodes/backups/schedule-panel.js';
import { FactList } from '../ui/fact-list.js';
import { NoticeList } from '../ui/notice-list.js';
import { Page, Section } from '../ui/page.js';
import { StoredSettings } from '../ui/settings/stored-settings.js';
import { Time } from '../ui/text.js';

const isAboutBackups = ({ code, subject }: Notice) =>
  subject.kind === 'controller' && code.startsWith('backup');

/** The controller's backups, and how current those of services are. */
export function BackupsPage({ user }: PageProps): JSX.Element {
  const backup = useStore(cluster, (state) => state.status?.backup);
  const notices = useStore(cluster, (state) => state.status?.notices) ?? [];
  const isAdmin = may(user.role, 'admin');
  return (
    <Page title="Backups">
      <p class="lead muted">
        A backup of the controller is encrypted, and holds the spec, secrets, certificates and users. It
        doesn’t hold the data of services.
      </p>
      {backup !== undefined && (
        <Section title="Controller" class="maintenance">
          <NoticeList notices={notices.filter(isAboutBackups)} />
          <FactList
            facts={[
              ['Last good backup', <Time key="last" at={backup.lastGoodAt} none="none yet" />],
              [
                'Next backup',
                <Time
                  key="next"
                  at={backup.nextAt}
                  none={backup.isDefault ? 'after the first revision' : 'no schedule'}
                />,
              ],
              ['Stored in', backup.destination ?? '–'],
            ]}
          />
          {isAdmin && <BackupActions backup={backup} />}
        </Section>
      )}
      {isAdmin && <StoredSettings name="backup">{(props) => <SchedulePanel {...props} />}</StoredSettings>}
      {isAdmin && backup?.destination != null && (
        <BackupFiles destination={backup.destination} lastGoodAt={backup.lastGoodAt} />
      )}
      <DataList mayDrill={may(user.role, 'operator')} />
    </Page>
  );
}
