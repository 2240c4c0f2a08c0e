import type { JSX } from 'preact';
import { Section } from '../../ui/page.js';
import type { SettingField } from '../../ui/settings/setting-fields.js';
import { SettingsButton } from '../../ui/settings/settings-button.js';
import { isOpen, SettingFacts, type SettingsProps } from '../../ui/settings/stored-settings.js';

const share = { kind: 'number', hint: 'From 0 to 1.' } as const;

const fields: readonly SettingField[] = [
  { path: 'after', label: 'Send after', hint: 'How long a problem must last.' },
  { path: 'repeat', label: 'Repeat every' },
  { path: 'errorRate', label: 'Share of failed requests', ...share },
  { path: 'latencyFactor', label: 'Latency, times the usual', kind: 'number' },
  { path: 'diskUsed', label: 'Share of a disk in use', ...share },
  { path: 'memoryUsed', label: 'Share of memory in use', ...share },
];

/** When something is an alert. */
export function LimitsPanel({ view, save }: SettingsProps): JSX.Element {
  const { settings, fixed, defaults } = view;
  const open = fields.filter((field) => isOpen(view, field));
  return (
    <Section title="Limits" class="maintenance">
      <SettingFacts
        values={{ ...defaults, ...settings, ...fixed }}
        fields={fields}
        isFixed={(field) => !isOpen(view, field)}
      />
      {open.length > 0 && (
        <div class="actions">
          <SettingsButton
            label="Change the limits"
            title="Limits of alerts"
            fields={open}
            values={settings}
            defaults={defaults}
            save={save}
          />
        </div>
      )}
    </Section>
  );
}
