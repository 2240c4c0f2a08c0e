import { ShoalError } from '@shoal/common';

/** Secrets that people paste into the wrong field: tokens, licenses, backup keys, and one-time links. */
const recognizable =
  /shoal1\.[\w.-]{20,}|shoal_[\w.-]{40,}|eyJ[\w.-]{30,}|AGE-SECRET-KEY-\w+|(?<=[#?&]token=|\/(?:first-run|invitation)#)[\w.-]{20,}/g;

/** Replaces secrets that can be recognized by their form. JSON stays valid. */
export function redact(text: string): string {
  return text.replace(recognizable, '[redacted]');
}

/** The fields that name what a read is about. Others, such as a search, can contain anything. */
export function targetIn(input: unknown): Record<string, string> {
  const fields = Object(input) as Record<string, unknown>;
  const named = ['name', 'node', 'service', 'site'].map((name) => [name, fields[name]]);
  return Object.fromEntries(named.filter(([, value]) => typeof value === 'string'));
}

function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** The outcome of a failed operation, as text for the record. Unexpected errors may contain anything. */
export function outcomeOf(error: unknown): string {
  if (!ShoalError.is(error)) return 'internal: Internal error in the controller';
  // These messages quote values from any field.
  return `${error.code}: ${error.reason === 'input-invalid' ? error.reason : error.message}`;
}

/** The same, but with the error's reason if its message could quote a part of `input` that isn't `recorded`. */
export function outcomeWithout(error: unknown, input: unknown, recorded: unknown): string {
  if (!ShoalError.is(error)) return outcomeOf(error);
  const shown = new Set(textsIn(recorded));
  const quotesParts = error.code === 'invalid_input' || error.problems.length > 0;
  const mayQuote = textsIn(input).some(
    (text) => !shown.has(text) && (quotesParts || error.message.includes(text)),
  );
  return mayQuote ? `${error.code}: ${error.reason}` : outcomeOf(error);
}
