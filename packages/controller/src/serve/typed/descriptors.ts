import {
  type Enum,
  type Field,
  type Message,
  nestedTypes,
  type ProtoFile,
  shortName,
  unspecified,
  wellKnown,
} from './model.js';
import { apiPackage, pascalCase } from './names.js';

/** A place in a file's descriptor, as the numbers of fields and indexes, and its comment. */
type Comment = readonly [path: readonly number[], text: string];

/** A file as a `google.protobuf.FileDescriptorProto`. */
export function describeFile({ path, imports, service, messages }: ProtoFile): object {
  const comments: Comment[] = [
    [[6, 0], service?.comment ?? ''],
    ...messages.flatMap((message, index) => messageComments(message, [4, index])),
    ...(service?.methods ?? []).map(({ comment }, index): Comment => [[6, 0, 2, index], comment]),
  ];
  const method = service?.methods.map(({ name, request, response, isStream }) => ({
    name,
    inputType: fullName(request),
    outputType: fullName(response),
    ...(isStream && { serverStreaming: true }),
  }));
  const location = comments
    .filter(([, text]) => text !== '')
    .map(([path, text]) => ({
      path,
      span: [0, 0, 0],
      leadingComments: ` ${text.replaceAll('\n', '\n ')}\n`,
    }));
  return {
    ...file(path, apiPackage, messages.map(describeMessage)),
    dependency: imports,
    service: service === undefined ? [] : [{ name: service.name, method }],
    sourceCodeInfo: { location },
  };
}

/** The `.proto` files declare nested messages first, then the entries of maps. */
function describeMessage(message: Message): object {
  const nested = nestedTypes(message);
  const optional = message.fields.filter(({ label }) => label === 'optional');
  const entryName = ({ name }: Field): string => `${pascalCase(name)}Entry`;
  const describe = (one: Field): object => {
    const type = one.label === 'map' ? `${fullName(message)}.${entryName(one)}` : typeName(one);
    const presence = one.label === 'optional' && { proto3Optional: true, oneofIndex: optional.indexOf(one) };
    const isRepeated = one.label === 'map' || one.label === 'repeated';
    return field(one.name, one.number, type, {
      ...presence,
      ...(isRepeated && repeated),
      ...enumType(one, one.label !== 'map'),
    });
  };
  return {
    name: shortName(message),
    field: message.fields.map(describe),
    oneofDecl: optional.map(({ name }) => ({ name: `_${name}` })),
    nestedType: [
      ...nested.flatMap((type) => (type.kind === 'message' ? describeMessage(type) : [])),
      ...message.fields.flatMap((one) =>
        one.label === 'map' ? mapEntry(entryName(one), typeName(one), enumType(one, true)) : [],
      ),
    ],
    enumType: nested.flatMap((type) => (type.kind === 'enum' ? describeEnum(type) : [])),
    reservedRange: message.reserved.map((start) => ({ start, end: start + 1 })),
  };
}

function describeEnum(type: Enum): object {
  const reservedRange = type.reserved.map((start) => ({ start, end: start }));
  return {
    name: shortName(type),
    value: [{ name: unspecified(type), number: 0 }, ...type.values.values()],
    reservedRange,
  };
}

function messageComments(message: Message, path: readonly number[]): Comment[] {
  return [
    [path, message.comment],
    ...message.fields.map(({ comment }, index): Comment => [[...path, 2, index], comment]),
    ...nestedTypes(message)
      .filter((type) => type.kind === 'message')
      .flatMap((type, index) => messageComments(type, [...path, 3, index])),
  ];
}

const fullName = ({ name }: Message | Enum): string => `.${apiPackage}.${name}`;
const enumType = ({ type }: Field, isOwn: boolean): object =>
  isOwn && type.kind === 'enum' ? { type: 'TYPE_ENUM' } : {};
const repeated = { label: 'LABEL_REPEATED' };

function typeName({ type }: Field): string {
  const known = wellKnown[type.kind]?.[0];
  return 'name' in type ? fullName(type) : known === undefined ? type.kind : `.${known}`;
}

/** `type`: a scalar's name, or a message's with a leading dot. */
function field(name: string, number: number, type: string, more: object = {}): object {
  const typed = type.startsWith('.')
    ? { type: 'TYPE_MESSAGE', typeName: type }
    : { type: `TYPE_${type.toUpperCase()}` };
  const jsonName = name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  return { name, number, jsonName, label: 'LABEL_OPTIONAL', ...typed, ...more };
}

function mapEntry(name: string, type: string, more?: object): object {
  return {
    name,
    field: [field('key', 1, 'string'), field('value', 2, type, more)],
    options: { mapEntry: true },
  };
}

function file(name: string, inPackage: string, messageType: readonly object[]): object {
  return { name, package: inPackage, syntax: 'proto3', messageType };
}

const time = (name: string): object =>
  file(`google/protobuf/${name.toLowerCase()}.proto`, 'google.protobuf', [
    { name, field: [field('seconds', 1, 'int64'), field('nanos', 2, 'int32')] },
  ]);
const value = '.google.protobuf.Value';
const kind = (name: string, number: number, type: string, more?: object): object =>
  field(`${name}_value`, number, type, { oneofIndex: 0, ...more });

/** Google's types that the API uses, for clients that only know what reflection tells them. */
export function googleFiles(): object[] {
  const struct = [
    {
      name: 'Struct',
      field: [field('fields', 1, '.google.protobuf.Struct.FieldsEntry', repeated)],
      nestedType: [mapEntry('FieldsEntry', value)],
    },
    {
      name: 'Value',
      oneofDecl: [{ name: 'kind' }],
      field: [
        kind('null', 1, '.google.protobuf.NullValue', { type: 'TYPE_ENUM' }),
        kind('number', 2, 'double'),
        kind('string', 3, 'string'),
        kind('bool', 4, 'bool'),
        kind('struct', 5, '.google.protobuf.Struct'),
        kind('list', 6, '.google.protobuf.ListValue'),
      ],
    },
    { name: 'ListValue', field: [field('values', 1, value, repeated)] },
  ];
  const errors = [
    {
      name: 'ErrorInfo',
      field: [
        field('reason', 1, 'string'),
        field('domain', 2, 'string'),
        field('metadata', 3, '.google.rpc.ErrorInfo.MetadataEntry', repeated),
      ],
      nestedType: [mapEntry('MetadataEntry', 'string')],
    },
    {
      name: 'BadRequest',
      field: [field('field_violations', 1, '.google.rpc.BadRequest.FieldViolation', repeated)],
      nestedType: [
        { name: 'FieldViolation', field: [field('field', 1, 'string'), field('description', 2, 'string')] },
      ],
    },
  ];
  const enums = [{ name: 'NullValue', value: [{ name: 'NULL_VALUE', number: 0 }] }];
  return [
    time('Timestamp'),
    time('Duration'),
    { ...file('google/protobuf/struct.proto', 'google.protobuf', struct), enumType: enums },
    file('google/rpc/error_details.proto', 'google.rpc', errors),
  ];
}

/** The descriptor of `grpc-health-check` can't be used: it names a map's entry wrongly, so grpcurl refuses it. */
export function healthFile(): object {
  const type = (name: string): string => `.grpc.health.v1.Health${name}`;
  const statuses = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];
  const messages = [
    { name: 'HealthCheckRequest', field: [field('service', 1, 'string')] },
    {
      name: 'HealthCheckResponse',
      field: [field('status', 1, type('CheckResponse.ServingStatus'), { type: 'TYPE_ENUM' })],
      enumType: [{ name: 'ServingStatus', value: statuses.map((name, number) => ({ name, number })) }],
    },
    { name: 'HealthListRequest' },
    {
      name: 'HealthListResponse',
      field: [field('statuses', 1, type('ListResponse.StatusesEntry'), repeated)],
      nestedType: [mapEntry('StatusesEntry', type('CheckResponse'))],
    },
  ];
  const types = (name: string) => ({
    inputType: type(`${name}Request`),
    outputType: type(`${name}Response`),
  });
  const method = [
    { name: 'Check', ...types('Check') },
    { name: 'List', ...types('List') },
    { name: 'Watch', ...types('Check'), serverStreaming: true },
  ];
  return {
    ...file('grpc/health/v1/health.proto', 'grpc.health.v1', messages),
    service: [{ name: 'Health', method }],
  };
}
