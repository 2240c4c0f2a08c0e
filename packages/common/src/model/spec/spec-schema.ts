import { durationExpected, durationPattern } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import { nodeNameExpected, nodeNamePattern } from '../../wire/identity/node-name.js';
import { createSchema } from './create-schema.js';
import { signingKeysSchema } from './key-settings.js';
import { logPolicySchema } from './log-policy.js';
import { rolloutSchema, serviceRolloutSchema } from './rollout-schema.js';

const nodeName: JsonSchema = {
  type: 'string',
  pattern: nodeNamePattern,
  expected: `a node's name: ${nodeNameExpected}`,
};

const label: JsonSchema = {
  type: 'string',
  pattern: nodeNamePattern,
  expected: `a label: ${nodeNameExpected}`,
};

const params: JsonSchema = { type: 'object' };

const nodes: JsonSchema = {
  type: ['string', 'array', 'object'],
  expected: '"all", a list of node names, or a mapping with site or labels',
  if: { type: 'string' },
  // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
  then: { type: 'string', enum: ['all'] },
  else: {
    if: { type: 'array' },
    // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
    then: { type: 'array', items: nodeName, uniqueItems: true },
    else: {
      if: { type: 'object' },
      // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
      then: {
        type: 'object',
        properties: {
          site: { type: 'string', minLength: 1 },
          labels: { type: 'array', minItems: 1, uniqueItems: true, items: label },
        },
        minProperties: 1,
        additionalProperties: false,
      },
    },
  },
};

const port: JsonSchema = { type: 'integer', minimum: 1, maximum: 65_535 };
const clients: JsonSchema = { type: 'array', items: { type: 'string', minLength: 1 }, uniqueItems: true };

const reachableFrom: JsonSchema = {
  type: ['string', 'array'],
  expected: 'all, balancers, callers, balancers-and-callers, or a list with services and networks',
  if: { type: 'string' },
  // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
  then: { type: 'string', enum: ['all', 'balancers', 'callers', 'balancers-and-callers'] },
  // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
  else: { if: { type: 'array' }, then: clients },
};

const publicPort: JsonSchema = {
  type: ['integer', 'object'],
  expected: 'a port, or a mapping {port: 9000, from: [10.0.0.0/24]}',
  if: { type: 'integer' },
  // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
  then: port,
  else: {
    if: { type: 'object' },
    // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
    then: {
      type: 'object',
      properties: { port, from: { ...clients, minItems: 1 } },
      required: ['port', 'from'],
      additionalProperties: false,
    },
  },
};

const serviceName: JsonSchema = {
  type: 'string',
  pattern: '^[a-z][a-z0-9-]{0,62}$',
  expected: "a service's name: 1 to 63 of a-z, 0-9 and '-', starting with a letter",
};

const placement: JsonSchema = {
  type: 'object',
  properties: {
    memory: { type: 'string', pattern: '^[0-9]{1,9} ?[MG]iB$', expected: 'a size such as 512MiB or 2GiB' },
    spread: { type: 'string', enum: ['node', 'site'] },
    moveAfter: {
      type: 'string',
      pattern: `${durationPattern}|^never$`,
      expected: `${durationExpected}, or never`,
    },
  },
  additionalProperties: false,
};

const task: JsonSchema = {
  type: 'object',
  properties: {
    command: {
      type: 'array',
      minItems: 1,
      expected: 'a list of the program and its arguments, such as [./shop, migrate]',
      items: { type: 'string', pattern: '^[^\\x00]*$', expected: 'a text; put numbers in quotes' },
    },
    arguments: { type: 'boolean' },
    input: { type: 'boolean' },
    beforeRollout: { type: 'boolean' },
    oldVersionWorks: { type: 'boolean' },
    trial: { type: 'boolean' },
    schedule: { type: 'string', maxLength: 500 },
    timeZone: { type: 'string' },
    nodes: { type: 'string', enum: ['one', 'each'] },
    timeout: { type: 'string', pattern: durationPattern, expected: durationExpected },
  },
  required: ['command'],
  additionalProperties: false,
};

const taskName: JsonSchema = {
  ...serviceName,
  expected: "a task's name: 1 to 63 of a-z, 0-9 and '-', starting with a letter",
};

const version = '[0-9]+\\.[0-9]+\\.[0-9]+([+-][0-9A-Za-z.+-]+)?';

const service: JsonSchema = {
  type: 'object',
  properties: {
    blueprint: {
      type: 'string',
      pattern: `^[a-z][a-z0-9-]*(@${version})?$`,
      expected: "a blueprint's name, optionally with its version: nginx or nginx@1.0.0",
    },
    blueprintVersion: { type: 'string', pattern: `^${version}$`, expected: 'a version such as 1.0.0' },
    extends: serviceName,
    originalName: serviceName,
    startsEmpty: { type: 'boolean' },
    nodes,
    count: { type: 'integer', minimum: 0, maximum: 10_000 },
    placement,
    needs: { type: 'array', items: serviceName, uniqueItems: true },
    reachableFrom,
    publicPorts: { type: 'array', items: publicPort, uniqueItems: true },
    drift: { type: 'string', enum: ['report', 'repair'] },
    restartAfterUpdates: { type: 'string', enum: ['safe', 'always', 'never'] },
    rollout: serviceRolloutSchema,
    logs: logPolicySchema,
    params,
    perSite: { type: 'object', additionalProperties: params },
    perNode: { type: 'object', propertyNames: nodeName, additionalProperties: params },
    tasks: { type: 'object', propertyNames: taskName, additionalProperties: task, maxProperties: 50 },
  },
  if: { required: ['extends'] },
  else: { required: ['blueprint'], if: { required: ['count'] }, else: { required: ['nodes'] } },
  additionalProperties: false,
};

const network: JsonSchema = {
  type: 'object',
  properties: {
    encryption: { type: 'string', enum: ['wireguard', 'external', 'none'] },
    // Higher ones are also the source ports of other connections.
    port: { type: 'integer', minimum: 1, maximum: 32_767 },
    mtu: { type: 'integer', minimum: 1000, maximum: 8900 },
    privateAddresses: { type: 'boolean' },
  },
  additionalProperties: false,
};

const offSite: JsonSchema = {
  type: 'object',
  properties: {
    url: {
      type: 'string',
      pattern: '^https://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9][A-Za-z0-9._-]*)+/?$',
      expected: "a bucket's address, such as https://s3.example.com/BUCKET",
    },
    region: { type: 'string', pattern: '^[A-Za-z0-9_-]+$', expected: 'a region, such as eu-central-1' },
    accessKeyId: { type: 'string', pattern: '^[!-~]+$', expected: 'ASCII text without spaces' },
    secretKey: {
      type: 'object',
      properties: { secret: { type: 'string' } },
      required: ['secret'],
      additionalProperties: false,
      expected: '{ secret: NAME }',
    },
    every: {
      type: 'string',
      pattern: '^[1-9][0-9]{0,3}[mhd]$',
      expected: 'minutes, hours or days, such as 6h',
    },
    keepDays: { type: 'integer', minimum: 1, maximum: 3650 },
    restore: { type: 'string', enum: ['ask', 'newest', 'never'] },
  },
  required: ['url', 'accessKeyId', 'secretKey'],
  additionalProperties: false,
};

/** JSON Schema of `cluster.yaml`. What depends on blueprints and nodes is checked by `checkSpec`. */
export const specSchema: JsonSchema = {
  type: 'object',
  properties: {
    cluster: {
      type: 'string',
      pattern: '^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$',
      expected: "the cluster's name: 1 to 63 of a-z, 0-9, '-' and '.'",
    },
    create: createSchema,
    services: {
      type: 'object',
      propertyNames: serviceName,
      additionalProperties: service,
    },
    signingKeys: signingKeysSchema,
    rollout: rolloutSchema,
    hostsFile: { type: 'boolean' },
    network,
    offSite,
  },
  // For anchors that services merge; ignored otherwise.
  patternProperties: { '^x-': {} },
  required: ['cluster', 'services'],
  additionalProperties: false,
};
