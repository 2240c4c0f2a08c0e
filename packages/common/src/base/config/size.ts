import type { JsonSchema } from './validator.js';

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

/** Bytes in binary units: `512 B`, `1.4 GiB`. */
export function formatBytes(count: number): string {
  const names = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = count;
  let unit = 0;
  while (value >= 1024 && unit < names.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${names[unit]}`;
}
