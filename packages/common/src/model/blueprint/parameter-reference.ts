import { durationExpected, durationPattern } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';

const reference = /^\{\{ *params\.(\w+) *\}\}$/;

/** The JSON Schema of a duration that can come from a parameter. */
export const durationOrParameter: JsonSchema = {
  type: 'string',
  pattern: `${durationPattern}|${reference.source}`,
  expected: `${durationExpected}, or "{{ params.NAME }}"`,
};

/** The parameter's value, if the whole text is `{{ params.NAME }}`; otherwise undefined. */
export function referencedValue(text: unknown, params: Readonly<Record<string, unknown>>): unknown {
  const name = typeof text === 'string' ? reference.exec(text)?.[1] : undefined;
  return name === undefined ? undefined : params[name];
}
