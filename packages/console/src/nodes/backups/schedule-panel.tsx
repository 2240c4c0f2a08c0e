import type { SettingValues } from '@shoal/common';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { Section } from '../../ui/page.js';
import type { SettingField } from '../../ui/settings/setting-fields.js';
import { SettingsButton } from '../../ui/settings/settings-button.js';
import { isOpen, SettingFacts, type SettingsProps } from '../../ui/settings/stored-settings.js';

const when = (values: SettingValues) => values['folder'] === undefined;

const fields: readonly SettingField[] = [
  {
    path: 'folder',
    label: 'Destination',
    options: [
      ['backups', 'The controller’s data directory'],
      ['/var/backups/shoal', '/var/backups/shoal'],
      ['', 'An S3 bucket'],
    ],
  },
  {
    path: 's3.url',
    hasHost: true,
    label: 'Bucket address',
    hint: 'Such as https://s3.example.com/BUCKET.',
    required: true,
    when,
  },
  { path: 's3.region', label: 'Region', hint: 'Default: us-east-1.', when },
  { path: 's3.prefix', label: 'Folder in the bucket', hint: 'Optional.', when },
  { path: 's3.accessKeyId', label: 'Access key ID', required: true, when },
  { path: 's3.secretKey', label: 'Secret key', kind: 'secret', required: true, when },
  { path: 'every', label: 'Interval', hint: 'Such as 6h or 7d.' },
  { path: 'keep', label: 'Backups to keep', kind: 'number' },
];

/** Where backups go, and how often. */
export function SchedulePanel({ view, save }: SettingsProps): JSX.Element {
  const { settings, fixed, defaults } = view;
  const isChosen = ['folder', 's3'].some((key) => key in settings || key in fixed);
  const stored: SettingValues = { ...(!isChosen && { folder: 'backups' }), ...settings };
  const isOffSite = useStore(cluster, ({ status }) => status?.backup?.destination?.startsWith('http'));
  const { every: _, ...withoutInterval } = stored;
  const values = { ...defaults, ...stored, ...fixed };
  const isOn = values['every'] !== 'never';
  const open = fields.filter((field) => isOpen(view, field));
  return (
    <Section title="Schedule" class="maintenance">
      {isOn ? (
        <SettingFacts
          values={isOffSite ? { ...values, folder: undefined } : values}
          fields={fields}
          isFixed={(field) => !isOpen(view, field)}
        />
      ) : (
        <p class="muted">Backups aren’t scheduled.</p>
      )}
      {isOn && !isOffSite && values['folder'] === 'backups' && (
        <p class="muted">
          These backups are lost with the controller’s disk. Copy them to another machine, or use a bucket.
        </p>
      )}
      <div class="actions">
        {open.length > 0 && (
          <SettingsButton
            label={isOn ? 'Change the schedule' : 'Schedule backups'}
            title="Schedule backups"
            fields={open}
            values={isOn ? stored : withoutInterval}
            defaults={defaults}
            save={save}
          />
        )}
        {isOn && !view.fixedKeys.includes('every') && (
          <DialogButton
            label="Turn off"
            subject="scheduled backups"
            submit={() => save({ ...settings, every: 'never' })}
          >
            <p>The backups that were made stay where they are.</p>
          </DialogButton>
        )}
      </div>
    </Section>
  );
}
