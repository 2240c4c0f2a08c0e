import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { SelectField } from '../../ui/select-field.js';

const minuteMs = 60_000;
const minutes = [
  ['15', '15 minutes'],
  ['60', '1 hour'],
  ['240', '4 hours'],
  ['1440', '24 hours'],
] as const;

/** Asks before under-attack mode starts, and for how long. */
export function SwitchOnDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [length, setLength] = useState('60');
  const submit = () => call('under-attack.start', { forMs: Number(length) * minuteMs }).then(onClose);
  return (
    <FormDialog title="Switch on under-attack mode?" action="Switch on" submit={submit} onClose={onClose}>
      <p>
        All providers are switched on. Cloudflare then challenges every visitor, which blocks API clients.
      </p>
      <SelectField label="Switch off after" options={minutes} value={length} onChange={setLength} />
    </FormDialog>
  );
}

interface SwitchOffProps {
  readonly hasThreshold: boolean;
  readonly onClose: () => void;
}

/** Asks before under-attack mode ends, and how long the threshold is ignored. */
export function SwitchOffDialog({ hasThreshold, onClose }: SwitchOffProps): JSX.Element {
  const [pause, setPause] = useState('15');
  const submit = () => call('under-attack.stop', { pauseMs: Number(pause) * minuteMs }).then(onClose);
  return (
    <FormDialog title="Switch off under-attack mode?" action="Switch off" submit={submit} onClose={onClose}>
      <p>
        The providers return to their previous settings. A flood that continues will reach the cluster again.
      </p>
      {hasThreshold && (
        <SelectField
          label="Pause the threshold"
          options={[['0', 'No pause'], ...minutes]}
          value={pause}
          onChange={setPause}
        />
      )}
    </FormDialog>
  );
}
