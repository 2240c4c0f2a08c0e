import { durationExpected, durationPattern, durationSchema } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import { nodeNameExpected, nodeNamePattern } from '../../wire/identity/node-name.js';
import type { RolloutStrategy } from './spec.js';

const share = '^([1-9][0-9]?|100)%$';

const nodeCount: JsonSchema = {
  type: ['integer', 'string'],
  minimum: 1,
  pattern: share,
  expected: 'a number of nodes (at least 1), or a share of the affected nodes from 1% to 100%',
};

const canaryNodes: JsonSchema = {
  type: ['integer', 'string', 'array'],
  minimum: 1,
  pattern: share,
  minItems: 1,
  uniqueItems: true,
  items: { type: 'string', pattern: nodeNamePattern, expected: `a node's name: ${nodeNameExpected}` },
  expected: 'a number of nodes (at least 1), a share from 1% to 100%, or a list of node names',
};

const paths: JsonSchema = {
  type: 'array',
  maxItems: 100,
  items: {
    type: 'string',
    maxLength: 500,
    pattern: '^/[!-~]*$',
    expected: 'a path such as /admin, with spaces and letters outside of ASCII percent-encoded',
  },
};

/** The values of `rollout.strategy`. */
export const rolloutStrategies: readonly RolloutStrategy[] = [
  'one-by-one',
  'batches',
  'canary',
  'all-at-once',
];

/** JSON Schema of the spec's `rollout`. */
export const rolloutSchema: JsonSchema = {
  type: 'object',
  properties: {
    strategy: { type: 'string', enum: rolloutStrategies },
    batch: nodeCount,
    canary: {
      type: 'object',
      properties: {
        nodes: canaryNodes,
        promote: {
          type: 'string',
          pattern: `^manual$|${durationPattern}`,
          expected: `"manual", or ${durationExpected}`,
        },
      },
      additionalProperties: false,
    },
    maxUnavailable: nodeCount,
    order: { type: 'array', items: { type: 'string', minLength: 1 }, uniqueItems: true },
    nodeDeadline: durationSchema,
    deadline: durationSchema,
    restartAfterUpdates: { type: 'string', enum: ['safe', 'always', 'never'] },
    onFailure: { type: 'string', enum: ['undo', 'stop'] },
    gate: {
      type: 'object',
      properties: {
        observe: durationSchema,
        maxErrorRateIncrease: { type: 'number', minimum: 0, maximum: 1 },
        maxLatencyIncrease: { type: 'number', minimum: 0 },
        minRequests: { type: 'integer', minimum: 1 },
        accept: paths,
        unverified: { type: 'string', enum: ['warn', 'fail'] },
      },
      additionalProperties: false,
    },
    rehearsal: {
      type: 'object',
      properties: {
        enabled: { type: 'boolean' },
        paths: { type: 'object', additionalProperties: paths },
        exclude: paths,
      },
      additionalProperties: false,
    },
    watch: durationSchema,
  },
  additionalProperties: false,
};

const {
  maxUnavailable: _limit,
  restartAfterUpdates: _restarts,
  ...ofService
} = rolloutSchema['properties'] as Record<string, JsonSchema>;

/** JSON Schema of a service's `rollout`. */
export const serviceRolloutSchema: JsonSchema = { ...rolloutSchema, properties: ofService };
