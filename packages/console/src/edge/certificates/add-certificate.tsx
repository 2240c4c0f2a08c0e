import type { CertificateView } from '@shoal/common';
import { cleanHost } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useRights } from '../../data/state/session.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { LinesField } from '../../ui/lines-field.js';
import { Segments } from '../../ui/segments.js';
import { AcmeFields } from './acme-fields.js';
import { type Draft, type DraftProps, emptyDraft, isComplete, sendDraft } from './draft.js';
import { ImportFields } from './import-fields.js';
import { OrderDialog } from './order-dialog.js';

const sources = [
  { value: 'imported', label: 'Import files' },
  { value: 'acme', label: 'Order by ACME' },
  { value: 'cluster', label: 'Cluster CA' },
] as const;

const forms = {
  imported: { action: 'Import', Fields: ImportFields },
  acme: { action: 'Order', Fields: AcmeFields },
  cluster: { action: 'Issue', Fields: ClusterFields },
} as const;

interface AddCertificateProps {
  /** The certificate that gets a new version. Absent: the dialog asks for a name. */
  readonly replaces?: CertificateView;
  /** The certificates that exist. */
  readonly taken?: readonly CertificateView[];
  /** `name`: of the certificate, if it was added. */
  readonly onClose: (name?: string) => void;
}

/** Imports, orders or issues a certificate. */
export function AddCertificate({ replaces, taken = [], onClose }: AddCertificateProps): JSX.Element {
  const [draft, setDraft] = useState<Draft>({
    ...emptyDraft,
    name: replaces?.name ?? '',
    hosts: replaces?.hosts.join('\n') ?? '',
  });
  // The page keeps loading them, but the form is based on what it showed first.
  const [known] = useState(replaces === undefined ? taken : [replaces]);
  const [isOrdered, setOrdered] = useState(false);
  // With a scope, the controller allows only imports.
  const hasChoice = useRights().scope === undefined;
  const { name, source } = draft;
  if (isOrdered) {
    return (
      <OrderDialog
        name={name}
        onClose={(isIssued) => onClose(isIssued ? name : undefined)}
        onBack={() => setOrdered(false)}
      />
    );
  }
  const change = (changed: Partial<Draft>) => setDraft((before) => ({ ...before, ...changed }));
  const replaced = known.find((one) => one.name === name);
  const submit = async () => {
    await sendDraft(draft, replaced?.version ?? 'none');
    if (source === 'acme') setOrdered(true);
    else onClose(name);
  };
  const { action, Fields } = forms[source];
  return (
    <FormDialog
      title={replaces === undefined ? 'Add a certificate' : `Replace the certificate ${name}`}
      action={action}
      disabled={!isComplete(draft)}
      submit={submit}
      onClose={() => onClose()}
    >
      {hasChoice && (
        <div class="certificate-sources">
          <Segments
            label="Source"
            choices={sources}
            value={source}
            onChange={(chosen) => change({ source: chosen })}
          />
        </div>
      )}
      {replaces === undefined && <NameField draft={draft} change={change} />}
      {replaced !== undefined && (
        <p>
          This replaces the certificate <code>{name}</code>. Services that use it get the new one at once,
          without a rollout.
        </p>
      )}
      <Fields draft={draft} change={change} />
    </FormDialog>
  );
}

function NameField({ draft: { name }, change }: DraftProps): JSX.Element {
  return (
    <Field
      label="Name"
      path="name"
      value={name}
      onInput={(typed) => change({ name: typed })}
      autocomplete="off"
      required
      maxLength={63}
      hint={
        <>
          Specs refer to it as <code>{`{ certificate: ${name || 'NAME'} }`}</code>
        </>
      }
    />
  );
}

function ClusterFields({ draft, change }: DraftProps): JSX.Element {
  return (
    <>
      <LinesField
        label="Host names"
        path="hosts"
        clean={cleanHost}
        rows={3}
        value={draft.hosts}
        onInput={(hosts) => change({ hosts })}
        hint="One name or IP address per line. For TLS inside the cluster: browsers don’t trust this CA."
      />
      <Field
        label="Lifetime in days"
        path="days"
        type="number"
        required
        min={1}
        max={825}
        value={draft.days}
        onInput={(days) => change({ days })}
        hint="Each node that uses it gets its own certificate, and renews it."
      />
    </>
  );
}
