import { validate } from '../../base/config/validate.js';
import { compileSchema, type Validator } from '../../base/config/validator.js';
import { parseYaml, type YamlDocument } from '../../base/config/yaml-document.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import { withInherited } from './extends.js';
import { SizeBudget } from './size-budget.js';
import type { ServiceSpec, Spec } from './spec.js';
import { specSchema } from './spec-schema.js';
import { parseSpecYaml } from './spec-yaml.js';

/** Validates values against `specSchema`. */
export const specValidator: Validator<Spec> = compileSchema<Spec>(specSchema);

/** Parses a spec. Throws `invalid_input` with every problem and its position. */
export function parseSpec(text: string, file: string): Spec {
  return specOf(parseYaml(text, file));
}

/** `parseSpec` with `parseSpecYaml`. `limit`: for a `SizeBudget`; default: none. */
export async function parseSpecAsync(text: string, file: string, limit?: number): Promise<Spec> {
  const document = await parseSpecYaml(text, file);
  return specOf(document, limit === undefined ? undefined : budgetFor(document, limit));
}

function specOf(document: YamlDocument, budget?: SizeBudget): Spec {
  return completeSpec(validate(document, specValidator, 'spec-invalid'), document, budget);
}

/** What is left of `limit` for `extends`. Call it before anything walks the document. @throws ShoalError `spec-too-large` */
export function budgetFor({ file, value }: YamlDocument, limit: number): SizeBudget {
  const budget = new SizeBudget(limit, file);
  budget.spend(value);
  return budget;
}

/** Fills in what a service with `extends` or `count` can leave out. Throws like `withInherited`. */
export function completeSpec(spec: Spec, document: YamlDocument, budget?: SizeBudget): Spec {
  const services = Object.entries(withInherited(spec.services, document, budget)).map(([name, service]) => [
    name,
    completed(service),
  ]);
  return { ...spec, services: Object.fromEntries(services) };
}

/** Documents share the values of unchanged services. If these stay one object, `internServices` needn't read them again. */
const completed = memoizeByIdentity(
  (service: ServiceSpec): ServiceSpec => ({
    ...service,
    blueprint: withVersion(service),
    nodes: service.nodes ?? 'all',
  }),
);

function withVersion({ blueprint, blueprintVersion }: ServiceSpec): string {
  return blueprintVersion === undefined || blueprint.includes('@')
    ? blueprint
    : `${blueprint}@${blueprintVersion}`;
}

/** A stored service without the controller's `blueprintVersion`. */
export function withoutChosenVersion({ blueprintVersion, ...service }: ServiceSpec): ServiceSpec {
  return { ...service, blueprint: service.blueprint.replace(`@${blueprintVersion}`, '') };
}
