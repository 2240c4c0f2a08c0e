import type { NodeFilter, NodeSelector } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { SelectField } from '../../ui/select-field.js';
import { Group } from './schema-fields.js';

/** With more nodes, the user searches. */
const mostShown = 24;

interface NodePickerProps {
  /** Default: `Nodes`. */
  readonly label?: string;
  readonly value: NodeSelector;
  /** The service's nodes share state, so they must be named. */
  readonly needsNames: boolean;
  readonly error: string | undefined;
  readonly onChange: (value: NodeSelector) => void;
}

function keyOf({ site, labels }: NodeFilter): string {
  return [site && `site ${site}`, labels && `labels ${labels.join()}`].filter(Boolean).join(' ');
}

function filterText({ site, labels }: NodeFilter): string {
  return `The nodes${site ? ` of location ${site}` : ''}${labels ? ` with the label ${labels.join(' and ')}` : ''}`;
}

/** Chooses all nodes, those of a site or with a label, or single ones. */
export function NodePicker({
  label = 'Nodes',
  value,
  needsNames,
  error,
  onChange,
}: NodePickerProps): JSX.Element {
  const nodes = [...useStore(cluster, (state) => state.nodes).values()];
  const [search, setSearch] = useState('');
  const chosen: readonly string[] | undefined = Array.isArray(value) ? value : undefined;
  const filters = [
    ...[...new Set(nodes.map(({ site }) => site))].sort().map((site) => ({ site })),
    ...[...new Set(nodes.flatMap(({ labels = [] }) => labels))].sort().map((label) => ({ labels: [label] })),
    ...(chosen || value === 'all' ? [] : [value as NodeFilter]),
  ];
  const byKey = new Map(filters.map((filter) => [keyOf(filter), filter]));
  const names = [...new Set([...nodes.map(({ name }) => name), ...(chosen ?? [])])].sort();
  const found = names.filter((name) => name.includes(search.trim()));
  const shown = found.filter((name, index) => index < mostShown || chosen?.includes(name));
  return (
    <>
      {!(needsNames && chosen) && (
        <SelectField
          label="Runs on"
          options={[
            ['all', 'All nodes'],
            ...[...byKey].map(([key, filter]) => [key, filterText(filter)] as const),
            ['chosen', 'Chosen nodes…'],
          ]}
          value={chosen ? 'chosen' : value === 'all' ? value : keyOf(value as NodeFilter)}
          onChange={(picked) => onChange(picked === 'all' ? picked : (byKey.get(picked) ?? []))}
          error={chosen ? undefined : error}
        />
      )}
      {chosen && (
        <Group
          label={label}
          hint={`${chosen.length} of ${names.length} chosen.`}
          error={error !== undefined && chosen.length === 0 ? 'Choose at least one node' : error}
        >
          {names.length > mostShown && (
            <Field
              label="Find a node"
              value={search}
              onInput={setSearch}
              hint={`${shown.length} of ${found.length} matching nodes are shown.`}
            />
          )}
          <div class="actions node-choices">
            {shown.map((name) => (
              <Checkbox
                key={name}
                checked={chosen.includes(name)}
                onChange={(isOn) => onChange(isOn ? [...chosen, name] : chosen.filter((one) => one !== name))}
              >
                {name}
              </Checkbox>
            ))}
          </div>
        </Group>
      )}
    </>
  );
}
