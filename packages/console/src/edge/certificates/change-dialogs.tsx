import type { CertificateView } from '@shoal/common';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { navigate } from '../../data/state/router.js';
import { Checkbox } from '../../ui/checkbox.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';
import { OrderDialog } from './order-dialog.js';

interface ChangeProps {
  readonly certificate: CertificateView;
  readonly onClose: () => void;
}

/** Confirms the renewal of a certificate from ACME or the cluster's CA, and follows its order. */
export function RenewCertificate({
  certificate: { name, source, version },
  onClose,
}: ChangeProps): JSX.Element {
  const [basedOn] = useState(version);
  const [isOrdered, setOrdered] = useState(false);
  if (isOrdered) return <OrderDialog name={name} onClose={onClose} />;
  const submit = async () => {
    await call('certificate.renew', { name, basedOn });
    if (source === 'acme') setOrdered(true);
    else onClose();
  };
  return (
    <FormDialog title={`Renew the certificate ${name} now?`} action="Renew" submit={submit} onClose={onClose}>
      <p>
        {source === 'acme'
          ? 'Shoal renews it on schedule anyway. An extra order counts against the CA’s rate limits.'
          : 'Each node that uses it gets a new certificate. Nodes also renew it on their own.'}
      </p>
    </FormDialog>
  );
}

/** Confirms that the previous version of a certificate is used again. */
export function RestoreCertificate({ certificate: { name, version }, onClose }: ChangeProps): JSX.Element {
  const [basedOn] = useState(version);
  const submit = async () => {
    await call('certificate.renew', { name, previous: true, basedOn });
    onClose();
  };
  return (
    <FormDialog
      title={`Restore the previous version of ${name}?`}
      action="Restore"
      submit={submit}
      onClose={onClose}
    >
      <p>Services that use it get that version at once, without a rollout.</p>
    </FormDialog>
  );
}

/** Confirms that a certificate is removed with its key, then opens the list. */
export function RemoveCertificate({
  certificate: { name, usedBy, acme, version },
  onClose,
}: ChangeProps): JSX.Element {
  const [basedOn] = useState(version);
  const [force, setForce] = useState(false);
  const services = usedBy.map(({ service }) => service);
  const isUsed = services.length > 0;
  const remove = async () => {
    await call('certificate.remove', { name, basedOn, ...(force ? { force } : {}) });
    navigate('/certificates');
  };
  return (
    <RemovalDialog
      title={`Remove the certificate ${name}?`}
      disabled={isUsed && !force}
      remove={remove}
      onClose={onClose}
    >
      <p>
        It is deleted with its key, but not revoked. {acme !== null && 'Shoal stops renewing it. '}
        {isUsed && 'Nodes that have it keep working until it expires; others can’t get it.'}
      </p>
      {isUsed && (
        <Checkbox checked={force} onChange={setForce}>
          <span>Remove it anyway: it is used by {listed(services, 5)}</span>
        </Checkbox>
      )}
    </RemovalDialog>
  );
}
