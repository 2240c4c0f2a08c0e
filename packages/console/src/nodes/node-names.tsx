import type { NodeView, OperationOutput } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { navigate, nodePath } from '../data/state/router.js';
import { Dialog, DoneButton } from '../ui/dialog.js';
import { Field } from '../ui/field.js';
import { FormDialog } from '../ui/form-dialog.js';
import { Link } from '../ui/link.js';
import { Notice } from '../ui/notice.js';

/** Asks for a node's new name, shows the outcome, and then opens the page with that name. */
export function RenameNode({ name, onClose }: { name: string; onClose: () => void }): JSX.Element {
  const [typed, setTyped] = useState(name);
  const [renamed, setRenamed] = useState<OperationOutput<'node.rename'>>();
  if (renamed !== undefined) return <Renamed from={name} {...renamed} />;
  const newName = typed.trim();
  return (
    <FormDialog
      title={`Rename ${name}`}
      action="Rename"
      disabled={newName === '' || newName === name}
      submit={async () => setRenamed(await call('node.rename', { name, newName }))}
      onClose={onClose}
    >
      <p>
        Its services keep running. If the spec names the node, Shoal commits a revision with the new name.
        Earlier logs and charts stay under the old name.
      </p>
      <Field
        label="New name"
        value={typed}
        onInput={setTyped}
        maxLength={63}
        autocomplete="off"
        hint="Lowercase letters, digits, hyphens and dots"
      />
    </FormDialog>
  );
}

function Renamed({
  from,
  name,
  revision,
  warnings,
}: OperationOutput<'node.rename'> & { from: string }): JSX.Element {
  const open = () => navigate(nodePath(name), { replace: true });
  return (
    <Dialog title={`${from} is now ${name}`} onClose={open}>
      {revision !== null && (
        <p>
          <Link to={`/revisions/${revision}`}>Revision {revision}</Link> has the new name. Change it in your
          own copy of the spec too.
        </p>
      )}
      {warnings.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} urgent />
      ))}
      <DoneButton onClick={open} />
    </Dialog>
  );
}

/** Asks for the address that a node should announce. */
export function ReaddressNode({ node, onClose }: { node: NodeView; onClose: () => void }): JSX.Element {
  const [address, setAddress] = useState(node.chosenAddress ?? '');
  const [basedOn] = useState(node.chosenAddress ?? 'auto');
  const submit = async () => {
    await call('node.readdress', { name: node.name, address: address.trim() || 'auto', basedOn });
    onClose();
  };
  return (
    <FormDialog
      title={`Change the address of ${node.name}`}
      action="Change address"
      submit={submit}
      onClose={onClose}
    >
      <p>
        Other nodes reach it at <code>{node.address}</code> now. Shoal tries the new address for a few
        seconds, and keeps the old one if it doesn't work.
      </p>
      <Field
        label="IP address"
        value={address}
        onInput={setAddress}
        maxLength={100}
        autocomplete="off"
        hint="One that the host already has. Leave it empty to let the node choose."
      />
    </FormDialog>
  );
}
