import { logViewPath, parseLogView } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { LogPanel } from './log-panel.js';

/** The newest log lines of a node, live. */
export function NodeLogs({ node }: { node: string }): JSX.Element {
  const [view, setView] = useState(() => parseLogView(new URLSearchParams({ node, since: 'all' })));
  return (
    <Section title="Logs" aside={<Link to={logViewPath(view)}>Open in log search</Link>}>
      <LogPanel view={view} onView={setView} isBrief />
    </Section>
  );
}
