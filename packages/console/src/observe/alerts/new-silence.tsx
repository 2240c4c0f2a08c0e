import type { SilenceTarget } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { uniqueNames } from '../../data/lib/names.js';
import { cluster, refreshStatus } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { SelectField } from '../../ui/select-field.js';

interface SilenceButtonProps {
  /** What the dialog offers first. Default: nothing. */
  readonly target?: Pick<SilenceTarget, 'node' | 'service'>;
  readonly isSmall?: boolean;
  readonly onAdded?: () => void;
}

/** Opens the dialog for a new silence. Viewers get no button. */
export function SilenceButton({ target = {}, isSmall, onAdded }: SilenceButtonProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!may(useRights().role, 'operator')) return null;
  const added = () => {
    setOpen(false);
    onAdded?.();
    return refreshStatus();
  };
  return (
    <>
      <button type="button" class={isSmall ? 'button small' : 'button'} onClick={() => setOpen(true)}>
        Silence alerts…
      </button>
      {isOpen && <NewSilence first={target} onAdded={added} onClose={() => setOpen(false)} />}
    </>
  );
}

const durations = [
  ['30m', '30 minutes'],
  ['2h', '2 hours'],
  ['8h', '8 hours'],
  ['1d', '1 day'],
  ['7d', '7 days'],
  ['30d', '30 days'],
] as const;

/** Those that planned work often causes. Active ones are offered too. */
const usualCodes = [
  'backend-down',
  'disk-nearly-full',
  'latency-high',
  'memory-nearly-full',
  'node-down',
  'node-unhealthy',
];

function choices(all: string, names: readonly string[]): (readonly [string, string])[] {
  return [['', all], ...uniqueNames(names).map((name) => [name, name] as const)];
}

interface NewSilenceProps {
  readonly first: Pick<SilenceTarget, 'node' | 'service'>;
  readonly onAdded: () => Promise<void>;
  readonly onClose: () => void;
}

function NewSilence({ first, onAdded, onClose }: NewSilenceProps): JSX.Element {
  const nodes = [...useStore(cluster, (state) => state.nodes).values()];
  const notices = useStore(cluster, (state) => state.status?.notices) ?? [];
  const [typed, setTyped] = useState({
    node: '',
    service: '',
    code: '',
    duration: '2h',
    reason: '',
    ...first,
  });
  const set = (key: keyof typeof typed) => (value: string) =>
    setTyped((before) => ({ ...before, [key]: value }));
  const { node, service, code, duration, reason } = typed;
  const target = { ...(node && { node }), ...(service && { service }), ...(code && { alert: code }) };
  const services = nodes.flatMap((one) => one.services.map((found) => found.service));
  const codes = notices.flatMap((notice) => (notice.severity === 'info' ? [] : notice.code));
  return (
    <FormDialog
      title="Silence alerts"
      action="Silence"
      disabled={Object.keys(target).length === 0}
      submit={() => call('alert.silence', { ...target, duration, reason }).then(onAdded)}
      onClose={onClose}
    >
      <p>Choose a node, a service or an alert. Receivers won’t get what matches all of your choices.</p>
      <SelectField
        label="Node"
        options={choices(
          'Any node',
          nodes.map(({ name }) => name),
        )}
        value={node}
        onChange={set('node')}
        hint={node && !service && !code ? 'Failing requests are still sent.' : ''}
      />
      <SelectField
        label="Service"
        options={choices('Any service', services)}
        value={service}
        onChange={set('service')}
      />
      <SelectField
        label="Alert"
        options={choices('Any alert', [...usualCodes, ...codes, ...(code ? [code] : [])])}
        value={code}
        onChange={set('code')}
      />
      <SelectField label="Duration" options={durations} value={duration} onChange={set('duration')} />
      <Field label="Reason" required maxLength={200} value={reason} onInput={set('reason')} />
    </FormDialog>
  );
}
