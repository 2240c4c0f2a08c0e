import type { TopologyFault, TopologyVertex, VisitorView } from '@shoal/common';
import { logViewPath } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { visibleText } from '../../data/lib/names.js';
import { noticeParts } from '../../data/lib/notices.js';
import { servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';

/** The name of a vertex. That of a service leads to its page. */
export function VertexName({ vertex: { kind, name } }: { vertex: TopologyVertex }): JSX.Element {
  if (kind === 'entry' || kind === 'external') return <>{visibleText(name)}</>;
  return <Link to={servicePath(name)}>{visibleText(name)}</Link>;
}

/** Whom a firewall has refused, and the line that would admit them. */
export function refusalText({ client, port, remedy }: VisitorView): string {
  return visibleText(`Refused ${client} at ${port}. To admit it: ${remedy}`);
}

/** What is wrong. It leads to the logs of the cause. */
export function CauseLink({ fault: { notice, logs } }: { fault: TopologyFault }): JSX.Element {
  const text = visibleText(noticeParts(notice).what);
  const since = logs.since === undefined ? '' : new Date(logs.since).toISOString();
  return (
    <Link to={logViewPath({ ...logs, since })} class="map-cause">
      <span title={text}>{text}</span> <strong>Open the logs</strong>
    </Link>
  );
}
