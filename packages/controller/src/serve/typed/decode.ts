import { isUtf8 } from 'node:buffer';
import { formatDuration, ShoalError } from '@shoal/common';
import protobuf from 'protobufjs/minimal.js';
import type { Field, FieldType, Message } from './model.js';

/** One occurrence of a field: a varint, a double, or delimited bytes. */
type Item = { readonly varint: number } | { readonly double: number } | Buffer;

/** Limit for the nesting of free-form values. */
const deepest = 32;

/**
 * Decodes a request to the input that REST would get, which isn't validated yet. Unlike most of protobuf, it refuses
 * unknown fields: a newer client's option must not be ignored in a change.
 * @throws ShoalError `input-invalid`, with the JSON pointer of the field
 */
export function decode(message: Message, bytes: Buffer, path = ''): unknown {
  const found = split(bytes, path);
  const unknown = [...found.keys()].find(
    (number) => !message.fields.some((field) => field.number === number),
  );
  if (unknown !== undefined)
    throw invalid(
      path,
      `no field with the number ${unknown}; the client's .proto files may be newer than the controller`,
    );
  const entries = message.fields.map((field) => {
    const place = message.isList ? path : `${path}/${field.key}`;
    return [field.key, readField(field, found.get(field.number) ?? [], place)] as const;
  });
  return message.isList
    ? entries[0]?.[1]
    : Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function readField({ label, type, isRequired }: Field, items: readonly Item[], path: string): unknown {
  if (items.length === 0) return label === 'repeated' && isRequired ? [] : undefined;
  if (label === 'map') return readMap(type, items, path, 0);
  if (label === 'repeated') {
    const all = items.flatMap((item) => unpack(type, item, path));
    return all.map((item, index) => read(type, item, `${path}/${index}`, 0) ?? null);
  }
  // The parts of a message are merged. Of other values, the last one counts.
  const item = type.kind === 'message' ? Buffer.concat(items.map((one) => asBytes(one, path))) : items.at(-1);
  const value = read(type, item, path, 0);
  return label === 'plain' && value === '' ? undefined : value;
}

/** Clients send a list of numbers as one item. */
function unpack({ kind }: FieldType, item: Item, path: string): Item[] {
  if (!Buffer.isBuffer(item) || !['enum', 'int64', 'bool', 'double'].includes(kind)) return [item];
  const items: Item[] = [];
  scan(item, path, (reader) => items.push(readItem(reader, kind === 'double' ? 1 : 0)));
  return items;
}

/** `item` is undefined where a value was left out because it is the default. */
function read(type: FieldType, item: Item | undefined, path: string, depth: number): unknown {
  switch (type.kind) {
    case 'string':
      return asText(item, path);
    case 'bytes':
      return asBytes(item, path).toString('base64');
    case 'bool':
      return asVarint(item, path) !== 0;
    case 'int64':
      return asVarint(item, path);
    case 'double':
      if (item !== undefined && !('double' in item)) throw invalid(path, 'expected a double');
      return item?.double ?? 0;
    case 'enum': {
      const number = asVarint(item, path);
      const [text] = [...type.values].find(([, value]) => value.number === number) ?? [];
      if (text === undefined && number !== 0) throw invalid(path, `no value with the number ${number}`);
      return text;
    }
    case 'message':
      return decode(type, asBytes(item, path), path);
    case 'timestamp':
      return readMs(item, path);
    case 'duration': {
      const ms = readMs(item, path);
      if (ms < 0) throw invalid(path, 'expected a duration of 0s or more');
      return type.unit === 'text' ? formatDuration(ms) : ms / (type.unit === 's' ? 1000 : 1);
    }
    case 'struct':
      return readMap({ kind: 'value' }, split(asBytes(item, path), path).get(1) ?? [], path, depth + 1);
    case 'value':
      return readValue(split(asBytes(item, path), path), path, depth);
  }
}

function readMap(type: FieldType, items: readonly Item[], path: string, depth: number): object {
  return Object.fromEntries(
    items.map((item) => {
      const entry = split(asBytes(item, path), path);
      return [asText(entry.get(1)?.at(-1), path), read(type, entry.get(2)?.at(-1), path, depth)];
    }),
  );
}

/** Parts of a millisecond are dropped. */
function readMs(item: Item | undefined, path: string): number {
  const fields = split(asBytes(item, path), path);
  const [seconds = 0, nanos = 0] = [1, 2].map((number) => asVarint(fields.get(number)?.at(-1), path));
  if (Math.abs(nanos) >= 1e9) throw invalid(path, `expected nanos below one second, found ${nanos}`);
  return seconds * 1000 + Math.trunc(nanos / 1e6);
}

/** The fields of `google.protobuf.Value`. */
function readValue(fields: ReadonlyMap<number, readonly Item[]>, path: string, depth: number): unknown {
  if (depth > deepest) throw invalid(path, `expected at most ${deepest} levels`);
  const [number, items = []] = [...fields].at(-1) ?? [];
  const kind = ({ 2: 'double', 3: 'string', 4: 'bool', 5: 'struct' } as const)[number as 2];
  if (kind !== undefined) return read({ kind }, items.at(-1), path, depth);
  if (number !== 6) return null;
  const list = split(asBytes(items.at(-1), path), path).get(1) ?? [];
  return list.map((item) => read({ kind: 'value' }, item, path, depth + 1));
}

/** The items of a message, by the numbers of their fields. */
function split(bytes: Buffer, path: string): Map<number, Item[]> {
  const fields = new Map<number, Item[]>();
  scan(bytes, path, (reader) => {
    const tag = reader.uint32();
    const items = fields.get(tag >>> 3) ?? [];
    fields.set(tag >>> 3, items);
    items.push(readItem(reader, tag & 7));
  });
  return fields;
}

function scan(bytes: Buffer, path: string, readNext: (reader: protobuf.Reader) => void): void {
  const reader = protobuf.Reader.create(bytes);
  try {
    while (reader.pos < reader.len) readNext(reader);
  } catch {
    throw invalid(path, "expected a protobuf message, found bytes that aren't one");
  }
}

function readItem(reader: protobuf.Reader, wireType: number): Item {
  if (wireType === 0) return { varint: Number(reader.int64()) };
  if (wireType === 1) return { double: reader.double() };
  if (wireType === 2) return reader.bytes() as Buffer;
  throw new Error('no field has this wire type');
}

function asBytes(item: Item | undefined, path: string): Buffer {
  if (item === undefined || Buffer.isBuffer(item)) return item ?? Buffer.alloc(0);
  throw invalid(path, 'expected a text, bytes or a message, found a number');
}

function asText(item: Item | undefined, path: string): string {
  const bytes = asBytes(item, path);
  if (!isUtf8(bytes)) throw invalid(path, 'expected UTF-8');
  return bytes.toString();
}

function asVarint(item: Item | undefined, path: string): number {
  if (item === undefined || 'varint' in item) return item?.varint ?? 0;
  throw invalid(path, 'expected an integer');
}

function invalid(path: string, what: string): ShoalError {
  const message = path === '' ? what : `${path.slice(1).replaceAll('/', '.')}: ${what}`;
  return new ShoalError('input-invalid', `Invalid input: ${message}`, { problems: [{ path, message }] });
}
