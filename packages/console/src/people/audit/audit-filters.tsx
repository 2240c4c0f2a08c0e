import type { AuditResult, OperationInput } from '@shoal/common';
import { cleanText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useParameter } from '../../data/state/parameter.js';

/** What the page searches for. */
export type AuditFilter = Omit<OperationInput<'audit.list'>, 'limit' | 'before'>;

const results: readonly AuditResult[] = ['ok', 'failed', 'refused', 'started'];

/** The filter in the page's address. */
export function useAuditFilter(): AuditFilter {
  const [user] = useParameter('user');
  const [operation] = useParameter('operation');
  const [wanted] = useParameter('result');
  const since = Date.parse(useParameter('since')[0]);
  const until = Date.parse(useParameter('until')[0]);
  const result = results.find((one) => one === wanted);
  return {
    ...(user === '' ? {} : { user }),
    ...(operation === '' ? {} : { operation }),
    ...(result === undefined ? {} : { result }),
    ...(since >= 0 ? { since } : {}),
    // The field has no seconds, and its minute is included.
    ...(until >= 0 ? { until: until + 59_999 } : {}),
  };
}

/** Without a placeholder, it takes a time. */
function FilterField({
  name,
  label,
  placeholder,
}: {
  name: string;
  label: string;
  placeholder?: string;
}): JSX.Element {
  const [value, setValue] = useParameter(name);
  const ref = useRef<HTMLInputElement>(null);
  // With a `value` attribute, each new result would erase what is being typed.
  useEffect(() => {
    if (ref.current !== null && ref.current.value !== value) ref.current.value = value;
  }, [value]);
  const kind =
    placeholder === undefined
      ? ({ type: 'datetime-local' } as const)
      : ({ type: 'text', placeholder } as const);
  return (
    <label>
      {label}
      <input {...kind} ref={ref} onChange={(event) => setValue(cleanText(event.currentTarget.value))} />
    </label>
  );
}

/** The fields of the filter. A text applies with Enter, or when its field is left. */
export function AuditFilters(): JSX.Element {
  const [result, setResult] = useParameter('result');
  return (
    <search class="filters audit-filters">
      <FilterField name="user" label="User" placeholder="name or token:NAME" />
      <FilterField name="operation" label="Operation" placeholder="secret or secret.set" />
      <label>
        Result
        <select value={result} onChange={(event) => setResult(event.currentTarget.value)}>
          <option value="">all results</option>
          {results.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
      </label>
      <FilterField name="since" label="Since" />
      <FilterField name="until" label="Until" />
    </search>
  );
}
