import type { SilenceView } from '@shoal/common';
import { silencedAlerts } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { listsEveryMs, usePoll } from '../../data/lib/use-poll.js';
import { cluster, refreshStatus } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { Field } from '../../ui/field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { SelectField } from '../../ui/select-field.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';

const columns: readonly Column<SilenceView>[] = [
  { heading: 'Alerts', kind: 'name', cell: silencedAlerts },
  { heading: 'Ends', cell: ({ endsAt }) => <Time at={endsAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
  { heading: 'Reason', cell: ({ reason }) => reason },
];

/** Lists, adds and ends the silences of alerts. */
export function SilencesPanel(): JSX.Element {
  const query = usePoll((signal) => call('alert.list-silences', {}, signal), listsEveryMs, []);
  const [isAdding, setAdding] = useState(false);
  const maySilence = may(useRights().role, 'operator');
  const changed = async () => {
    setAdding(false);
    query.reload();
    await refreshStatus();
  };
  const end = (silence: SilenceView) => (
    <DialogButton
      label="End"
      subject={`the silence of ${silencedAlerts(silence)}`}
      submit={() => call('alert.unsilence', { id: silence.id }).then(changed)}
    >
      <p>Receivers will get these alerts again.</p>
    </DialogButton>
  );
  const add = (
    <button type="button" class="button small" onClick={() => setAdding(true)}>
      Silence alerts…
    </button>
  );
  return (
    <Section title="Silences" aside={maySilence && add}>
      <QueryResult query={query} what="the silences">
        {({ silences }) =>
          silences.length === 0 ? (
            <p class="muted">No alerts are silenced.</p>
          ) : (
            <Table
              caption="Silences, oldest first"
              columns={
                maySilence ? [...columns, { heading: 'Actions', kind: 'actions', cell: end }] : columns
              }
              rows={silences}
              rowKey={({ id }) => id}
            />
          )
        }
      </QueryResult>
      {isAdding && <NewSilence onClose={() => void changed()} />}
    </Section>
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

function choices(all: string, names: Iterable<string>): (readonly [string, string])[] {
  return [['', all], ...[...new Set(names)].sort().map((name) => [name, name] as const)];
}

function NewSilence({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const nodes = [...useStore(cluster, (state) => state.nodes).values()];
  const notices = useStore(cluster, (state) => state.status?.notices) ?? [];
  const [typed, setTyped] = useState({ node: '', service: '', code: '', duration: '2h', reason: '' });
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
      submit={() => call('alert.silence', { ...target, duration, reason }).then(onClose)}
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
