import type { SettingsName, SettingsView, SettingValues } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { refreshStatus } from '../../data/state/cluster.js';
import { type Fact, FactList } from '../fact-list.js';
import { Notice } from '../notice.js';
import { QueryResult } from '../query-result.js';
import { Badge, look } from '../status.js';
import { fieldText, isSealed, type SettingField, valueAt } from './setting-fields.js';

/** A section of the settings, and how to replace what is stored. */
export interface SettingsProps {
  readonly view: SettingsView;
  readonly save: (settings: SettingValues) => Promise<void>;
}

/** Loads a section of the settings for its panels. */
export function StoredSettings(props: {
  name: SettingsName;
  children: (props: SettingsProps) => ComponentChildren;
}): JSX.Element {
  const { name, children } = props;
  const query = useQuery((signal) => call('setting.get', { name }, signal), [name]);
  const saving = (basedOn: number) => async (settings: SettingValues) => {
    await call('setting.set', { name, settings, basedOn });
    query.reload();
    await refreshStatus();
  };
  return (
    <QueryResult query={query} what="the settings">
      {(view) => (
        <>
          {view.problem !== null && (
            <Notice tone="bad" title={`These settings aren’t in force: ${view.problem}`} />
          )}
          {children({ view, save: saving(view.version) })}
        </>
      )}
    </QueryResult>
  );
}

/** Marks what can't be changed here. */
export function FixedBadge(): JSX.Element {
  return (
    <Badge
      shown={look(
        'quiet',
        'server',
        'fixed in controller.yaml',
        'Change it there, and restart the controller',
      )}
    />
  );
}

/** Whether `controller.yaml` leaves the field to the console. */
export function isOpen({ fixedKeys }: SettingsView, { path }: SettingField): boolean {
  return !fixedKeys.includes(path.split('.')[0] ?? '');
}

/** The fields that have a value in `values`, as facts. `isFixed`: which get a mark. */
export function SettingFacts(props: {
  values: SettingValues;
  fields: readonly SettingField[];
  isFixed?: (field: SettingField) => boolean;
}): JSX.Element {
  const { values, fields, isFixed } = props;
  const facts = fields.flatMap((field): Fact[] => {
    const file = valueAt(values, `${field.path}File`);
    const value = file ?? valueAt(values, field.path);
    if (value === undefined) return [];
    const plain =
      field.options?.find(([option]) => option === value)?.[1] ?? fieldText(value).replaceAll('\n', ', ');
    const text = isSealed(field) ? (file === undefined ? 'set' : `in ${file}`) : plain;
    return [
      [
        field.label,
        <>
          {text} {isFixed?.(field) && <FixedBadge />}
        </>,
      ],
    ];
  });
  return <FactList facts={facts} />;
}
