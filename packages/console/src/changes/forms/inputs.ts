import type { JsonSchema } from '@shoal/common';
import { isMapping, schemaAt, withoutJsonComments } from '@shoal/common/words';

/** What the controls for one value hold. Undefined in its place: the value isn't set. */
export type Input =
  | Typed
  | Reference
  | { readonly kind: 'list'; readonly items: readonly (Input | undefined)[] }
  | { readonly kind: 'mapping'; readonly members: readonly Member[] };

interface Typed {
  readonly kind: 'text' | 'number' | 'json';
  readonly text: string;
  /** The text becomes a new secret, and the spec gets its name. */
  readonly isSecret?: boolean;
  /** The user has set `isSecret`, so it is no longer guessed. */
  readonly isDecided?: boolean;
}

/** A stored secret or certificate. Without a name, it is created with the revision. */
export interface Reference {
  readonly kind: 'secret' | 'certificate';
  readonly name?: string;
}

export type Member = readonly [key: string, input: Input | undefined];

/**
 * Names a new secret or certificate. `path` starts at the parameter; `hosts` are for certificates; `typed` is the value
 * of a secret that isn't random.
 */
export type Create = (
  kind: Reference['kind'],
  path: readonly string[],
  hosts: readonly string[],
  typed?: string,
) => string;

/** References that people type into text fields, as they would in a spec. */
export const typedReference =
  /^\{ *(secret|certificate|signingKey|address|host): +([\w.-]+)(?: *, *via: +(\w+))? *\}$/;

/** The schemas of a mapping's fixed keys. */
export function properties(schema: JsonSchema): Readonly<Record<string, JsonSchema>> {
  return (schema['properties'] ?? {}) as Record<string, JsonSchema>;
}

/** The schema of a list's item, or of a mapping's member. What is in a secret value is secret too. */
export function partSchema(schema: JsonSchema, key: string): JsonSchema {
  return { ...(schema['secret'] === true && { secret: true }), ...schemaAt(schema, [key]) };
}

/** The kind of controls for a schema. `json`: it describes too little for anything else. */
export function inputKind(schema: JsonSchema): Exclude<Input['kind'], Reference['kind']> {
  const { type, items, additionalProperties: others } = schema;
  if (type === 'integer' || type === 'number') return 'number';
  if (type === 'array') return isMapping(items) ? 'list' : 'json';
  if (type === 'object')
    return isMapping(others) || others === false || (others === undefined && isDescribed(schema))
      ? 'mapping'
      : 'json';
  return [type].flat().includes('string') && ![type].flat().includes('object') ? 'text' : 'json';
}

function isDescribed(schema: JsonSchema): boolean {
  const all = Object.values(properties(schema));
  return all.length > 0 && all.every(({ description }) => description !== undefined);
}

/** A value of a spec as the form holds it. What no other control can hold exactly becomes JSON. */
export function toInput(schema: JsonSchema, value: unknown): Input | undefined {
  if (value === undefined) return undefined;
  const kind = inputKind(schema);
  if (kind === 'list' && Array.isArray(value))
    return { kind, items: value.map((item, index) => toInput(partSchema(schema, `${index}`), item)) };
  if (kind === 'mapping' && isMapping(value))
    return {
      kind,
      members: Object.entries(value).map(([key, member]) => [key, toInput(partSchema(schema, key), member)]),
    };
  if (kind === 'number' && typeof value === 'number') return { kind, text: String(value) };
  return (
    (kind === 'text' ? textInput(value) : undefined) ?? { kind: 'json', text: JSON.stringify(value, null, 2) }
  );
}

function textInput(value: unknown): Input | undefined {
  if (typeof value === 'string')
    return typedReference.test(value) ? undefined : { kind: 'text', text: value };
  if (!isMapping(value)) return undefined;
  const { via, ...rest } = value;
  const [[key, name] = [], ...others] = Object.entries(rest);
  if (typeof name !== 'string' || others.length > 0 || (via !== undefined && via !== 'proxy'))
    return undefined;
  if (!via && (key === 'secret' || key === 'certificate')) return { kind: key, name };
  const text = `{ ${key}: ${name}${via ? ', via: proxy' : ''} }`;
  return typedReference.test(text) ? { kind: 'text', text } : undefined;
}

/** The value for the spec. Text that isn't what its field expects stays text, so that the controller reports it. */
export function toValue(
  schema: JsonSchema,
  input: Input | undefined,
  create: Create,
  path: readonly string[] = [],
  hosts: readonly string[] = [],
): unknown {
  switch (input?.kind) {
    case undefined:
      return undefined;
    case 'text': {
      const [, key, name, via] = typedReference.exec(input.text) ?? [];
      if (key !== undefined) return { [key]: name, ...(via && { via }) };
      return input.isSecret && input.text !== ''
        ? { secret: create('secret', path, [], input.text) }
        : input.text;
    }
    case 'number':
    case 'json':
      return parsed(input.text);
    case 'secret':
    case 'certificate':
      return { [input.kind]: input.name ?? create(input.kind, path, hosts) };
    case 'list':
      return input.items
        .map((item, index) => toValue(partSchema(schema, `${index}`), item, create, [...path, `${index}`]))
        .map((item) => (item === undefined ? '' : item));
    case 'mapping':
      return Object.fromEntries(
        input.members
          .map(([key, member]) => [
            key,
            toValue(
              partSchema(schema, key),
              member ?? withoutValue(schema, key),
              create,
              [...path, key],
              hostsFor(schema, input.members, key),
            ),
          ])
          .filter(([, value]) => value !== undefined),
      );
  }
}

/** An entry that the user has named has the empty text, which can mean something: it removes a header. */
function withoutValue(schema: JsonSchema, key: string): Input | undefined {
  const isNamed = key !== '' && !Object.hasOwn(properties(schema), key);
  return isNamed && inputKind(partSchema(schema, key)) === 'text' ? { kind: 'text', text: '' } : undefined;
}

function parsed(text: string): unknown {
  if (text.trim() === '') return undefined;
  try {
    return JSON.parse(withoutJsonComments(text), (_, value) =>
      typeof value === 'number' && !Number.isFinite(value) ? text : value,
    );
  } catch {
    return text;
  }
}

/** Why a text that starts like a mapping or a list isn't JSON. The controller would only report that it is a text. */
export function jsonMistake(text: string): string | undefined {
  try {
    if (/^\s*[{[]/.test(text)) JSON.parse(withoutJsonComments(text));
    return undefined;
  } catch (thrown) {
    return `This isn’t valid JSON. ${(thrown as SyntaxError).message}`;
  }
}

/** The host names that a certificate at `key` must cover. */
function hostsFor(schema: JsonSchema, members: readonly Member[], key: string): string[] {
  const sibling = partSchema(schema, key)['certificateFor'];
  if (typeof sibling !== 'string') return [];
  const own = partSchema(schema, sibling);
  const given = toValue(own, members.find(([name]) => name === sibling)?.[1], () => '');
  return [given ?? own['default']]
    .flat()
    .filter((host): host is string => typeof host === 'string' && host !== '');
}

/** The members with another input at `key`, in the same order. */
export function withMember(members: readonly Member[], key: string, input: Input | undefined): Member[] {
  if (!members.some(([name]) => name === key)) return [...members, [key, input]];
  return members.map((member) => (member[0] === key ? [key, input] : member));
}

/** What a text's picker lists. Released blueprints can't get `refersTo`, so names and examples count too. */
export function pickerFor(schema: JsonSchema, key: string): Reference['kind'] | 'service' | undefined {
  if (inputKind(schema) !== 'text') return undefined;
  const { refersTo, certificateFor, secret, examples } = schema;
  const [example] = Array.isArray(examples) ? examples : [];
  if (refersTo === 'certificate' || certificateFor !== undefined || example?.certificate)
    return 'certificate';
  if (secret === true) return 'secret';
  return refersTo === 'service' || refersTo === 'call' || key === 'service' ? 'service' : undefined;
}

/** The members that a new mapping starts with: a new secret or certificate wherever it needs one. */
export function firstMembers(schema: JsonSchema): Member[] {
  return requiredKeys(schema).flatMap((key): Member[] => {
    const kind = pickerFor(partSchema(schema, key), key);
    return kind === 'secret' || kind === 'certificate' ? [[key, { kind }]] : [];
  });
}

/** What a key of a `group` holds when the user adds it: it is switched on, or has a first entry to fill in. */
export function addedInput(schema: JsonSchema): Input {
  const kind = inputKind(schema);
  if (kind === 'list') return { kind, items: [undefined] };
  if (kind !== 'mapping') return { kind, text: schema['type'] === 'boolean' ? 'true' : '' };
  if (isMapping(schema['additionalProperties'])) return { kind, members: [['', undefined]] };
  return { kind, members: requiredKeys(schema).map((key) => [key, addedInput(partSchema(schema, key))]) };
}

/** The keys of a mapping that have a `group`, by its name. */
export function groupedKeys(schema: JsonSchema): Map<string, string[]> {
  const groups = new Map<string, string[]>();
  for (const [key, { group }] of Object.entries(properties(schema)))
    if (typeof group === 'string') groups.set(group, [...(groups.get(group) ?? []), key]);
  return groups;
}

export function requiredKeys({ required }: JsonSchema): readonly string[] {
  return Array.isArray(required) ? required : [];
}

/** How many keys are basic if the blueprint marks none. */
const basicByDefault = 5;

/** The keys of a mapping that its form shows at first: the required and basic ones, and those that are `set`. None has a `group`. */
export function basicKeys(schema: JsonSchema, set: readonly string[]): string[] {
  const keys = Object.keys(properties(schema)).filter(
    (key) => partSchema(schema, key)['group'] === undefined,
  );
  const marked = keys.filter((key) => partSchema(schema, key)['basic'] === true);
  const basic = marked.length > 0 ? marked : keys.slice(0, basicByDefault);
  const shown = new Set([...requiredKeys(schema), ...basic, ...set]);
  return keys.filter((key) => shown.has(key));
}
