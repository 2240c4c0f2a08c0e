import type { SecretView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Checkbox } from '../../ui/checkbox.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';

interface RemoveSecretProps {
  readonly secret: SecretView;
  readonly onClose: (removed?: boolean) => void;
}

/** Confirms that a secret is removed with all its values. */
export function RemoveSecret({ secret, onClose }: RemoveSecretProps): JSX.Element {
  const [force, setForce] = useState(false);
  const request = useRequest();
  const { name, usedBy, revisions } = secret;
  // Services that don't run on any node yet may also use it. In that case, the controller reports an error.
  const isUsed = usedBy.length > 0 || request.error?.code === 'failed_precondition';
  const remove = async () => {
    await call('secret.remove', { name, basedOn: secret.version, ...(force ? { force } : {}) });
    onClose(true);
  };
  return (
    <RemovalDialog
      title={`Remove the secret ${name}?`}
      request={request}
      disabled={isUsed && !force}
      remove={remove}
      onClose={() => onClose()}
    >
      <p>All its values are deleted. Nodes that have it keep it until their configuration changes.</p>
      {revisions.length > 0 && (
        <p>
          {revisions.length === 1 ? 'Revision' : 'Revisions'} {listed(revisions)} can no longer be restored.
        </p>
      )}
      {isUsed && (
        <Checkbox checked={force} onChange={setForce}>
          <span>Remove it anyway: {usage(usedBy)} in the newest revision</span>
        </Checkbox>
      )}
    </RemovalDialog>
  );
}

function usage(usedBy: SecretView['usedBy']): string {
  const names = usedBy.map(({ service }) => service);
  if (names.length === 0) return 'it is used';
  return `${names.join(', ')} ${names.length === 1 ? 'uses' : 'use'} it`;
}

function listed(revisions: readonly number[]): string {
  const last = revisions.slice(-8);
  const words = last.join(', ');
  return last.length < revisions.length ? `${words} and ${revisions.length - last.length} older ones` : words;
}
