import type { JsonSchema } from '@shoal/common';

/** JSON Schema of a size. */
export const sizeSchema: JsonSchema = {
  type: ['string', 'integer'],
  pattern: '^[0-9]+ ?([KMG]iB)?$',
  minimum: 1,
  expected: 'a size such as 64MiB or 1GiB, or a number of bytes',
};

const units: Readonly<Record<string, number>> = { '': 1, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };

/** A validated size in bytes. */
export function parseSize(value: string | number): number {
  if (typeof value === 'number') return value;
  const [, digits = '0', unit = ''] = /^([0-9]+) ?([KMG]iB)?$/.exec(value) ?? [];
  return Number(digits) * (units[unit] ?? 1);
}
