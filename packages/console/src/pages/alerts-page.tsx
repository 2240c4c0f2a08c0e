import { causesFirst } from '@shoal/common/words';
import type { JSX } from 'preact';
import { sortNotices } from '../data/lib/notices.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { IncidentsPanel } from '../observe/alerts/incidents-panel.js';
import { LimitsPanel } from '../observe/alerts/limits-panel.js';
import { ReceiversPanel } from '../observe/alerts/receivers-panel.js';
import { SilencesPanel } from '../observe/alerts/silences-panel.js';
import { Link } from '../ui/link.js';
import { NoticeList } from '../ui/notice-list.js';
import { Page, Section } from '../ui/page.js';
import { StoredSettings } from '../ui/settings/stored-settings.js';

/** What is wrong now, and who is notified. */
export function AlertsPage({ user }: PageProps): JSX.Element {
  const status = useStore(cluster, (state) => state.status);
  const notices = status === null ? undefined : causesFirst(status);
  return (
    <Page title="Alerts">
      <Section title="Alerts and warnings" aside={<Link to="/events?topic=alerts">Earlier alerts</Link>}>
        {notices?.length === 0 && <p class="muted">Nothing needs attention.</p>}
        <NoticeList notices={sortNotices(notices ?? [])} />
      </Section>
      <IncidentsPanel />
      <SilencesPanel />
      {may(user.role, 'admin') && (
        <StoredSettings name="alerts">
          {(props) => (
            <>
              <ReceiversPanel {...props} />
              <LimitsPanel {...props} />
            </>
          )}
        </StoredSettings>
      )}
    </Page>
  );
}
