import { isSearchableField } from '@shoal/common/log-search';
import { escapeInvisible, logSourceTitle } from '@shoal/common/words';
import type { JSX } from 'preact';
import { Icon } from '../../ui/icon.js';

/** A value of a parsed field, or with `isOrigin` a node, service or source. */
export interface FieldAndValue {
  readonly field: string;
  readonly value: string;
  readonly isOrigin: boolean;
}

/** Narrows the search to lines with a value, or with `isNegated` to lines without it. */
export type FilterBy = (value: FieldAndValue, isNegated: boolean) => void;

/** The name of a field, as people read it. */
export function fieldTitle({ field, isOrigin }: Omit<FieldAndValue, 'value'>): string {
  return isOrigin && field === 'source' ? 'log type' : escapeInvisible(field);
}

/** A value, as a button that filters by it, and another that excludes it. */
export function FieldValue({ onFilter, ...own }: FieldAndValue & { onFilter: FilterBy }): JSX.Element {
  const { field, value, isOrigin } = own;
  const text = escapeInvisible(isOrigin && field === 'source' ? logSourceTitle(value) : value);
  if (value === '' || !isSearchableField(field)) return <span class="log-value">{text}</span>;
  const label = (verb: string) => ({
    title: `${verb} ${fieldTitle(own)} ${text}`,
    'aria-label': `${verb} ${fieldTitle(own)} ${text}`,
  });
  return (
    <>
      <button type="button" class="log-value" {...label('Only')} onClick={() => onFilter(own, false)}>
        {text}
      </button>
      {!isOrigin && (
        <button type="button" class="log-exclude" {...label('Exclude')} onClick={() => onFilter(own, true)}>
          <Icon name="minus" />
        </button>
      )}
    </>
  );
}
