import type { CertificateView, ListedRoute, RouteTraffic } from '@shoal/common';
import { coversHost } from '@shoal/common/routing';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { labelFor } from '../../changes/forms/schema-fields.js';
import { formatPercent, formatRate } from '../../data/lib/format.js';
import { certificatePath, servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { Badge, look } from '../../ui/status.js';
import { CertificateBadge } from '../certificates/cells.js';
import { conditionsOf } from './route-names.js';

interface CellProps {
  readonly route: ListedRoute;
}

/** A virtual host's names, a route's path, or a TCP port. */
export function NameCell({ route }: CellProps): JSX.Element {
  const { hosts, match, protocol, port } = route;
  const [first, ...others] = hosts;
  if (match)
    return (
      <div class="route-path">
        <span class="visually-hidden">{first}</span>
        {match.path} <span class="hint">{conditionsOf(route)}</span>
      </div>
    );
  const more = protocol === 'tcp' ? hosts : others;
  const name = protocol === 'tcp' ? `TCP port ${port}` : (first ?? 'Any host name');
  return (
    <>
      {/^[\w.-]+$/.test(name) ? (
        <a href={`${protocol}://${name}:${port}`} target="_blank" rel="noreferrer">
          {name}
        </a>
      ) : (
        name
      )}
      {more.length > 0 && <div class="hint">{listed(more, 3)}</div>}
    </>
  );
}

const wrongName = look('warn', 'alert', 'wrong name', 'It isn’t valid for all names of this virtual host');

/** The certificate and its state. A route has that of its virtual host. */
export function CertificateCell({
  route,
  certificates,
}: CellProps & { certificates: readonly CertificateView[] }): JSX.Element | null {
  const { certificate: name, match, protocol, hosts } = route;
  if (match) return null;
  if (name === undefined) return <span class="muted">{protocol === 'tcp' ? 'none' : 'only HTTP'}</span>;
  const stored = certificates.find((one) => one.name === name);
  if (stored === undefined) return <span>{name || 'not managed'}</span>;
  // Those from the cluster's CA also have their node's address.
  const fits = hosts.every(
    (host) => coversHost(stored.hosts, host) || (stored.source === 'cluster' && /^[\d.]+$/.test(host)),
  );
  return (
    <span>
      <Link to={certificatePath(name)}>{name}</Link> <CertificateBadge certificate={stored} />{' '}
      {!fits && <Badge shown={wrongName} />}
    </span>
  );
}

/** Where requests go. */
export function BackendCell({ route: { backends, redirect, rewrite } }: CellProps): JSX.Element {
  if (redirect !== undefined) return <span>Redirect to {redirect}</span>;
  if (backends.length === 0) return <span class="muted">none (404)</span>;
  return (
    <div>
      {backends.map(({ name, service, servers, percent }) => (
        <div key={name} title={`Backend ${name}: ${servers}`}>
          {service === undefined ? servers : <Link to={servicePath(service)}>{service}</Link>}
          {percent < 100 && <span class="hint"> {percent}%</span>}
        </div>
      ))}
      {rewrite !== undefined && <div class="hint">path becomes {rewrite}</div>}
    </div>
  );
}

/** The names of the rules in force. They open to show what each requires. */
export function RulesCell({ route: { rules } }: CellProps): JSX.Element {
  if (rules.length === 0) return <span class="muted">none</span>;
  return (
    <details class="route-rules">
      <summary>
        {rules.map(({ rule, isInherited }) => (
          <span key={rule} class={isInherited ? 'route-rule inherited' : 'route-rule'} data-rule={rule}>
            {labelFor(rule)}
            {isInherited && ' (inherited)'}{' '}
          </span>
        ))}
      </summary>
      {rules.map(({ rule, text }) => (
        <p key={rule} class="hint">
          {labelFor(rule)}: {text}
        </p>
      ))}
    </details>
  );
}

/** Requests per second, and the share of errors if there are any. */
export function TrafficCell({ traffic }: { traffic: RouteTraffic | undefined }): JSX.Element {
  if (traffic === undefined) return <span class="muted">–</span>;
  const { perSecond, errorsPerSecond } = traffic;
  return (
    <span>
      {formatRate(perSecond)}
      {errorsPerSecond > 0 && (
        <strong class="failing"> {formatPercent(errorsPerSecond / perSecond)} errors</strong>
      )}
    </span>
  );
}
