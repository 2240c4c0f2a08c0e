// A client that knows only the .proto files and what docs/reference/api.md says about them. It shares no code with the controller's side.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Client,
  type ClientReadableStream,
  type Metadata,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { parseDuration } from '@shoal/common';
import protobuf from 'protobufjs';

const folder = join(import.meta.dirname, '../../../../../proto');
const root = new protobuf.Root();
root.resolvePath = (_origin, path) => (path.startsWith('google/') ? path : join(folder, path));
const files = readdirSync(join(folder, 'shoal/api/v1')).map((name) => `shoal/api/v1/${name}`);
root.loadSync(files, { keepCase: true, alternateCommentMode: true }).resolveAll();

const rpc = protobuf.parse(`syntax = "proto3";
  message Any { string type_url = 1; bytes value = 2; }
  message Status { int32 code = 1; string message = 2; repeated Any details = 3; }
  message ErrorInfo { string reason = 1; string domain = 2; map<string, string> metadata = 3; }
  message FieldViolation { string field = 1; string description = 2; }
  message BadRequest { repeated FieldViolation field_violations = 1; }`).root;

/** A method of the typed API. */
export interface TypedMethod {
  readonly path: string;
  readonly isStream: boolean;
  readonly request: protobuf.Type;
  readonly response: protobuf.Type;
}

/** By the operation that its comment names. */
export const typedMethods: ReadonlyMap<string, TypedMethod> = new Map(
  (root.lookup('shoal.api.v1') as protobuf.Namespace).nestedArray
    .flatMap((one) => (one instanceof protobuf.Service ? one.methodsArray : []))
    .map((method) => [
      /Operation:\s+`(.*)`/.exec(method.comment ?? '')?.[1] ?? '',
      {
        path: `/shoal.api.v1.${method.parent?.name}/${method.name}`,
        isStream: method.responseStream === true,
        request: method.resolvedRequestType as protobuf.Type,
        response: method.resolvedResponseType as protobuf.Type,
      },
    ]),
);

const letters = (name: string): string => name.replace(/[^a-z0-9]/gi, '').toLowerCase();
const mapValues = (value: unknown, convert: (one: unknown) => unknown): object =>
  Object.fromEntries(Object.entries(value as object).map(([key, one]) => [key, convert(one)]));

/** REST's JSON as a message. It throws if a value has no field, or no place in it. */
function toMessage(type: protobuf.Type, json: unknown): object {
  const { fieldsArray: fields } = type;
  if (Array.isArray(json))
    return toMessage(type, fields.length === 1 ? { values: json } : { at: json[0], value: json[1] });
  const entries = Object.entries(json as object).flatMap(([key, value]) => {
    const wanted =
      key === 'forMs' ? 'duration' : letters(key.replace(/(Ms|Seconds)$/, '').replace(/^\d/, 'status$&'));
    const field = fields.find(({ name }) => letters(name) === wanted);
    if (field === undefined) throw new Error(`${type.name} has no field for ${key}`);
    if (value === undefined || (value === null && field.resolvedType?.name !== 'Value')) return [];
    const convert = (one: unknown) => toValue(field, key, one);
    return [
      [
        field.name,
        field.map ? mapValues(value, convert) : field.repeated ? value.map(convert) : convert(value),
      ],
    ];
  });
  return Object.fromEntries(entries);
}

function toValue({ type, resolvedType, name }: protobuf.Field, key: string, value: unknown): unknown {
  const time = (ms: number) => ({ seconds: Math.trunc(ms / 1000), nanos: (ms % 1000) * 1e6 });
  if (type === 'bytes') return Buffer.from(String(value), 'base64');
  if (type === 'google.protobuf.Timestamp') return time(Number(value));
  if (type === 'google.protobuf.Duration')
    return time(
      typeof value === 'string' ? parseDuration(value) : Number(value) * (key.endsWith('Seconds') ? 1000 : 1),
    );
  if (type === 'google.protobuf.Struct') return { fields: mapValues(value, toFreeValue) };
  if (type === 'google.protobuf.Value') return toFreeValue(value);
  if (resolvedType instanceof protobuf.Type) return toMessage(resolvedType, value);
  if (resolvedType === null) return value;
  const found = Object.entries(resolvedType.values).find(
    ([one]) => letters(one) === letters(`${name}${value}`),
  );
  if (found === undefined) throw new Error(`${resolvedType.name} has no value for ${value}`);
  return found[1];
}

function toFreeValue(value: unknown): object {
  if (value === null) return { nullValue: 0 };
  if (Array.isArray(value)) return { listValue: { values: value.map(toFreeValue) } };
  if (typeof value === 'object') return { structValue: { fields: mapValues(value, toFreeValue) } };
  return { [`${typeof value === 'boolean' ? 'bool' : typeof value}Value`]: value };
}

/** Encodes REST's JSON. */
export function encodeJson(type: protobuf.Type, json: unknown): Buffer {
  return Buffer.from(type.encode(type.fromObject(toMessage(type, json))).finish());
}

/** A message as a client sees it: with defaults, except for fields that can be unset. */
export function decodeMessage(type: protobuf.Type, bytes: Buffer): Record<string, unknown> {
  return type.toObject(type.decode(bytes), { longs: Number, enums: String, bytes: String, defaults: true });
}

/** A failed call, from its status and `google.rpc.Status`. `code` and `reason` are spelled as in REST. */
export interface TypedError {
  readonly code: string;
  readonly reason: string;
  readonly message: string;
  readonly hint: string | undefined;
  readonly violations: readonly { readonly field: string; readonly description: string }[];
}

const codes: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: 'invalid_input',
  ABORTED: 'conflict',
  UNKNOWN: 'step_failed',
};

/** Reads a failed call's details. */
export function typedError({ code, details: message, metadata }: ServiceError): TypedError {
  const read = (type: string, bytes: unknown) =>
    rpc
      .lookupType(type)
      .toObject(rpc.lookupType(type).decode((bytes ?? Buffer.alloc(0)) as Buffer), { defaults: true });
  const details: { typeUrl: string; value: Buffer }[] = read(
    'Status',
    metadata.get('grpc-status-details-bin')[0],
  )['details'];
  const detail = (type: string) =>
    read(type, details.find(({ typeUrl }) => typeUrl === `type.googleapis.com/google.rpc.${type}`)?.value);
  const { reason, metadata: more } = detail('ErrorInfo');
  return {
    code: codes[status[code]] ?? status[code].toLowerCase(),
    reason: reason.toLowerCase().replaceAll('_', '-'),
    message,
    hint: more.hint,
    violations: detail('BadRequest')['fieldViolations'],
  };
}

/** Calls a method, and returns its responses as a stream. `input`: REST's JSON, or bytes. */
export function startTyped(
  client: Client,
  operation: string,
  input: unknown,
  metadata: Metadata,
  timeoutMs = 60_000,
): ClientReadableStream<Record<string, unknown>> {
  const { path, request, response } = typedMethods.get(operation) as TypedMethod;
  const bytes = Buffer.isBuffer(input) ? input : encodeJson(request, input);
  const options = { deadline: Date.now() + timeoutMs };
  return client.makeServerStreamRequest(
    path,
    (one: Buffer) => one,
    (one) => decodeMessage(response, one),
    bytes,
    metadata,
    options,
  );
}

/** The responses until the call ends or there are enough, or its error. */
export async function readTyped(
  call: ClientReadableStream<Record<string, unknown>>,
  isEnough: (outputs: readonly unknown[]) => boolean = () => false,
): Promise<{ readonly outputs: Record<string, unknown>[]; readonly error?: TypedError }> {
  const outputs: Record<string, unknown>[] = [];
  call.on('error', () => undefined);
  try {
    for await (const output of call) {
      outputs.push(output);
      if (isEnough(outputs)) break;
    }
    return { outputs };
  } catch (thrown) {
    return { outputs: [], error: typedError(thrown as ServiceError) };
  } finally {
    call.cancel();
  }
}
