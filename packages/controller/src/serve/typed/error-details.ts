import { Metadata, type StatusObject } from '@grpc/grpc-js';
import { fromServiceError, type Problem } from '@shoal/common';
import protobuf from 'protobufjs/minimal.js';
import type { FieldType, Message } from './model.js';

/** Clients accept 8 KiB of trailers. The message is in them too, and binary values grow by a third. */
const largestDetails = 3 * 1024;
const longestText = 512;

/** A message with these delimited fields, by number. */
function pack(...fields: (readonly [number, string | Uint8Array])[]): Buffer {
  const writer = protobuf.Writer.create();
  for (const [number, value] of fields) writer.uint32((number << 3) | 2).bytes(Buffer.from(value));
  return Buffer.from(writer.finish());
}

/** The field `details` of `google.rpc.Status`, an `Any`. */
const detail = (type: string, bytes: Buffer) =>
  [3, pack([1, `type.googleapis.com/google.rpc.${type}`], [2, bytes])] as const;

const shorten = (text: string): string => Buffer.from(text).subarray(0, longestText).toString();

/** Replaces Shoal's own JSON in a failed call's status with `google.rpc.Status`. */
export function withDetails(status: Pick<StatusObject, 'code' | 'details'>, request: Message): StatusObject {
  const { reason, message, hint, problems } = fromServiceError(status);
  const details = shorten(message);
  const info = pack(
    [1, reason.toUpperCase().replaceAll('-', '_')],
    [2, 'shoal'],
    ...(hint === undefined ? [] : [[3, pack([1, 'hint'], [2, shorten(hint)])] as const]),
  );
  let size = 2 * longestText;
  const violations = problems
    .map((problem) => [1, violation(problem, request)] as const)
    .filter(([, bytes]) => {
      size += bytes.length;
      return size <= largestDetails;
    });
  const all = [
    detail('ErrorInfo', info),
    ...(violations.length === 0 ? [] : [detail('BadRequest', pack(...violations))]),
  ];
  const metadata = new Metadata();
  metadata.set(
    'grpc-status-details-bin',
    Buffer.concat([Buffer.of(8, status.code), pack([2, details], ...all)]),
  );
  return { code: status.code, details, metadata };
}

/** A problem with a position is inside a text, such as the spec, and its path is one in that text. */
function violation({ message, path = '', position, key }: Problem, request: Message): Buffer {
  // The path of a missing key is that of the object around it.
  const keys = [...path.split('/').slice(1), ...(key === undefined ? [] : [key])];
  if (position === undefined) return pack([1, fieldPath(request, keys)], [2, shorten(message)]);
  const field = request.fields.some(({ name }) => name === 'spec') ? 'spec' : '';
  return pack([1, field], [2, shorten(`${position.file}:${position.line}:${position.column}: ${message}`)]);
}

/** The keys `hosts`, `0`, `sshUser` are `hosts[0].ssh_user`. It ends before a key that isn't a field. */
function fieldPath(type: FieldType, keys: readonly string[]): string {
  if (type.kind !== 'message' || keys.length === 0) return '';
  const field = type.isList ? type.fields[0] : type.fields.find(({ key }) => key === keys[0]);
  if (field === undefined) return '';
  const rest = keys.slice(type.isList ? 0 : 1);
  const index = field.label === 'repeated' && rest.length > 0 ? `[${rest.shift()}]` : '';
  const inner = field.label === 'map' ? '' : fieldPath(field.type, rest);
  return `${field.name}${index}${inner && `.${inner}`}`;
}
