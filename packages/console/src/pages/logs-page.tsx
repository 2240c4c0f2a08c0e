import { logViewPath, parseLogView } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { location, navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { LogPanel } from '../observe/logs/log-panel.js';
import { LogUsage } from '../observe/logs/log-usage.js';
import { Page } from '../ui/page.js';

/** Searches the logs of all nodes. The address holds the whole view, and Back returns to the previous one. */
export function LogsPage(_: PageProps): JSX.Element {
  const { query } = useStore(location);
  return (
    <Page title="Logs" actions={<LogUsage />}>
      <LogPanel
        view={parseLogView(query)}
        onView={(view) => navigate(logViewPath(view), { keepScroll: true })}
      />
    </Page>
  );
}
