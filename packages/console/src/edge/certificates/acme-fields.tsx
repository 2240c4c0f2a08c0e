import { cleanHost } from '@shoal/common/words';
import type { JSX } from 'preact';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { LinesField } from '../../ui/lines-field.js';
import { SelectField } from '../../ui/select-field.js';
import { type DraftProps, otherCa } from './draft.js';

const authorities = [
  ['letsencrypt', 'Let’s Encrypt'],
  ['letsencrypt-staging', 'Let’s Encrypt, staging (for tests)'],
  ['google', 'Google Trust Services'],
  ['google-staging', 'Google Trust Services, staging (for tests)'],
  ['zerossl', 'ZeroSSL'],
  [otherCa, 'Another CA'],
] as const;

const keyTypes = [
  ['ecdsa', 'ECDSA P-256'],
  ['rsa', 'RSA 2048'],
] as const;

/** Asks what to order from which CA. */
export function AcmeFields({ draft, change }: DraftProps): JSX.Element {
  return (
    <>
      <LinesField
        label="Host names"
        path="hosts"
        clean={cleanHost}
        rows={3}
        value={draft.hosts}
        onInput={(hosts) => change({ hosts })}
        hint="One per line. Without a DNS provider, each must lead to port 80 of this cluster’s load balancers."
      />
      <SelectField
        label="Certificate authority"
        options={authorities}
        value={draft.ca}
        onChange={(ca) => change({ ca })}
      />
      {draft.ca === otherCa && (
        <>
          <Field
            label="Directory URL"
            path="directory"
            clean={cleanHost}
            required
            value={draft.directory}
            onInput={(directory) => change({ directory })}
          />
          <LinesField
            label="Root certificate"
            path="directoryCa"
            rows={2}
            value={draft.directoryCa}
            onInput={(directoryCa) => change({ directoryCa })}
            hint="As PEM. Only if the directory’s HTTPS certificate isn’t from a public CA."
          />
        </>
      )}
      <Field
        label="Email"
        path="email"
        clean={cleanHost}
        value={draft.email}
        onInput={(email) => change({ email })}
        hint="Optional. The contact for the cluster’s account at this CA."
      />
      <details>
        <summary>DNS provider and other options</summary>
        <MoreFields draft={draft} change={change} />
      </details>
      <Checkbox checked={draft.agreeTerms} onChange={(checked) => change({ agreeTerms: checked })}>
        <span>I agree to this CA’s terms of service (needed for the first order)</span>
      </Checkbox>
    </>
  );
}

function MoreFields({ draft, change }: DraftProps): JSX.Element {
  return (
    <div class="form">
      <Field
        label="DNS provider"
        value={draft.dnsProvider}
        onInput={(dnsProvider) => change({ dnsProvider })}
        hint="Its name in controller.yaml, for DNS-01. Wildcards need one."
      />
      <Field
        label="Binding key ID"
        autocomplete="off"
        value={draft.eabKeyId}
        onInput={(eabKeyId) => change({ eabKeyId })}
        hint="For CAs that require external account binding, such as Google and ZeroSSL."
      />
      <Field
        label="Binding HMAC key"
        type="password"
        autocomplete="new-password"
        value={draft.eabKey}
        onInput={(eabKey) => change({ eabKey })}
        hint="It isn’t stored."
      />
      <SelectField
        label="Key type"
        options={keyTypes}
        value={draft.keyType}
        onChange={(type) => change({ keyType: type === 'rsa' ? 'rsa' : 'ecdsa' })}
      />
    </div>
  );
}
