import type { CertificateView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { saveFile } from '../data/lib/save-file.js';
import { usePoll } from '../data/lib/use-poll.js';
import { useRequest } from '../data/lib/use-request.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { AddCertificate } from '../edge/certificates/add-certificate.js';
import { CertificateBadge } from '../edge/certificates/cells.js';
import {
  RemoveCertificate,
  RenewCertificate,
  RestoreCertificate,
} from '../edge/certificates/change-dialogs.js';
import { Details } from '../edge/certificates/details.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';

type OpenDialog = 'renew' | 'replace' | 'restore' | 'remove';

/** One certificate: its names, chain, renewal, and state on each node. */
export function CertificatePage({ user, params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  const [dialog, setDialog] = useState<OpenDialog>();
  const { data, error } = usePoll((signal) => call('certificate.get', { name }, signal), 3000, [
    name,
    dialog,
  ]);
  if (data === undefined || error?.code === 'not_found') {
    return (
      <Page title={name}>
        {error === undefined ? <Loading what="the certificate" /> : <ErrorNotice error={error} />}
      </Page>
    );
  }
  const close = () => setDialog(undefined);
  return (
    <Page
      title={name}
      heading={
        <>
          {name} <CertificateBadge certificate={data} />
        </>
      }
      {...(may(user.role, 'operator') ? { actions: <Actions certificate={data} onOpen={setDialog} /> } : {})}
    >
      {error !== undefined && <ErrorNotice error={error} />}
      <Details certificate={data} />
      {data.source === 'cluster' && <Authority />}
      {dialog === 'renew' && <RenewCertificate certificate={data} onClose={close} />}
      {dialog === 'replace' && <AddCertificate replaces={data} onClose={close} />}
      {dialog === 'restore' && <RestoreCertificate certificate={data} onClose={close} />}
      {dialog === 'remove' && <RemoveCertificate certificate={data} onClose={close} />}
    </Page>
  );
}

function Authority(): JSX.Element {
  const { error, run } = useRequest();
  const save = async () =>
    saveFile('shoal-services-ca.pem', new Blob([(await call('certificate.ca', {})).pem]));
  return (
    <Section title="The cluster’s CA" class="maintenance">
      <p class="muted">Browsers and other clients trust this certificate once they have its CA.</p>
      {error !== undefined && <ErrorNotice error={error} />}
      <div class="actions">
        <button type="button" class="button small" onClick={() => void run(save)}>
          Download the CA
        </button>
      </div>
    </Section>
  );
}

interface ActionsProps {
  readonly certificate: CertificateView;
  readonly onOpen: (dialog: OpenDialog) => void;
}

function Actions({ certificate: { source, canRestore }, onOpen }: ActionsProps): JSX.Element {
  return (
    <>
      {source !== 'imported' && (
        <button type="button" class="button" onClick={() => onOpen('renew')}>
          Renew…
        </button>
      )}
      <button type="button" class="button" onClick={() => onOpen('replace')}>
        Replace…
      </button>
      {canRestore && (
        <button type="button" class="button" onClick={() => onOpen('restore')}>
          Restore previous…
        </button>
      )}
      <button type="button" class="button danger" onClick={() => onOpen('remove')}>
        Remove…
      </button>
    </>
  );
}
