import { isMapping } from '../../base/config/is-mapping.js';

/** A text somewhere in a document. */
interface Text {
  /** The key of the text, or of the list that has it. */
  readonly key: string;
  /** Such as `clients[app].secret`. */
  readonly place: string;
  readonly value: string;
}

/**
 * `document | texts: "name", "id"` lists the texts at any depth of a mapping, or of JSON text. An entry of a
 * list is named by the first of these keys that it has, or else by its index. Text that isn't JSON has none.
 */
export function textsFilter(document: unknown, ...names: string[]): Text[] {
  const below = (value: unknown, key: string, place: string): Text[] => {
    if (typeof value === 'string') return [{ key, place, value }];
    if (Array.isArray(value)) {
      return value.flatMap((entry, index) => {
        const name = names.map((one) => entry?.[one]).find((found) => typeof found === 'string');
        return below(entry, key, `${place}[${name ?? index}]`);
      });
    }
    if (!isMapping(value)) return [];
    return Object.entries(value).flatMap(([inner, one]) =>
      below(one, inner, place ? `${place}.${inner}` : inner),
    );
  };
  return below(typeof document === 'string' ? parsed(document) : document, '', '');
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text.trim());
  } catch {
    return undefined;
  }
}
