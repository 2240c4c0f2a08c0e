import { logViewPath, parseLogView } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { LogPanel } from '../logs/log-panel.js';
import { location, navigate } from '../state/router.js';
import type { PageProps } from '../state/session.js';
import { useStore } from '../state/store.js';
import { Page } from '../ui/page.js';

/** Searches the logs of all nodes. The address holds the whole view, and Back returns to the previous one. */
export function LogsPage(_: PageProps): JSX.Element {
  const { query } = useStore(location);
  return (
    <Page title="Logs">
      <LogPanel
        view={parseLogView(query)}
        onView={(view) => navigate(logViewPath(view), { keepScroll: true })}
      />
    </Page>
  );
}
