import type { InvitationView, OperationName, UserView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { LinkDialog } from './user-dialogs.js';

interface UserAction {
  readonly operation: OperationName;
  readonly label: string;
  readonly effect: string;
  readonly isFor: (user: UserView, isSelf: boolean) => boolean;
}

const actions = [
  {
    operation: 'user.end-sessions',
    label: 'End sessions',
    effect: 'They must log in again, in browsers and on the command line.',
    isFor: ({ state }, isSelf) => state === 'active' && !isSelf,
  },
  {
    operation: 'user.reset-password',
    label: 'Reset password',
    effect: 'Their password and sessions stop working. You get a link for a new password.',
    isFor: ({ state, provider }, isSelf) => state === 'active' && provider === null && !isSelf,
  },
  {
    operation: 'user.reset-password',
    label: 'Create a new link',
    effect: 'The earlier link stops working.',
    isFor: ({ state }) => state === 'invited' || state === 'link-expired',
  },
  {
    operation: 'user.reset-second-factor',
    label: 'Reset second factor',
    effect: 'Their app, passkeys, recovery codes and sessions stop working. Verify who is asking first.',
    isFor: ({ hasSecondFactor }, isSelf) => hasSecondFactor && !isSelf,
  },
  {
    operation: 'user.disable',
    label: 'Disable',
    effect:
      'Their sessions end, and they can’t log in until an admin enables them. Their API tokens are suspended.',
    isFor: ({ state }) => state !== 'disabled',
  },
  {
    operation: 'user.enable',
    label: 'Enable',
    effect: 'They can log in again.',
    isFor: ({ state }) => state === 'disabled',
  },
  {
    operation: 'user.remove',
    label: 'Remove',
    effect: 'This can’t be undone. Their API tokens are suspended. History and the audit log keep the name.',
    isFor: () => true,
  },
] as const satisfies readonly UserAction[];

interface UserActionsProps {
  readonly user: UserView;
  readonly isSelf: boolean;
  readonly onClose: () => void;
}

/** Offers what an admin can do with a user, each with its effect. */
export function UserActions({ user, isSelf, onClose }: UserActionsProps): JSX.Element {
  const [chosen, setChosen] = useState<(typeof actions)[number]>();
  const [link, setLink] = useState<InvitationView>();
  if (link !== undefined) return <LinkDialog link={link} onClose={onClose} />;
  const submit = async () => {
    if (chosen === undefined) return;
    const answer = await call(chosen.operation, { name: user.name });
    if ('url' in answer) setLink(answer);
    else onClose();
  };
  return (
    <FormDialog
      title={`Manage ${user.name}`}
      action={chosen?.label ?? 'Continue'}
      disabled={chosen === undefined}
      submit={submit}
      onClose={onClose}
    >
      <fieldset class="choices" aria-label="Action">
        {actions
          .filter((action: UserAction) => action.isFor(user, isSelf))
          .map((action) => (
            <label key={action.label}>
              <input
                type="radio"
                name="action"
                checked={action === chosen}
                onChange={() => setChosen(action)}
              />
              <span>
                <strong>{action.label}</strong>
                <span class="hint">{action.effect}</span>
              </span>
            </label>
          ))}
      </fieldset>
      {user.provider !== null && chosen?.operation === 'user.remove' && (
        <p>They can log in again as long as the provider gives them a role. To block them, choose Disable.</p>
      )}
    </FormDialog>
  );
}
