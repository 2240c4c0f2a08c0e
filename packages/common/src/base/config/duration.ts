import { ShoalError } from '../errors/shoal-error.js';
import type { JsonSchema } from './validator.js';

/* The package ms reads only one unit, and parse-duration skips text that it doesn't understand. */

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Pattern of a duration, for JSON schemas. */
export const durationPattern: string = '^([0-9]+(\\.[0-9]+)?(ms|s|m|h|d))+$';

const duration = new RegExp(durationPattern);

/** Describes a valid duration in error messages. */
export const durationExpected: string = 'a length of time such as 500ms, 10s, 5m, 24h or 7d';

/** The JSON Schema of a duration. */
export const durationSchema: JsonSchema = {
  type: 'string',
  pattern: durationPattern,
  expected: durationExpected,
};

/** Whether `parseDuration` accepts it. */
export function isDuration(text: string): boolean {
  return duration.test(text);
}

/**
 * Parses a duration such as `500ms`, `10s`, `1h30m` or `7d` to milliseconds. Throws `invalid_input` for other
 * text.
 */
export function parseDuration(text: string): number {
  if (!isDuration(text)) {
    throw new ShoalError('duration-invalid', `expected ${durationExpected}, found ${JSON.stringify(text)}`);
  }
  let total = 0;
  for (const [, amount, unit] of text.matchAll(/([0-9.]+)(ms|[smhd])/g)) {
    total += Number(amount) * (unitMs[unit ?? ''] ?? 0);
  }
  return Math.round(total);
}

/**
 * Formats milliseconds as a duration: `90000` as `1m30s`. Fractions are rounded; negative values become `0s`.
 */
export function formatDuration(ms: number): string {
  let rest = Math.round(ms);
  if (!(rest > 0)) return '0s';
  let text = '';
  for (const unit of ['d', 'h', 'm', 's', 'ms']) {
    const size = unitMs[unit] ?? 1;
    const count = Math.floor(rest / size);
    if (count > 0) text += `${count}${unit}`;
    rest -= count * size;
  }
  return text;
}
