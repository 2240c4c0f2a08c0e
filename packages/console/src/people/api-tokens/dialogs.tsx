import type { NewApiTokenView, ProgramRights } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';
import { isChosen, RightsField } from '../../ui/rights-field.js';
import { Scrollable } from '../../ui/scrollable.js';
import { SelectField } from '../../ui/select-field.js';
import { Time } from '../../ui/text.js';

interface TokenDialogProps {
  readonly name: string;
  readonly onClose: () => void;
}

const lifetimes = [
  ['1d', '1 day'],
  ['30d', '30 days'],
  ['90d', '90 days'],
  ['365d', '1 year'],
] as const;
const gracePeriods = [
  ['0s', 'Immediately'],
  ['1h', 'In 1 hour'],
  ['1d', 'In 1 day'],
  ['7d', 'In 7 days'],
] as const;

/** Asks for name, rights and lifetime, then shows the token once. */
export function CreateApiToken({ onClose }: Pick<TokenDialogProps, 'onClose'>): JSX.Element {
  const [name, setName] = useState('');
  const [rights, setRights] = useState<ProgramRights>({ role: 'viewer' });
  const [ttl, setTtl] = useState('90d');
  const issue = () => call('api-token.create', { name, ttl, ...rights });
  return (
    <IssueDialog
      title="Create an API token"
      action="Create"
      disabled={!isChosen(rights)}
      issue={issue}
      onClose={onClose}
    >
      <Field
        label="Name"
        path="name"
        value={name}
        onInput={setName}
        autocomplete="off"
        required
        maxLength={50}
        hint="Lowercase letters, digits and hyphens, such as deploy-shop"
      />
      <RightsField value={rights} onChange={setRights} withBlueprints />
      <SelectField label="Valid for" options={lifetimes} value={ttl} onChange={setTtl} />
    </IssueDialog>
  );
}

/** Asks for the grace period, then shows the new value once. */
export function RotateApiToken({ name, onClose }: TokenDialogProps): JSX.Element {
  const [grace, setGrace] = useState('1h');
  const issue = () => call('api-token.rotate', { name, grace });
  return (
    <IssueDialog title={`Rotate the API token ${name}`} action="Rotate" issue={issue} onClose={onClose}>
      <p>The token gets a new value with the same rights, and its lifetime starts again.</p>
      <SelectField
        label="The old value stops working"
        options={gracePeriods}
        value={grace}
        onChange={setGrace}
      />
    </IssueDialog>
  );
}

/** Confirms that a suspended token works again. */
export function ResumeApiToken({ name, onClose }: TokenDialogProps): JSX.Element {
  const submit = () => call('api-token.resume', { name }).then(onClose);
  return (
    <FormDialog title={`Resume the API token ${name}?`} action="Resume" submit={submit} onClose={onClose}>
      <p>It was suspended because its admin has left, or because a backup was restored.</p>
      <p>Everyone who has its value gets access again. If you don’t trust all of them, rotate it instead.</p>
    </FormDialog>
  );
}

/** Confirms that a token is revoked. */
export function RevokeApiToken({ name, onClose }: TokenDialogProps): JSX.Element {
  const remove = () => call('api-token.revoke', { name }).then(onClose);
  return (
    <RemovalDialog title={`Revoke the API token ${name}?`} action="Revoke" remove={remove} onClose={onClose}>
      <p>Programs that use it lose access immediately.</p>
    </RemovalDialog>
  );
}

interface IssueDialogProps {
  readonly title: string;
  readonly action: string;
  readonly disabled?: boolean;
  readonly issue: () => Promise<NewApiTokenView>;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

function IssueDialog({ issue, onClose, children, ...form }: IssueDialogProps): JSX.Element {
  const [issued, setIssued] = useState<NewApiTokenView>();
  if (issued !== undefined) return <ShownOnce issued={issued} onClose={onClose} />;
  return (
    <FormDialog {...form} submit={() => issue().then(setIssued)} onClose={onClose}>
      {children}
    </FormDialog>
  );
}

function ShownOnce({ issued, onClose }: { issued: NewApiTokenView; onClose: () => void }): JSX.Element {
  return (
    <Dialog title={`API token ${issued.name}`} onClose={onClose}>
      <p>
        <strong>Copy it now. It won’t be shown again.</strong> It expires <Time at={issued.expiresAt} />.
      </p>
      <Scrollable class="snippet wrap" label="Value of the token">
        {issued.token}
      </Scrollable>
      <CopyButton text={issued.token} label="Copy token" />
      <p>
        Set it as <code>SHOAL_TOKEN</code>, then try it:
      </p>
      <Scrollable class="snippet wrap" label="Example request">
        {`curl -H "Authorization: Bearer $SHOAL_TOKEN" ${location.origin}/api/v1/whoami`}
      </Scrollable>
      <DoneButton onClick={onClose} />
    </Dialog>
  );
}
