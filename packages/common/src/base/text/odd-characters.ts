/**
 * Describes characters that look like YAML syntax but aren't. They often come from web pages, chats and word
 * processors. The result ends a message, such as `; it has a no-break space (U+00A0): type an ordinary
 * space`; it is empty if there are none.
 */
export function oddCharacters(text: string): string {
  const space = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/.exec(text)?.[0];
  if (space !== undefined) return `; it has ${spaceName(space)}: type an ordinary space`;
  const invisible = /[\u00ad\u200b-\u200f\u2060\ufeff]/.exec(text)?.[0];
  if (invisible !== undefined) return `; it has an invisible character (${codeOf(invisible)}): type it again`;
  const quote = /[\u2018-\u201f\u00ab\u00bb\u2039\u203a]/.exec(text)?.[0];
  if (quote !== undefined) return `; it has a typographic quote (${quote}): type a straight one`;
  if (/[\uff01-\uff5e]/.test(text)) return '; it has full-width letters: type ordinary ones';
  return '';
}

/** Whether typographic quotes enclose the text, as word processors insert them. */
export function isInTypographicQuotes(text: string): boolean {
  return /^(?:[\u201c-\u201f][^\u201c-\u201f]*[\u201c-\u201f]|[\u2018-\u201b][^\u2018-\u201b]*[\u2018-\u201b])$/s.test(
    text,
  );
}

/** Whether the text starts or ends with an unusual space. */
export function hasOddEdge(text: string): boolean {
  return /^[\u00a0\u2000-\u200b\u202f\u3000\ufeff]|[\u00a0\u2000-\u200b\u202f\u3000\ufeff]$/.test(text);
}

function spaceName(space: string): string {
  return `${space === '\u00a0' ? 'a no-break space' : 'an unusual space'} (${codeOf(space)})`;
}

function codeOf(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}
