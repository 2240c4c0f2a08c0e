import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { root } from '../runner/repository.js';

/** A file of docs/schemas. */
export type SchemaName = 'cluster' | 'blueprint' | 'agent' | 'controller';

const validators = new Map<SchemaName, ValidateFunction>();

function compile(name: SchemaName): ValidateFunction {
  const schema = JSON.parse(readFileSync(join(root, `docs/schemas/${name}.schema.json`), 'utf8')) as object;
  const ajv = new Ajv2020({ strict: true, strictTypes: false, strictRequired: false, allErrors: true });
  if (!ajv.validateSchema(schema)) throw new Error(`${name}: ${ajv.errorsText()}`);
  return ajv.compile(schema);
}

/** The mistakes that an editor would show, one line each: position and keyword. */
export function faults(name: SchemaName, value: unknown): string[] {
  const validate = validators.get(name) ?? compile(name);
  validators.set(name, validate);
  validate(value);
  return [
    ...new Set((validate.errors ?? []).map(({ instancePath, keyword }) => `${instancePath} ${keyword}`)),
  ];
}
