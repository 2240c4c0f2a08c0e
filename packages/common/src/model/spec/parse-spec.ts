import { validate } from '../../base/config/validate.js';
import { compileSchema, type Validator } from '../../base/config/validator.js';
import { parseYaml, parseYamlInTurns } from '../../base/config/yaml-document.js';
import type { Spec } from './spec.js';
import { specSchema } from './spec-schema.js';

/** Validates values against `specSchema`. */
export const specValidator: Validator<Spec> = compileSchema<Spec>(specSchema);

/** Parses a spec. Throws `invalid_input` with every problem and its position. */
export function parseSpec(text: string, file: string): Spec {
  return withDefaultNodes(validate(parseYaml(text, file), specValidator, 'spec-invalid'));
}

/** `parseSpec` with `parseYamlInTurns`. */
export async function parseSpecInTurns(text: string, file: string): Promise<Spec> {
  return withDefaultNodes(validate(await parseYamlInTurns(text, file), specValidator, 'spec-invalid'));
}

/** Fills in `nodes`, which a valid service with a count can leave out. */
export function withDefaultNodes(spec: Spec): Spec {
  const services = Object.entries(spec.services).map(([name, service]) => [
    name,
    { ...service, nodes: service.nodes ?? 'all' },
  ]);
  return { ...spec, services: Object.fromEntries(services) };
}
