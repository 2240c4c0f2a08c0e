import type { LogLine } from '../../api/views/cluster-views.js';
import { logTypeOf } from './log-type.js';

/** The most frequent values of a field among some lines. */
export interface FieldValues {
  readonly field: string;
  /** It is the line's node, service or source. A parsed field can have the same name. */
  readonly isOrigin: boolean;
  /** How many lines have the field. */
  readonly lines: number;
  /** How many different values it has. */
  readonly distinct: number;
  /** The most frequent first. */
  readonly values: readonly { readonly value: string; readonly count: number }[];
}

/** Where a line comes from. */
export const originFields = ['node', 'service', 'source'] as const;

/** What people look at first. */
const leadingFields = ['level', 'status', 'method', 'path'];

/** The origin of these lines, then their fields, the most common first; each with up to `most` values. */
export function frequentValues(lines: readonly LogLine[], most: number): FieldValues[] {
  const origins = lines.flatMap((line) =>
    originFields.map((field) => [field, field === 'source' ? logTypeOf(line.source) : line[field]] as const),
  );
  const parsed = lines.flatMap(({ fields }) => Object.entries(fields));
  const rank = ({ field }: FieldValues): number =>
    leadingFields.includes(field) ? leadingFields.indexOf(field) : leadingFields.length;
  return [
    ...countValues(origins, true, most),
    ...countValues(parsed, false, most).sort(
      (a, b) => rank(a) - rank(b) || b.lines - a.lines || a.field.localeCompare(b.field),
    ),
  ];
}

function countValues(
  pairs: readonly (readonly [string, string])[],
  isOrigin: boolean,
  most: number,
): FieldValues[] {
  const fields = new Map<string, Map<string, number>>();
  for (const [field, value] of pairs) {
    if (value === '') continue;
    const counts = fields.get(field) ?? new Map<string, number>();
    fields.set(field, counts.set(value, (counts.get(value) ?? 0) + 1));
  }
  return [...fields].map(([field, counts]) => {
    const values = [...counts]
      .map(([value, count]) => ({ value, count }))
      .sort((a, b) => b.count - a.count || (a.value < b.value ? -1 : 1));
    const lines = values.reduce((sum, { count }) => sum + count, 0);
    return { field, isOrigin, lines, distinct: values.length, values: values.slice(0, most) };
  });
}
