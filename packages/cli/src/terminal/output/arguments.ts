import { longestTimerMs, parseDuration, ShoalError } from '@shoal/common';

/** Parses a flag or argument as a whole number of at least 1. */
export function positiveInteger(text: string): number {
  return wholeNumber(text, '');
}

/**
 * The same, with the flag's name in the error.
 *
 * @param flag - `--sites`
 */
export function positiveIntegerOf(flag: string): (text: string) => number {
  return (text) => wholeNumber(text, `${flag}: `);
}

/** Parses an argument as a whole number, which can be 0. An empty text isn't one. */
export function nonNegativeInteger(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new ShoalError('argument-invalid', `"${text}" is not a whole number of at least 0`);
}

function wholeNumber(text: string, whose: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1) {
    throw new ShoalError('argument-invalid', `${whose}"${text}" is not a whole number greater than 0`);
  }
  return value;
}

/**
 * Parses a waiting time to milliseconds.
 *
 * @throws ShoalError `invalid_input` if it isn't a duration, or too long for a timer
 */
export function waitingTime(text: string): number {
  const ms = parseDuration(text);
  if (ms <= longestTimerMs) return ms;
  throw new ShoalError(
    'argument-invalid',
    `${text} is too long to wait; use at most ${Math.floor(longestTimerMs / 86_400_000)}d`,
  );
}

/**
 * Collects the names of a flag that can be repeated, or has commas.
 * Empty names are kept for the controller to refuse: `--site "$UNSET"` must not mean the whole cluster.
 */
export function collect(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, ...text.split(',').map((name) => name.trim())];
}
