/** Words that mean nothing special to systemd. */
const plain = /^[\w/.,:=+-]+$/;
/** systemd ignores a line with a character that it doesn't accept as UTF-8. */
const unprintable = /[\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/gu;

/**
 * A command for `ExecStart=` and its relatives, so that the program gets exactly these arguments
 * (systemd.service(5), "Command lines"). No word may contain NUL.
 */
export function execLine(words: readonly string[], separator = ' '): string {
  return words.map(quoted).join(separator);
}

function quoted(word: string): string {
  if (plain.test(word)) return word;
  const escaped = word
    .replace(/[\\"]/g, '\\$&')
    .replace(/[%$]/g, '$&$&')
    .replace(unprintable, (character) => Buffer.from(character).toString('hex').replace(/../g, '\\x$&'));
  return `"${escaped}"`;
}
