/** Longest name of a route, backend or network, characters. */
export const longestName: number = 200;

/** Also invisible characters, those that change the direction of text, and halves of surrogate pairs. */
const control = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/** A text from a log as a name: without control characters, and cut to `longestName`. */
export function cleanName(text: string): string {
  if (text.length <= longestName && /^[\x20-\x7e]*$/.test(text)) return text;
  const visible = text.slice(0, 2 * longestName).replace(control, '');
  return visible.slice(0, longestName).replace(/\p{Cs}$/u, '');
}
