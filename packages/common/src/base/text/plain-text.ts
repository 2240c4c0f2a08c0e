/** Spaces, and characters that control terminals, lines or the direction of text, or that can't be seen. */
const disturbing = /[\s\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]+/gu;

/**
 * A text from users, nodes or programs as part of a sentence: one line without control characters or a final full
 * stop, so that it can't add lines or headers to a message. It is cut after `most` characters.
 */
export function plainText(text: string, most: number = 200): string {
  // Cut first, because the text can be very long. A character has at most two code units.
  const part = text.slice(0, most * 4);
  const characters = [...part.replace(disturbing, ' ').trim()];
  if (characters.length > most || part.length < text.length)
    return `${characters.slice(0, most - 1).join('')}…`;
  return characters.join('').replace(/(?<!\.)\.$/, '');
}
