/** Whether `at`, in ms since the epoch, lies in the years 1970 to 9999. Times from other hosts may not. */
export function isValidTime(at: number): boolean {
  return at >= 0 && at < Date.UTC(10_000, 0);
}

/** Formats a time to the minute: `2027-01-01 00:00 UTC`. */
export function utcTime(at: number): string {
  if (Number.isNaN(new Date(at).getTime())) return 'an unknown time';
  return `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
