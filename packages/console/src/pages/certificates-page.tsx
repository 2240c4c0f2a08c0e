import type { CertificateView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { formatNumber } from '../data/lib/format.js';
import { visibleText } from '../data/lib/names.js';
import { usePoll } from '../data/lib/use-poll.js';
import { may } from '../data/state/roles.js';
import { certificatePath, navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { AddCertificate } from '../edge/certificates/add-certificate.js';
import { CertificateBadge, Expiry, Uses } from '../edge/certificates/cells.js';
import { sourceWords } from '../edge/certificates/certificate-state.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';
import { type Column, Table } from '../ui/table.js';
import { UnlessScoped } from '../ui/unless-scoped.js';

/** How many host names a row shows. */
const shownHosts = 2;

/** Lists and adds the certificates that services can use. */
export function CertificatesPage({ user }: PageProps): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const { data, error } = usePoll((signal) => call('certificate.list', {}, signal), 5000, [isAdding]);
  const add = (
    <button type="button" class="button primary" onClick={() => setAdding(true)}>
      Add certificate…
    </button>
  );
  const close = (added: string | undefined) => {
    if (added === undefined) setAdding(false);
    else navigate(certificatePath(added));
  };
  return (
    <Page title="Certificates" {...(may(user.role, 'operator') ? { actions: add } : {})}>
      <p class="lead muted">
        Specs refer to certificates by name. A new version reaches the services that use it without a rollout.
        Keys are stored encrypted, and can’t be displayed.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the certificates" />}
      {data !== undefined && <Certificates certificates={data.certificates} />}
      {isAdding && data !== undefined && <AddCertificate taken={data.certificates} onClose={close} />}
    </Page>
  );
}

const columns: readonly Column<CertificateView>[] = [
  { heading: 'Name', kind: 'name', cell: ({ name }) => <Link to={certificatePath(name)}>{name}</Link> },
  { heading: 'State', kind: 'status', cell: (certificate) => <CertificateBadge certificate={certificate} /> },
  { heading: 'Host names', class: 'certificate-text', cell: ({ hosts }) => <Hosts hosts={hosts} /> },
  { heading: 'Source', class: 'certificate-source', cell: ({ source }) => sourceWords[source] },
  { heading: 'Issuer', class: 'certificate-text', cell: ({ issuer }) => visibleText(issuer) },
  { heading: 'Expires', cell: (certificate) => <Expiry certificate={certificate} /> },
  { heading: 'Used by', cell: (certificate) => <Uses certificate={certificate} /> },
];

function Hosts({ hosts }: { hosts: readonly string[] }): JSX.Element {
  const more = hosts.length - shownHosts;
  return (
    <span>
      {hosts.slice(0, shownHosts).map(visibleText).join(', ')}
      {more > 0 && <span class="muted"> and {formatNumber(more)} more</span>}
    </span>
  );
}

function Certificates({ certificates }: { certificates: readonly CertificateView[] }): JSX.Element {
  if (certificates.length > 0) {
    return (
      <Table
        caption="Certificates by name"
        columns={columns}
        rows={certificates}
        rowKey={({ name }) => name}
      />
    );
  }
  return (
    <UnlessScoped what="certificates">
      <Section title="No certificates yet">
        <ol class="how">
          <li>
            Add one here or with <code>shoal certificate add</code>: import your files, order one by ACME
            (such as from Let’s Encrypt), or let the cluster’s CA issue one for internal TLS.
          </li>
          <li>
            Use it in the spec, for example in a virtual host of a load balancer:{' '}
            <code>{'tls: { certificate: NAME }'}</code>
          </li>
        </ol>
      </Section>
    </UnlessScoped>
  );
}
