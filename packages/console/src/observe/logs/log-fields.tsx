import type { LogLine } from '@shoal/common';
import { type FieldValues, frequentValues } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { formatNumber } from '../../data/lib/format.js';
import { FieldValue, type FilterBy, fieldTitle } from './field-value.js';

const valuesPerField = 5;
const mostFields = 40;
const openAtFirst = ['node', 'source', 'level', 'status', 'path'];

/** The frequent values of each field among the loaded lines. */
export function LogFields({
  lines,
  onFilter,
}: {
  lines: readonly LogLine[];
  onFilter: FilterBy;
}): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  // On a narrow page, they are above the lines and would push them out of view.
  useEffect(() => {
    const wide = window.matchMedia('(min-width: 861px)');
    const follow = (): void => setOpen(wide.matches);
    follow();
    wide.addEventListener('change', follow);
    return () => wide.removeEventListener('change', follow);
  }, []);
  const [isPointedAt, setPointedAt] = useState(false);
  // New lines must not reorder the values under the pointer.
  const counted = useRef(lines);
  if (!isPointedAt || counted.current.length === 0 || lines.length === 0) counted.current = lines;
  const shown = counted.current;
  const fields = useMemo(
    () => (isOpen ? frequentValues(shown, valuesPerField).slice(0, mostFields) : []),
    [shown, isOpen],
  );
  return (
    <details
      class="log-fields"
      open={isOpen}
      onToggle={(event) => setOpen(event.currentTarget.open)}
      onPointerEnter={() => setPointedAt(true)}
      onPointerLeave={() => setPointedAt(false)}
    >
      <summary>
        Fields <span class="hint">of the loaded lines</span>
      </summary>
      {fields.map((field) => (
        <Field
          key={`${field.isOrigin} ${field.field}`}
          counted={field}
          total={shown.length}
          onFilter={onFilter}
        />
      ))}
    </details>
  );
}

function Field(props: { counted: FieldValues; total: number; onFilter: FilterBy }): JSX.Element {
  const { field, isOrigin, distinct, values } = props.counted;
  const [isOpen, setOpen] = useState(openAtFirst.includes(field));
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        {fieldTitle(props.counted)}{' '}
        <span class="hint">{distinct === 1 ? '1 value' : `${formatNumber(distinct)} values`}</span>
      </summary>
      <ul>
        {values.map(({ value, count }) => (
          <li key={value} style={{ '--share': `${(count / props.total) * 100}%` }}>
            <FieldValue field={field} value={value} isOrigin={isOrigin} onFilter={props.onFilter} />
            <span class="muted">{formatNumber(count)}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}
