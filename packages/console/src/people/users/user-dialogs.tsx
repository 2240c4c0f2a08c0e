import type { InvitationView, Rights, UserView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { isChosen, RightsField } from '../../ui/rights-field.js';
import { Scrollable } from '../../ui/scrollable.js';
import { Time } from '../../ui/text.js';

/** Asks for the name and rights of a new user, then shows the link. */
export function InviteUser({ onClose }: { onClose: () => void }): JSX.Element {
  const [name, setName] = useState('');
  const [rights, setRights] = useState<Rights>({ role: 'viewer' });
  const [link, setLink] = useState<InvitationView>();
  if (link !== undefined) return <LinkDialog link={link} onClose={onClose} />;
  const submit = async () => setLink(await call('user.add', { name, ...rights }));
  return (
    <FormDialog
      title="Invite a user"
      action="Create link"
      disabled={!isChosen(rights)}
      submit={submit}
      onClose={onClose}
    >
      <Field
        label="User name"
        path="name"
        autocomplete="off"
        required
        value={name}
        onInput={setName}
        hint="A name without spaces, or an email address"
      />
      <RightsField value={rights} onChange={setRights} />
    </FormDialog>
  );
}

/** Changes the role and scope of a user. */
export function ChangeRole({ user, onClose }: { user: UserView; onClose: () => void }): JSX.Element {
  const { name, role, scope } = user;
  const basedOn: Rights = { role, ...(scope && { scope }) };
  const [rights, setRights] = useState(basedOn);
  const submit = () => call('user.set-role', { name, ...rights, replaceScope: true, basedOn }).then(onClose);
  return (
    <FormDialog
      title={`Change the role of ${name}`}
      action="Save"
      disabled={!isChosen(rights)}
      submit={submit}
      onClose={onClose}
    >
      <RightsField value={rights} onChange={setRights} />
    </FormDialog>
  );
}

/** Shows a one-time link. */
export function LinkDialog({ link, onClose }: { link: InvitationView; onClose: () => void }): JSX.Element {
  return (
    <Dialog title={`Send this link to ${link.user.name}`} onClose={onClose}>
      <p>
        <strong>Copy it now. It won’t be shown again.</strong> Anyone with the link can set this user’s
        password. It works once, and expires <Time at={link.expiresAt} />.
      </p>
      {link.user.state === 'active' && <p>The last admin keeps the old password until the link is used.</p>}
      <Scrollable class="snippet wrap" label="One-time link">
        {link.url}
      </Scrollable>
      <CopyButton text={link.url} label="Copy link" />
      <DoneButton onClick={onClose} />
    </Dialog>
  );
}
