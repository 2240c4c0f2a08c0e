import type { AnyOperation } from '../../records/feature/rows.js';
import { operationSchemas, viewSchemas } from '../operations/generated/schemas.js';
import { describeRules } from '../operations/openapi.js';
import { MessageMaker } from './messages.js';
import {
  type Api,
  type FieldNumbers,
  type Message,
  type Method,
  nestedTypes,
  type ProtoFile,
  wellKnown,
} from './model.js';
import { apiPackage, methodName, snakeCase } from './names.js';
import { serviceComments } from './service-comments.js';

const folder = apiPackage.replaceAll('.', '/');
const typesPath = `${folder}/types.proto`;

/** Derives the typed API from the table of operations. What has no number yet gets the next one. */
export function buildApi(operations: readonly AnyOperation[], numbers: FieldNumbers): Api {
  const services = new Set(operations.map(({ name }) => methodName(name).service));
  const maker = new MessageMaker(viewSchemas, numbers, services);
  const methods = operations.map((row): Method => {
    const { service, method } = methodName(row.name);
    const { input, output } = operationSchemas[row.name];
    return {
      operation: row.name,
      name: method,
      comment: `${row.summary}. ${describeRules(row).replace(/\bnull\b/g, 'unset')} Operation: \`${row.name}\`.`,
      request: maker.message(input, `${service}${method}Request`, true),
      response: maker.message(output, `${service}${method}Response`, false),
      isStream: row.stream,
    };
  });
  const views = [...maker.views.values()].sort((one, other) => (one.name < other.name ? -1 : 1));
  const files = [...services].map((name): ProtoFile => {
    const own = methods.filter(({ operation }) => methodName(operation).service === name);
    const used = own.flatMap(({ request, response }) => [request, response]);
    const messages = used.filter((message) => !views.includes(message));
    const imports = new Set(
      used.flatMap((message) => (views.includes(message) ? typesPath : imported(message))),
    );
    return {
      path: `${folder}/${snakeCase(name)}.proto`,
      imports: [...imports].sort(),
      service: { name, comment: serviceComments[name] ?? '', methods: own },
      messages,
    };
  });
  const imports = [...new Set(views.flatMap(imported))].filter((path) => path !== typesPath).sort();
  return {
    files: [{ path: typesPath, imports, messages: views }, ...files],
    methods: new Map(methods.map((method) => [method.operation, method])),
    numbers: maker.numbers,
  };
}

/** The files that declare the types of a message's fields. */
function imported(message: Message): string[] {
  const nested = nestedTypes(message);
  return message.fields.flatMap(({ type }) => {
    if (type.kind !== 'message') return wellKnown[type.kind]?.[1] ?? [];
    return nested.includes(type) ? imported(type) : typesPath;
  });
}
