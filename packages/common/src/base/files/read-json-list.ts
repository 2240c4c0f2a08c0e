import { readIfExists } from './read-if-exists.js';

/** The items of a file with a JSON list; none if it doesn't exist. Undefined if it is damaged. */
export async function readJsonList<T>(
  path: string,
  isItem: (value: unknown) => value is T,
): Promise<readonly T[] | undefined> {
  const text = (await readIfExists(path)) ?? '[]';
  try {
    const items: unknown = JSON.parse(text.trim());
    return Array.isArray(items) && items.every(isItem) ? items : undefined;
  } catch {
    return undefined;
  }
}
