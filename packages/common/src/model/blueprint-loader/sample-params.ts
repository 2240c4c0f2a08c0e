import type { Blueprint, ParameterSchema } from '../blueprint/blueprint.js';
import { parameterMistakes } from '../references/parameters.js';
import type { Params, ParamValue } from '../spec/spec.js';

/**
 * Sample values for all parameters, to test a blueprint: the default, the first example, or a value of the
 * right type. `missing`: parameters for which none of these is valid. `first`: what is tried first.
 */
export function sampleParams(
  blueprint: Blueprint,
  first: 'default' | 'examples' = 'default',
): {
  readonly params: Params;
  readonly missing: readonly string[];
} {
  const params: Record<string, ParamValue> = {};
  const missing: string[] = [];
  for (const [name, schema] of Object.entries(blueprint.parameters)) {
    const value = candidates(schema, first).find((candidate) => fits(schema, candidate));
    if (value === undefined) missing.push(name);
    else params[name] = value as ParamValue;
  }
  return { params, missing };
}

function fits(schema: ParameterSchema, value: unknown): boolean {
  return value !== undefined && parameterMistakes(schema, value, []).length === 0;
}

function candidates(schema: ParameterSchema, first: 'default' | 'examples'): unknown[] {
  const examples = Array.isArray(schema['examples']) ? (schema['examples'] as unknown[]) : [];
  const choices = Array.isArray(schema['enum']) ? (schema['enum'] as unknown[]) : [];
  const bounds = [schema['minimum'], schema['maximum'], schema['const']];
  const plain = {
    string: ['sample', '/sample', 'http://127.0.0.1:1'],
    integer: [1],
    number: [1],
    boolean: [false],
    array: [[], ['sample']],
    object: [{}],
  };
  const given = first === 'default' ? [schema.default, ...examples] : [...examples, schema.default];
  return [...given, ...choices, ...bounds, ...plain[schema.type]];
}
