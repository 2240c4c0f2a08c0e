/** The relevant part of a schema in an OpenAPI document. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly then?: Schema;
  readonly $defs?: Readonly<Record<string, Schema>>;
}

interface Content {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: string;
    readonly required?: boolean;
  }[];
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<string, Content>>;
}

/** The compared part of an OpenAPI document. */
export interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/** What programs rely on, one line each: optional inputs, required inputs, outputs. */
export interface ApiLines {
  readonly accepted: ReadonlySet<string>;
  readonly demanded: ReadonlySet<string>;
  readonly answered: ReadonlySet<string>;
}

/** Splits a document into lines that can be compared with another one. */
export function apiLines({ paths, components }: ApiDocument): ApiLines {
  const accepted = new Set<string>();
  const demanded = new Set<string>();
  const answered = new Set<string>();
  const add = (
    schema: Schema,
    at: string,
    fields: Set<string>,
    always: Set<string>,
    within: readonly string[] = [],
  ): void => {
    const { $ref, type, properties = {}, required = [], items, additionalProperties: more } = schema;
    if ($ref !== undefined) {
      const name = $ref.split('/').at(-1) ?? '';
      const meant = components.schemas[name];
      if (meant !== undefined && !within.includes(name)) add(meant, at, fields, always, [...within, name]);
      return;
    }
    for (const one of [type ?? []].flat()) fields.add(`${at}: ${one}`);
    // A program that reads numbers can read integers.
    if (fields === answered && type === 'integer') fields.add(`${at}: number`);
    for (const one of schema.enum ?? (schema.const === undefined ? [] : [schema.const]))
      fields.add(`${at} = ${JSON.stringify(one)}`);
    for (const one of [...(schema.anyOf ?? []), ...(schema.oneOf ?? []), ...(schema.allOf ?? [])])
      add(one, at, fields, always, within);
    // What it requires only applies under a condition.
    if (schema.then !== undefined) add(schema.then, at, fields, new Set(), within);
    for (const name of required) always.add(`${at}.${name}`);
    for (const [name, one] of Object.entries(properties)) add(one, `${at}.${name}`, fields, always, within);
    if (items !== undefined) add(items, `${at}[]`, fields, always, within);
    if (typeof more === 'object') add(more, `${at}{}`, fields, always, within);
  };
  const addContent = (
    { content = {} }: Content,
    at: string,
    fields: Set<string>,
    always: Set<string>,
  ): void => {
    for (const [type, { schema = {} }] of Object.entries(content)) {
      fields.add(`${at} ${type}`);
      add(schema, `${at} ${type} `, fields, always);
    }
  };
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, operation] of Object.entries(methods)) {
      const at = `${method} ${path}`;
      accepted.add(at);
      for (const parameter of operation.parameters ?? []) {
        accepted.add(`${at} ${parameter.in} ${parameter.name}`);
        if (parameter.required === true) demanded.add(`${at} ${parameter.in} ${parameter.name}`);
      }
      addContent(operation.requestBody ?? {}, at, accepted, demanded);
      for (const [status, response] of Object.entries(operation.responses)) {
        addContent(response, `${at} ${status}`, answered, answered);
      }
    }
  }
  return { accepted, demanded, answered };
}

/** The keys, types and choices that the schema of a configuration file accepts, one line each. */
export function schemaLines(name: string, schema: Schema): ReadonlySet<string> {
  const file = { requestBody: { content: { yaml: { schema } } }, responses: {} };
  return apiLines({ paths: { [name]: { file } }, components: { schemas: schema.$defs ?? {} } }).accepted;
}
