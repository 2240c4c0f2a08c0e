import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { may } from '../../data/state/roles.js';
import { navigate } from '../../data/state/router.js';
import { useRights } from '../../data/state/session.js';
import { useBaseRevision } from '../../data/state/use-base-revision.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { PausesGit } from '../../ui/pauses-git.js';

interface ScaleProps {
  readonly service: string;
  readonly count: number;
}

/** Changes the count of a service, and opens the rollout. */
export function ScaleButton(props: ScaleProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!may(useRights().role, 'operator')) return null;
  return (
    <>
      <button type="button" class="button" onClick={() => setOpen(true)}>
        Scale…
      </button>
      {isOpen && <ScaleDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function ScaleDialog({
  service,
  count,
  onClose,
}: ScaleProps & { readonly onClose: () => void }): JSX.Element {
  const [wanted, setWanted] = useState(String(count));
  const base = useBaseRevision();
  const submit = async () => {
    const { revision, changed } = await call('service.scale', {
      name: service,
      count: Number(wanted),
      ...base,
    });
    if (changed) navigate(`/rollouts/${revision}`);
    else onClose();
  };
  const hint =
    wanted === '0'
      ? 'This stops the service on all nodes.'
      : `Now: ${count}. Each runs on a node of its own.`;
  return (
    <FormDialog title={`Scale ${service}`} action="Scale" submit={submit} onClose={onClose}>
      <Field
        label="Instances"
        type="number"
        min={0}
        max={10_000}
        required
        value={wanted}
        onInput={setWanted}
        hint={hint}
      />
      <p>This commits a revision that changes only the count. Change it in your cluster.yaml too.</p>
      <PausesGit />
    </FormDialog>
  );
}
