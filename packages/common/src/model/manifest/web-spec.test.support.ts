import { parseYaml } from '../../base/config/yaml-document.js';
import { formatProblems } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { type BlueprintSet, createBlueprintSet } from '../blueprint/blueprint-set.js';
import { parseSpec } from '../spec/parse-spec.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import type { NodePlace } from './resolve-params.js';

export const web: Blueprint = {
  name: 'web',
  version: '1.0.0',
  description: 'A web server',
  parameters: {
    port: { type: 'integer', description: 'Port', default: 80, minimum: 1 },
    root: { type: 'string', description: 'Directory that is served' },
    pool: {
      type: 'array',
      description: 'Pool',
      default: [],
      items: { type: 'object', properties: { host: { type: 'string' } } },
    },
    paths: {
      type: 'object',
      description: 'Paths',
      default: {},
      propertyNames: { pattern: '^/', expected: 'a path' },
      additionalProperties: {
        type: 'object',
        properties: {
          to: { type: 'string', pattern: '^[a-z]+$', expected: 'a name of small letters' },
          mode: { type: 'string', enum: ['strict', 'loose'] },
          retries: { type: 'array', items: { type: 'integer', maximum: 9 }, uniqueItems: true, maxItems: 3 },
        },
        required: ['to'],
        additionalProperties: false,
      },
    },
  },
  steps: [
    { type: 'file', id: 'f', path: '/f', template: { name: 'f.liquid', text: 'x' } },
    { type: 'service', id: 'run' },
  ],
  process: { unit: 'web.service' },
};
export const blueprints: BlueprintSet = createBlueprintSet([{ ...web, directory: '/b/web' }]);
export const nodes: readonly NodePlace[] = [
  { name: 'n1', site: 'north' },
  { name: 'n2', site: 'south' },
];

/** Why a spec is refused; undefined if it isn't. */
export function errorOf(text: string): ShoalError | undefined {
  try {
    checkSpec(parseSpec(text, 'cluster.yaml'), blueprints, { nodes }, parseYaml(text, 'cluster.yaml'));
    return undefined;
  } catch (thrown) {
    return ShoalError.from(thrown);
  }
}

/** The same as text; `fine`: there is none. */
export function complaint(text: string): string {
  const error = errorOf(text);
  return error === undefined ? 'fine' : formatProblems(error);
}

/** A spec with the service `web`. `rest`: further lines. */
export const spec = (service: string, rest = ''): string =>
  `cluster: demo\nservices:\n  web:\n${service.replace(/^/gm, '    ')}\n${rest}`;
