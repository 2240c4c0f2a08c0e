import type { OperationName } from '@shoal/common';
import { snakeCase } from './names.js';

/** How a JSON value travels. `unit`: a duration is a number of ms or seconds, or a text such as `90s`. */
export type FieldType =
  | { readonly kind: 'string' | 'bytes' | 'bool' | 'int64' | 'double' | 'timestamp' | 'struct' | 'value' }
  | { readonly kind: 'duration'; readonly unit: 'ms' | 's' | 'text' }
  | Enum
  | Message;

/** What has numbers. `name` includes the messages around it: `Rollout.Status`. */
interface Numbered {
  readonly name: string;
  /** The numbers of what was removed. */
  readonly reserved: readonly number[];
}

export interface Enum extends Numbered {
  readonly kind: 'enum';
  /** By their text in JSON. The number 0 means that the field isn't set. */
  readonly values: ReadonlyMap<string, { readonly name: string; readonly number: number }>;
}

export interface Field {
  /** In JSON. */
  readonly key: string;
  readonly name: string;
  readonly number: number;
  readonly type: FieldType;
  /** `optional`: its default value differs from not being set. A map's keys are strings. */
  readonly label: 'plain' | 'optional' | 'repeated' | 'map';
  readonly isRequired: boolean;
  readonly comment: string;
}

export interface Message extends Numbered {
  readonly kind: 'message';
  readonly comment: string;
  readonly fields: readonly Field[];
  /** In JSON, it is only the value of its one field, a list. */
  readonly isList: boolean;
}

export interface Method {
  readonly operation: OperationName;
  readonly name: string;
  readonly comment: string;
  readonly request: Message;
  readonly response: Message;
  readonly isStream: boolean;
}

/** One `.proto` file. */
export interface ProtoFile {
  readonly path: string;
  readonly imports: readonly string[];
  readonly service?: { readonly name: string; readonly comment: string; readonly methods: readonly Method[] };
  readonly messages: readonly Message[];
}

/** The names of a message's fields, or of an enum's values, in the order of their numbers from 1. */
export type FieldNumbers = Readonly<Record<string, string>>;

/** The typed API. The `.proto` files, reflection and the encoding all follow from it. */
export interface Api {
  readonly files: readonly ProtoFile[];
  readonly methods: ReadonlyMap<string, Method>;
  /** The given ones, with new names at the ends. */
  readonly numbers: FieldNumbers;
}

/** The messages and enums that are declared inside a message. */
export function nestedTypes({ name, fields }: Message): (Message | Enum)[] {
  return fields.flatMap(({ type }) => ('name' in type && type.name.startsWith(`${name}.`) ? type : []));
}

/** The well-known types, by their kind: name and file. */
export const wellKnown: Readonly<Partial<Record<FieldType['kind'], readonly [string, string]>>> = {
  timestamp: ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto'],
  duration: ['google.protobuf.Duration', 'google/protobuf/duration.proto'],
  struct: ['google.protobuf.Struct', 'google/protobuf/struct.proto'],
  value: ['google.protobuf.Value', 'google/protobuf/struct.proto'],
};

/** A type's name without the messages around it. */
export function shortName({ name }: Pick<Numbered, 'name'>): string {
  return name.replace(/.*\./, '');
}

/** The name of an enum's value 0. */
export function unspecified(type: Enum): string {
  return `${snakeCase(shortName(type)).toUpperCase()}_UNSPECIFIED`;
}
