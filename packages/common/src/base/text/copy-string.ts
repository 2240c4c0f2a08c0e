/** A slice keeps the whole string that it was cut from in memory. Its copy doesn't. */
export function copyString(text: string): string {
  return ` ${text}`.slice(1);
}
