import type { ErrorObject, ValidateFunction } from 'ajv/dist/2020.js';
import { loadAjv } from '../lazy.js';

/**
 * A JSON Schema (draft 2020-12). The additional keyword `expected` describes a valid value in error messages
 * of `pattern`, `anyOf`, `oneOf` and `type`.
 */
export interface JsonSchema {
  readonly [keyword: string]: unknown;
}

/** A schema that is compiled on first use. */
export interface Validator<T> {
  readonly schema: JsonSchema;
  /** All errors of the value; empty if it fits. */
  errors(value: unknown): readonly ErrorObject[];
  /** Whether the value fits. */
  fits(value: unknown): value is T;
}

/** Shoal's own schema keywords. All except `expected` describe blueprint parameters and check nothing. */
export const ownKeywords = {
  expected: { schemaType: 'string' },
  secret: { schemaType: 'boolean' },
  refersTo: { schemaType: 'string', metaSchema: { enum: ['service', 'call', 'certificate'] } },
  mappedBy: { schemaType: 'string' },
  basic: { schemaType: 'boolean' },
  certificateFor: { schemaType: 'string' },
  fallback: { schemaType: 'string' },
  keyOf: { schemaType: 'string' },
  group: { schemaType: 'string' },
  formerName: { schemaType: 'string' },
  insteadOf: { schemaType: 'array' },
} as const;

let ajv: InstanceType<ReturnType<typeof loadAjv>['Ajv2020']> | undefined;

/**
 * Creates a validator for a schema. The schema is compiled, and ajv is loaded, only on first use. A schema
 * from a user must have passed `schemaRules` before.
 */
export function compileSchema<T>(schema: JsonSchema): Validator<T> {
  let compiled: ValidateFunction | undefined;
  const errors = (value: unknown): readonly ErrorObject[] => {
    compiled ??= engine().compile(schema);
    return compiled(value) ? [] : (compiled.errors ?? []);
  };
  return { schema, errors, fits: (value: unknown): value is T => errors(value).length === 0 };
}

/** Validates schemas themselves. Loading these rules takes as long as loading ajv. */
export const schemaRules: Pick<Validator<JsonSchema>, 'errors'> = {
  errors: (schema) => (engine().validateSchema(schema as JsonSchema) === true ? [] : (engine().errors ?? [])),
};

function engine(): NonNullable<typeof ajv> {
  if (ajv !== undefined) return ajv;
  const { Ajv2020 } = loadAjv();
  ajv = new Ajv2020({
    allErrors: true,
    strict: true,
    strictRequired: false,
    allowUnionTypes: true,
    discriminator: true,
    verbose: true,
    // Parameter schemas change when blueprints are reloaded, so only their validators keep compiled schemas.
    addUsedSchema: false,
    validateSchema: false,
    // Optimizing takes half of the compile time and doesn't make validation faster.
    code: { optimize: false },
    logger: false,
    // They tell the API's gRPC types what a value means.
    formats: { 'epoch-ms': true, 'duration-ms': true, 'duration-text': true },
  });
  for (const [keyword, definition] of Object.entries(ownKeywords)) ajv.addKeyword({ keyword, ...definition });
  return ajv;
}
