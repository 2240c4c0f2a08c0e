import type { JSX } from 'preact';
import { Link } from '../../ui/link.js';
import { useIncidents } from './use-incidents.js';

const mostShown = 3;

/** Links to the open incidents that begin at a service or a node. Default: anywhere. */
export function OpenIncidents({ service, node }: { service?: string; node?: string }): JSX.Element | null {
  const open = (useIncidents().data ?? []).filter(
    (one) =>
      one.endedAt === null &&
      (service ?? one.service) === one.service &&
      (node === undefined || one.nodes.includes(node)),
  );
  if (open.length === 0) return null;
  return (
    <ul class="plain-list" aria-label="Open incidents">
      {open.slice(0, mostShown).map(({ id, cause }) => (
        <li key={id}>
          Incident: <Link to={`/incidents/${id}`}>{cause}</Link>
        </li>
      ))}
      {open.length > mostShown && (
        <li>
          <Link to="/alerts">All {open.length} incidents</Link>
        </li>
      )}
    </ul>
  );
}
