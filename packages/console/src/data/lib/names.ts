const collator = new Intl.Collator('en', { numeric: true });

/** Orders names as people do: gw-8 before gw-10. */
export function compareNames(a: string, b: string): number {
  return collator.compare(a, b);
}

/** Sorted names without duplicates. */
export function uniqueNames(names: Iterable<string>): readonly string[] {
  return [...new Set(names)].sort(compareNames);
}

/** The items of a text with commas. A space doesn't separate, so a mistyped name never becomes two. */
export function commaList(text: string): string[] {
  return text.split(',').flatMap((item) => item.trim() || []);
}

/** Characters that would be invisible, or change the order of the characters around them. */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Text from requests, such as a path, with a visible sign for each invisible character. */
export function visibleText(text: string): string {
  return text.replaceAll(invisible, '\u{fffd}');
}
