import { formatDuration, getOrAdd } from '@shoal/common';
import type { Enum, Field, FieldNumbers, FieldType, Message } from './model.js';
import { shortName } from './model.js';
import { pascalCase, snakeCase } from './names.js';

/** The keywords of JSON Schema that `npm run gen` writes and that matter here. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly contentEncoding?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly const?: string;
  readonly enum?: readonly string[];
  /** A schema, and null. */
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | false;
}

const scalars = { string: 'string', boolean: 'bool', integer: 'int64', number: 'double' } as const;

/** The only tuple: a point in a series. */
const point: Schema = {
  properties: { 0: { type: 'integer', format: 'epoch-ms' }, 1: { type: 'number' } },
  required: ['0', '1'],
};
/** Keys that wouldn't make a usable name. */
const renamed: Readonly<Record<string, string>> = { 0: 'at', 1: 'value', forMs: 'duration' };

/** Turns JSON Schemas into messages. */
export class MessageMaker {
  /** The shared messages so far. */
  readonly views: Map<string, Message> = new Map();
  readonly numbers: Record<string, string>;
  readonly #schemas: Readonly<Record<string, Schema>>;
  readonly #taken: ReadonlySet<string>;

  /** `taken`: the names of services. A view with such a name ends in `View`. */
  constructor(views: Readonly<Record<string, Schema>>, numbers: FieldNumbers, taken: ReadonlySet<string>) {
    this.#schemas = views;
    this.numbers = { ...numbers };
    this.#taken = taken;
  }

  /** The message for an object. It has this name unless it is a view. */
  message(schema: Schema, name: string, isInput: boolean): Message {
    if (schema.$ref !== undefined) return this.#view(schema.$ref.replace(/.*\//, ''));
    const { properties = {}, required = [] } = schema.oneOf === undefined ? schema : merged(schema.oneOf);
    const fields = Object.entries(properties).map(([key, property]) =>
      this.#field(name, key, property, required.includes(key), isInput),
    );
    const comment = name.includes('.') ? '' : (schema.description ?? '');
    return { kind: 'message', name, comment, fields, isList: false, reserved: this.#reserved(name, fields) };
  }

  #view(name: string): Message {
    return getOrAdd(this.views, name, () =>
      this.message(this.#schemas[name] ?? {}, this.#taken.has(name) ? `${name}View` : name, false),
    );
  }

  #field(parent: string, key: string, whole: Schema, isRequired: boolean, isInput: boolean): Field {
    const schema = whole.anyOf?.[0] ?? whole;
    const unit = /[a-z](Ms|Seconds)$/.exec(key)?.[1];
    const name = renamed[key] ?? snakeCase(key.replace(/(Ms|Seconds)$/, '')).replace(/^\d/, 'status_$&');
    const inner = `${parent}.${pascalCase(name)}`;
    const base = {
      key,
      name,
      number: this.#number(parent, name),
      isRequired,
      comment: `${isInput && isRequired ? 'Required. ' : ''}${comment(whole, schema, unit === 'Ms')}`.trim(),
    };
    const { items, minItems = 0, additionalProperties: values } = schema;
    if (unit !== undefined)
      return { ...base, label: 'plain', type: { kind: 'duration', unit: unit === 'Ms' ? 'ms' : 's' } };
    // protobuf can't tell an empty list from none. Where none means "all", an empty one must not pass for it.
    const needsPresence = whole !== schema || (isInput && !isRequired && minItems > 0);
    if (items !== undefined && !needsPresence)
      return { ...base, label: 'repeated', type: this.#type(items, inner, isInput) };
    if (values && !isFree(values)) return { ...base, label: 'map', type: this.#type(values, inner, isInput) };
    const type = this.#type(schema, inner, isInput);
    const isScalar = ['string', 'bytes', 'bool', 'int64', 'double'].includes(type.kind);
    // A forgotten count must not be taken for 0. An empty text counts as missing instead.
    const mayBeUnset = !isRequired || whole !== schema || (isInput && schema.type !== 'string');
    return { ...base, label: isScalar && mayBeUnset ? 'optional' : 'plain', type };
  }

  #type(schema: Schema, name: string, isInput: boolean): FieldType {
    const { type = '', format, items } = schema;
    if (schema.$ref !== undefined || schema.properties !== undefined)
      return this.message(schema, name, isInput);
    if (schema.enum !== undefined) return this.#enum(name, schema.enum);
    if (items?.type === 'number' && schema.maxItems === 2) return this.message(point, name, isInput);
    if (items !== undefined) {
      const list = { properties: { values: { items } }, required: ['values'] };
      return { ...this.message(list, name, isInput), isList: true };
    }
    if (format === 'epoch-ms') return { kind: 'timestamp' };
    if (format === 'duration-ms') return { kind: 'duration', unit: 'ms' };
    if (format === 'duration-text') return { kind: 'duration', unit: 'text' };
    if (schema.contentEncoding === 'base64') return { kind: 'bytes' };
    if (schema.const !== undefined) return { kind: 'string' };
    if (type in scalars) return { kind: scalars[type as keyof typeof scalars] };
    return { kind: type === 'object' ? 'struct' : 'value' };
  }

  #enum(name: string, texts: readonly string[]): Enum {
    const prefix = snakeCase(shortName({ name }));
    const entries = texts.map((text) => {
      const value = { name: `${prefix}_${snakeCase(text)}`.toUpperCase(), number: this.#number(name, text) };
      return [text, value] as const;
    });
    const values = new Map(entries);
    return { kind: 'enum', name, values, reserved: this.#reserved(name, [...values.values()]) };
  }

  #number(type: string, name: string): number {
    const names = this.numbers[type]?.split(' ') ?? [];
    if (!names.includes(name)) names.push(name);
    this.numbers[type] = names.join(' ');
    return names.indexOf(name) + 1;
  }

  #reserved(type: string, used: readonly { readonly number: number }[]): number[] {
    const all = this.numbers[type]?.split(' ').map((_, index) => index + 1) ?? [];
    return all.filter((number) => !used.some((one) => one.number === number));
  }
}

/** Whether a schema allows any value. */
function isFree(schema: Schema): boolean {
  return Object.keys(schema).every((keyword) => keyword === 'description');
}

/** A union of objects is one message, as in JSON: an enum says which of its fields are set. */
function merged(variants: readonly Schema[]): Schema {
  const properties: Record<string, Schema> = {};
  for (const [key, property] of variants.flatMap((variant) => Object.entries(variant.properties ?? {}))) {
    const earlier = properties[key]?.enum ?? [];
    properties[key] = property.const === undefined ? property : { enum: [...earlier, property.const] };
  }
  return { properties };
}

/** A description without what only holds for JSON. */
function comment(whole: Schema, schema: Schema, isMs: boolean): string {
  const text = (whole.description ?? schema.description ?? '')
    .replace(
      /^(Milliseconds since the epoch|As base64)\.\s*|,? (as|in) base64|,? \(?(in )?(ms|milliseconds) since the epoch\)?/g,
      '',
    )
    .replace(/,? in (ms|milliseconds)\b|, ms\b/g, '')
    .replace(/\bnull\b/g, 'unset')
    .replace(/\bNull\b/g, 'Unset');
  const usual = isMs && typeof whole.default === 'number' ? formatDuration(whole.default) : whole.default;
  return usual === undefined || usual === '' ? text : `${text} Default: ${String(usual)}.`.trim();
}
