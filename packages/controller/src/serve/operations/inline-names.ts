import type { JsonSchema } from '@shoal/common';

/**
 * Generators of clients name an inline enum or object after its place: the property `state` of `GossipKey` becomes
 * `GossipKeyState`. This keeps such names apart from each other and from those of schemas, by a `title` where needed.
 */
export class InlineNames {
  readonly #taken: Set<string>;

  constructor(schemaNames: readonly string[]) {
    this.#taken = new Set(schemaNames.map(letters));
  }

  /** A schema that is called `name` in `parent`. Without a parent, it is one of the named schemas. */
  distinct(schema: JsonSchema, parent: string, name: string): JsonSchema {
    const isClass = 'enum' in schema || schema['type'] === 'object';
    const title = isClass && parent !== '' ? this.#take(parent, name) : name;
    const entries = Object.entries(schema).map(([keyword, value]) => {
      const inner = value as JsonSchema;
      switch (keyword) {
        case 'items':
          return [keyword, this.distinct(inner, parent, `${name}Item`)];
        case 'anyOf':
        case 'oneOf':
          return [
            keyword,
            (value as JsonSchema[]).map((one, index) =>
              this.distinct(one, parent || name, `${parent && name}Type${index}`),
            ),
          ];
        case 'additionalProperties':
          return [keyword, value && this.distinct(inner, parent + title, 'AdditionalProperty')];
        case 'properties':
          return [keyword, this.members(inner, parent + title)];
        default:
          return [keyword, value];
      }
    });
    return { ...Object.fromEntries(entries), ...(title === name ? {} : { title }) };
  }

  /** Like `distinct`, for schemas by their names. */
  members(schemas: JsonSchema, parent: string): JsonSchema {
    return Object.fromEntries(
      Object.entries(schemas).map(([name, one]) => [name, this.distinct(one as JsonSchema, parent, name)]),
    );
  }

  #take(parent: string, name: string): string {
    const key = letters(parent + name);
    if (this.#taken.has(key)) return this.#take(parent, `${name}Value`);
    this.#taken.add(key);
    return name;
  }
}

/** Generators change case and punctuation. */
function letters(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
}
