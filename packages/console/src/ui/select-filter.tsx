import type { JSX } from 'preact';

interface SelectFilterProps {
  readonly label: string;
  /** Label of the option that selects everything. */
  readonly all: string;
  readonly value: string;
  readonly values: readonly string[];
  /** The label of a name. Default: the name. */
  readonly titleOf?: (name: string) => string;
  readonly onChange: (value: string) => void;
}

/** Selects one name, or everything. */
export function SelectFilter({
  label,
  all,
  value,
  values,
  titleOf,
  onChange,
}: SelectFilterProps): JSX.Element {
  // The address can name something that no longer exists.
  const shown = value === '' || values.includes(value) ? values : [value, ...values];
  return (
    <select aria-label={label} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      <option value="">{all}</option>
      {shown.map((name) => (
        <option key={name} value={name}>
          {titleOf?.(name) ?? name}
        </option>
      ))}
    </select>
  );
}
