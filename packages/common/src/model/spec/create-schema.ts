import type { JsonSchema } from '../../base/config/validator.js';
import { secretNamePattern } from '../secrets/secret-name.js';

const nameOf = (kind: string): JsonSchema => ({
  type: 'string',
  pattern: secretNamePattern,
  expected: `a ${kind}'s name: 1 to 63 of a-z, 0-9, '-', '.' and '_', starting with a letter or digit`,
});

/** The same limits as for the operation `certificate.issue`. */
const hosts: JsonSchema = {
  type: 'array',
  items: {
    type: 'string',
    pattern: '^([*][.])?[A-Za-z0-9:_][A-Za-z0-9.:_-]{0,250}$',
    expected: 'a host name or an IP address',
  },
  maxItems: 100,
};

/** JSON Schema of `create` in `cluster.yaml`. */
export const createSchema: JsonSchema = {
  type: 'object',
  properties: {
    secrets: { type: 'array', items: nameOf('secret'), uniqueItems: true, maxItems: 1000 },
    certificates: {
      type: 'object',
      propertyNames: nameOf('certificate'),
      additionalProperties: {
        type: 'object',
        properties: { hosts },
        required: ['hosts'],
        additionalProperties: false,
      },
    },
  },
  additionalProperties: false,
};
