import { isMapping, parseDuration } from '@shoal/common';
import protobuf from 'protobufjs/minimal.js';
import type { Field, FieldType, Message } from './model.js';

type Writer = protobuf.Writer;
type Json = Readonly<Record<string, unknown>>;

const [varint, fixed64, delimited] = [0, 1, 2];
const tag = (writer: Writer, number: number, wire: number): Writer => writer.uint32((number << 3) | wire);

/** Encodes an operation's output. It is written directly, because a converted copy would double the time. */
export function encode(message: Message, value: unknown): Buffer {
  const bytes = writeFields(protobuf.Writer.create(), message, value).finish();
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function writeFields(writer: Writer, { fields, isList }: Message, whole: unknown): Writer {
  for (const field of fields) {
    const value = isList ? whole : (whole as Json)[field.key];
    if (value !== undefined && (value !== null || field.type.kind === 'value'))
      writeField(writer, field, value);
  }
  return writer;
}

function writeField(writer: Writer, { label, number, type }: Field, value: unknown): void {
  if (label === 'repeated' && type.kind === 'int64') writeIntegers(writer, number, value as number[]);
  else if (label === 'repeated') for (const item of value as unknown[]) write(writer, number, type, item);
  else if (label === 'map') writeMap(writer, number, type, value as Json);
  else if (label === 'optional' || value || !isScalar(type)) write(writer, number, type, value);
}

const isScalar = ({ kind }: FieldType): boolean =>
  kind === 'string' || kind === 'int64' || kind === 'bool' || kind === 'double';

/** Packed: without a tag for each. */
function writeIntegers(writer: Writer, number: number, values: readonly number[]): void {
  if (values.length === 0) return;
  tag(writer, number, delimited).fork();
  for (const value of values) writer.int64(value);
  writer.ldelim();
}

function writeMap(writer: Writer, number: number, type: FieldType, map: Json): void {
  for (const key of Object.keys(map)) {
    if (map[key] === undefined) continue;
    writeText(tag(writer, number, delimited).fork(), 1, key);
    write(writer, 2, type, map[key]).ldelim();
  }
}

function write(writer: Writer, number: number, type: FieldType, value: unknown): Writer {
  switch (type.kind) {
    case 'string':
      return writeText(writer, number, value as string);
    case 'bytes':
      return tag(writer, number, delimited).bytes(Buffer.from(value as string, 'base64'));
    case 'bool':
      return tag(writer, number, varint).bool(value as boolean);
    case 'int64':
      return tag(writer, number, varint).int64(value as number);
    case 'double':
      return tag(writer, number, fixed64).double(value as number);
    case 'enum':
      return tag(writer, number, varint).int32(type.values.get(value as string)?.number ?? 0);
    case 'message':
      return writeFields(tag(writer, number, delimited).fork(), type, value).ldelim();
    case 'timestamp':
      return writeTime(writer, number, value as number, Math.floor);
    case 'duration': {
      const ms =
        type.unit === 'text'
          ? parseDuration(value as string)
          : Number(value) * (type.unit === 's' ? 1000 : 1);
      return writeTime(writer, number, ms, Math.trunc);
    }
    case 'struct':
      writeMap(tag(writer, number, delimited).fork(), 1, { kind: 'value' }, value as Json);
      return writer.ldelim();
    case 'value':
      return writeValue(tag(writer, number, delimited).fork(), value).ldelim();
  }
}

/** A text that was cut in the middle of a character isn't valid UTF-8, and clients would refuse the whole message. */
function writeText(writer: Writer, number: number, text: string): Writer {
  return tag(writer, number, delimited).string((text as string & { toWellFormed(): string }).toWellFormed());
}

/** The nanoseconds of a timestamp are never negative; those of a duration have its sign. */
function writeTime(writer: Writer, number: number, ms: number, round: (seconds: number) => number): Writer {
  const seconds = round(ms / 1000);
  tag(tag(writer, number, delimited).fork(), 1, varint).int64(seconds);
  return tag(writer, 2, varint)
    .int32(Math.trunc((ms - seconds * 1000) * 1e6))
    .ldelim();
}

/** The fields of `google.protobuf.Value`. */
function writeValue(writer: Writer, value: unknown): Writer {
  if (Number.isFinite(value)) return write(writer, 2, { kind: 'double' }, value);
  if (typeof value === 'string') return writeText(writer, 3, value);
  if (typeof value === 'boolean') return write(writer, 4, { kind: 'bool' }, value);
  if (isMapping(value)) return write(writer, 5, { kind: 'struct' }, value);
  if (!Array.isArray(value)) return tag(writer, 1, varint).int32(0);
  tag(writer, 6, delimited).fork();
  for (const item of value) write(writer, 1, { kind: 'value' }, item);
  return writer.ldelim();
}
