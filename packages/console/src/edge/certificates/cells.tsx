import type { CertificateView } from '@shoal/common';
import type { JSX } from 'preact';
import { count } from '../../data/lib/format.js';
import { clock } from '../../data/state/clock.js';
import { servicePath } from '../../data/state/router.js';
import { useStore } from '../../data/state/store.js';
import { Link } from '../../ui/link.js';
import { Badge } from '../../ui/status.js';
import { Time } from '../../ui/text.js';
import { certificateLook, expiryTone } from './certificate-state.js';

interface CellProps {
  readonly certificate: CertificateView;
}

/** What needs the most attention about a certificate. */
export function CertificateBadge({ certificate }: CellProps): JSX.Element {
  return <Badge shown={certificateLook(certificate, useStore(clock))} />;
}

/** When a certificate expires, in a warning color if that is soon. */
export function Expiry({ certificate }: CellProps): JSX.Element {
  const tone = expiryTone(certificate, useStore(clock));
  return (
    <span class={tone === undefined ? 'expiry' : `expiry urgent tone-${tone}`}>
      <Time at={certificate.notAfter} none="not issued yet" />
    </span>
  );
}

/** The services that use a certificate. */
export function Uses({ certificate: { usedBy } }: CellProps): JSX.Element {
  if (usedBy.length === 0) return <span class="muted">none</span>;
  return (
    <ul class="certificate-uses">
      {usedBy.map(({ service, nodes }) => (
        <li key={service}>
          <Link to={servicePath(service)}>{service}</Link> <span>on {count(nodes.length, 'node')}</span>
        </li>
      ))}
    </ul>
  );
}
