import { validate } from '../../base/config/validate.js';
import { compileSchema, type Validator } from '../../base/config/validator.js';
import { parseYaml, parseYamlAsync, type YamlDocument } from '../../base/config/yaml-document.js';
import { withInherited } from './extends.js';
import type { Spec } from './spec.js';
import { specSchema } from './spec-schema.js';

/** Validates values against `specSchema`. */
export const specValidator: Validator<Spec> = compileSchema<Spec>(specSchema);

/** Parses a spec. Throws `invalid_input` with every problem and its position. */
export function parseSpec(text: string, file: string): Spec {
  return specOf(parseYaml(text, file));
}

/** `parseSpec` with `parseYamlAsync`. */
export async function parseSpecAsync(text: string, file: string): Promise<Spec> {
  return specOf(await parseYamlAsync(text, file));
}

function specOf(document: YamlDocument): Spec {
  return completeSpec(validate(document, specValidator, 'spec-invalid'), document);
}

/** Fills in what a service with `extends` or `count` can leave out. Throws like `withInherited`. */
export function completeSpec(spec: Spec, document: YamlDocument): Spec {
  const services = Object.entries(withInherited(spec.services, document)).map(([name, service]) => [
    name,
    { ...service, nodes: service.nodes ?? 'all' },
  ]);
  return { ...spec, services: Object.fromEntries(services) };
}
