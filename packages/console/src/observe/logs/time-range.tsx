import { defaultSince, filterOfView, type LogView } from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { ChangeView } from './log-filters.js';

const presets = new Map([
  ['5m', 'Last 5 minutes'],
  ['15m', 'Last 15 minutes'],
  ['1h', 'Last hour'],
  ['6h', 'Last 6 hours'],
  ['24h', 'Last 24 hours'],
  ['7d', 'Last 7 days'],
  ['30d', 'Last 30 days'],
  ['all', 'All time'],
]);

/** Chooses a period that ends now, or its start and end. */
export function TimeRange({ view, onChange }: { view: LogView; onChange: ChangeView }): JSX.Element {
  const preset = view.since || defaultSince;
  const isCustom = view.until !== '' || !presets.has(preset);
  const { since, until } = filterOfView(view, Date.now());
  const text = (at: number): string => new Date(at).toISOString();
  const choose = (value: string): void => {
    if (value !== 'custom') onChange({ since: value === defaultSince ? '' : value, until: '' });
    else onChange({ since: since === undefined ? 'all' : text(since), until: text(Date.now()) });
  };
  return (
    <div class="log-range">
      <select
        aria-label="Time range"
        value={isCustom ? 'custom' : preset}
        onChange={(event) => choose(event.currentTarget.value)}
      >
        {[...presets].map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
        <option value="custom">From, to</option>
      </select>
      {isCustom && (
        <>
          <TimeField
            label="From"
            at={since}
            onChange={(at) => onChange({ since: at === undefined ? 'all' : text(at) })}
          />
          {/* The field has no milliseconds, and its second is included. */}
          <TimeField
            label="To"
            at={until}
            onChange={(at) => onChange({ until: at === undefined ? '' : text(at + 999) })}
          />
        </>
      )}
    </div>
  );
}

interface TimeFieldProps {
  readonly label: string;
  /** ms since the epoch. undefined: the field is empty. */
  readonly at: number | undefined;
  readonly onChange: (at: number | undefined) => void;
}

/** A local time. It applies with Enter or when the field is left: each typed digit would be another search. */
function TimeField({ label, at, onChange }: TimeFieldProps): JSX.Element {
  const ref = useRef<HTMLInputElement>(null);
  const local =
    at === undefined
      ? ''
      : new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
  // With a `value` attribute, each new line would erase what is being typed.
  useEffect(() => {
    if (ref.current !== null) ref.current.value = local;
  }, [local]);
  const apply = (): void => {
    // A field also loses the focus when its page is left.
    if (ref.current === null) return;
    const typed = Date.parse(ref.current.value);
    if (!Object.is(typed, Date.parse(local))) onChange(Number.isNaN(typed) ? undefined : typed);
  };
  return (
    <input
      ref={ref}
      type="datetime-local"
      step={1}
      aria-label={label}
      title={`${label}, in your time zone`}
      onBlur={apply}
      onKeyDown={(event) => event.key === 'Enter' && apply()}
    />
  );
}
