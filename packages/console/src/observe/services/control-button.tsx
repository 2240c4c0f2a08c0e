import type { ServiceCommand, ServiceView } from '@shoal/common';
import { capitalized } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { may } from '../../data/state/roles.js';
import { navigate } from '../../data/state/router.js';
import { useRights } from '../../data/state/session.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { SelectField } from '../../ui/select-field.js';

const effects: Readonly<Record<ServiceCommand, string>> = {
  restart: 'One node after another is drained, restarted and checked.',
  reload: 'One node after another reads its files again. A service that can’t is restarted.',
  stop: 'It is drained, and stays stopped until someone starts it.',
  start: 'It is started where it is stopped, one node after another.',
};

/** Restarts, reloads, stops or starts a service, and opens the progress. */
export function ControlButton({ service }: { readonly service: ServiceView }): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!may(useRights().role, 'operator') || service.nodes.length === 0) return null;
  const first = service.nodes.some(({ state }) => state === 'stopped') ? 'start' : 'restart';
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        {first === 'start' ? 'Start…' : 'Restart or stop…'}
      </button>
      {isOpen && <ControlDialog service={service} first={first} onClose={() => setOpen(false)} />}
    </>
  );
}

interface DialogProps {
  readonly service: ServiceView;
  readonly first: ServiceCommand;
  readonly onClose: () => void;
}

function ControlDialog({ service: { name, nodes }, first, onClose }: DialogProps): JSX.Element {
  const [command, setCommand] = useState(first);
  const [node, setNode] = useState('');
  const submit = async () => {
    await call('service.control', { name, command, ...(node !== '' && { nodes: [node] }) });
    navigate('/maintenance');
  };
  const verb = capitalized(command);
  return (
    <FormDialog title={`${verb} ${name}`} action={verb} submit={submit} onClose={onClose}>
      <SelectField
        label="Command"
        options={Object.keys(effects).map((one) => [one, capitalized(one)])}
        value={command}
        onChange={(chosen) => setCommand(chosen as ServiceCommand)}
      />
      <SelectField
        label="On"
        options={[['', 'All nodes'], ...nodes.map((one) => [one.node, one.node] as const)]}
        value={node}
        onChange={setNode}
      />
      <p>
        {effects[command]} {command === 'stop' && node === '' && <strong>No node will serve it.</strong>}
      </p>
    </FormDialog>
  );
}
