import type { SettingValues } from '@shoal/common';
import type { JSX } from 'preact';
import { DialogButton } from '../../ui/dialog-button.js';
import { Section } from '../../ui/page.js';
import { type SettingField, valueAt } from '../../ui/settings/setting-fields.js';
import { SettingsButton } from '../../ui/settings/settings-button.js';
import { FixedBadge, type SettingsProps } from '../../ui/settings/stored-settings.js';
import { type Column, Table } from '../../ui/table.js';
import { TestReceivers } from './test-receivers.js';

const token: SettingField = { path: 'token', label: 'Bearer token', kind: 'secret', hint: 'Optional.' };
const severity: SettingField = {
  path: 'severity',
  label: 'Send',
  options: [
    ['', 'Problems and warnings'],
    ['critical', 'Only problems'],
  ],
};
const format: SettingField = {
  path: 'format',
  label: 'Format',
  options: [
    ['', 'Recognize it by the address'],
    ['json', 'Slack, Mattermost or JSON'],
    ['teams', 'Microsoft Teams'],
    ['google-chat', 'Google Chat'],
    ['discord', 'Discord'],
    ['pagerduty', 'PagerDuty'],
  ],
};
const login: readonly SettingField[] = [
  { path: 'user', label: 'User', hint: 'Optional.' },
  { path: 'password', label: 'Password', kind: 'secret' },
];

const kinds: Readonly<
  Record<'webhook' | 'email' | 'alertmanager', { name: string; fields: readonly SettingField[] }>
> = {
  webhook: {
    name: 'webhook',
    fields: [
      {
        path: 'webhook',
        hasHost: true,
        label: 'Address',
        kind: 'secret',
        required: true,
        hint: 'Of Slack, Mattermost, Teams, Google Chat, Discord, PagerDuty or your own program.',
      },
      { path: 'name', label: 'Name', hint: 'Optional. It tells webhooks on the same host apart.' },
      token,
      format,
      severity,
    ],
  },
  email: {
    name: 'e-mail',
    fields: [
      { path: 'email', hasHost: true, label: 'To', required: true, hint: 'One address.' },
      {
        path: 'smtp',
        hasHost: true,
        label: 'Mail server',
        required: true,
        hint: 'Such as mail.example.com:587.',
      },
      { path: 'from', hasHost: true, label: 'From', hint: 'Default: the same address.' },
      ...login,
      severity,
    ],
  },
  alertmanager: {
    name: 'Alertmanager',
    fields: [
      {
        path: 'alertmanager',
        hasHost: true,
        label: 'Address',
        required: true,
        hint: 'Such as http://alertmanager.example.com:9093.',
      },
      token,
      ...login,
      severity,
    ],
  },
};

interface Row {
  readonly index: number;
  readonly receiver: SettingValues;
  readonly kind: (typeof kinds)['webhook'];
  readonly address: string;
  /** Its name, or else its address. */
  readonly title: string;
}

function toRow(receiver: SettingValues, index: number): Row {
  const { email, alertmanager, webhookFile } = receiver;
  const kind = email ? kinds.email : alertmanager ? kinds.alertmanager : kinds.webhook;
  const address = String(email ?? alertmanager ?? webhookFile ?? valueAt(receiver, 'webhook.host'));
  return { index, receiver, kind, address, title: String(receiver['name'] ?? address) };
}

const columns: readonly Column<Row>[] = [
  { heading: 'Receiver', kind: 'name', cell: ({ title }) => title },
  {
    heading: 'Kind',
    cell: ({ kind, address, title }) => (title === address ? kind.name : `${kind.name} at ${address}`),
  },
];

/** Who is notified of alerts. */
export function ReceiversPanel({ view: { settings, fixed }, save }: SettingsProps): JSX.Element {
  const isFixed = 'receivers' in fixed;
  const receivers = (fixed['receivers'] ?? settings['receivers'] ?? []) as readonly SettingValues[];
  const store = (receivers: readonly SettingValues[]) => save({ ...settings, receivers });
  const actions: Column<Row> = {
    heading: 'Actions',
    kind: 'actions',
    cell: ({ index, receiver, kind, title }) => (
      <div class="actions">
        <SettingsButton
          label="Change"
          subject={title}
          title={`Change ${title}`}
          fields={kind.fields}
          values={receiver}
          save={(changed) => store(receivers.with(index, changed))}
        />
        <DialogButton label="Remove" subject={title} submit={() => store(receivers.toSpliced(index, 1))}>
          <p>It will get no more alerts.</p>
        </DialogButton>
      </div>
    ),
  };
  return (
    <Section title="Receivers" class="maintenance" aside={isFixed && <FixedBadge />}>
      {receivers.length === 0 ? (
        <p class="muted">Nobody is notified of alerts.</p>
      ) : (
        <Table
          caption="Receivers"
          columns={isFixed ? columns : [...columns, actions]}
          rows={receivers.map(toRow)}
          rowKey={({ index }) => index}
        />
      )}
      {!isFixed && (
        <div class="actions">
          {Object.values(kinds).map(({ name, fields }) => (
            <SettingsButton
              key={name}
              label={`Add ${name}`}
              title={`Add ${name}`}
              fields={fields}
              values={{}}
              save={(added) => store([...receivers, added])}
            />
          ))}
        </div>
      )}
      {receivers.length > 0 && <TestReceivers />}
    </Section>
  );
}
