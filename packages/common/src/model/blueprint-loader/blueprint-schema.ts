import { durationSchema } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import { adapters } from '../adapters/adapters.js';
import { durationOrParameter } from '../blueprint/parameter-reference.js';
import { containerSchema } from '../containers/container-schema.js';
import { blueprintKinds } from '../kinds/blueprint-kinds.js';
import { command, environment, identifier, stepSchema } from './step-schema.js';

const text: JsonSchema = { type: 'string', minLength: 1 };

/** Names that templates use as `params.name`. They can't contain '-', which would be a minus sign there. */
const variableName: JsonSchema = {
  type: 'string',
  pattern: '^[A-Za-z][A-Za-z0-9_]{0,62}$',
  expected: "a name of letters, digits and '_', starting with a letter",
};

/** The rest of a parameter is JSON Schema, which is checked by compiling it. */
const parameter: JsonSchema = {
  type: 'object',
  properties: {
    type: { type: 'string', enum: ['string', 'integer', 'number', 'boolean', 'array', 'object'] },
    description: text,
    secret: { type: 'boolean' },
    refersTo: { type: 'string', enum: ['service', 'call', 'certificate'] },
    mappedBy: variableName,
    basic: { type: 'boolean' },
    certificateFor: text,
    fallback: variableName,
    keyOf: variableName,
    group: text,
    formerName: variableName,
    insteadOf: { type: 'array', items: variableName },
  },
  required: ['type', 'description'],
};

const process: JsonSchema = {
  type: 'object',
  properties: {
    container: containerSchema,
    unit: text,
    command,
    environment,
    reloadSignal: { type: 'string', enum: ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] },
    stopSignal: { type: 'string', enum: ['SIGTERM', 'SIGQUIT', 'SIGINT'] },
    stopTimeout: durationOrParameter,
  },
  additionalProperties: false,
};

const port: JsonSchema = {
  type: 'object',
  properties: {
    name: identifier,
    port: {
      type: ['integer', 'string'],
      minimum: 1,
      maximum: 65_535,
      pattern: '^([0-9]{1,5}$|[\\s\\S]*\\{[{%])',
      expected: 'a port, or a template that renders to one',
    },
    address: text,
    protocol: { type: 'string', enum: ['tcp', 'udp'] },
    when: text,
  },
  required: ['name', 'port'],
  additionalProperties: false,
};

const replaced: JsonSchema = {
  type: 'object',
  properties: { path: text, keep: text, when: text },
  required: ['path'],
  additionalProperties: false,
};

const follows: JsonSchema = {
  type: 'object',
  properties: {
    files: text,
    hosts: text,
    ports: { type: 'boolean' },
    notify: { type: 'string', enum: ['reload', 'restart'] },
  },
  additionalProperties: false,
};

const health: JsonSchema = {
  type: 'object',
  properties: {
    url: text,
    host: { type: 'string' },
    probes: { type: 'array', items: text, maxItems: 20 },
    primary: text,
    unit: text,
    interval: durationSchema,
    timeout: durationOrParameter,
    healthyFor: durationSchema,
    provedByTraffic: { type: 'boolean' },
    deadline: durationOrParameter,
  },
  required: ['url'],
  additionalProperties: false,
};

const drain: JsonSchema = {
  type: 'object',
  properties: {
    on: { type: 'string', enum: ['restart', 'change'] },
    from: identifier,
    quiet: durationSchema,
    settle: durationSchema,
    minimum: durationSchema,
    grace: durationOrParameter,
    timeout: durationSchema,
    handOver: command,
    guards: { type: 'string', minLength: 1 },
    checksNeeds: { type: 'boolean' },
    surge: {
      type: 'object',
      properties: { unit: { type: 'string' }, port: { type: 'string' }, replaces: { type: 'string' } },
      required: ['unit', 'port', 'replaces'],
      additionalProperties: false,
    },
  },
  additionalProperties: false,
};

const peers: JsonSchema = {
  type: 'object',
  properties: {
    counts: { type: 'array', items: { type: 'integer', minimum: 1 }, minItems: 1 },
    quorum: { enum: ['majority', 'half'] },
    immutable: { type: 'array', items: { type: 'string' } },
    certificate: { type: 'string' },
    voters: { type: 'string' },
  },
  additionalProperties: false,
};

const traffic: JsonSchema = {
  type: 'object',
  properties: {
    status: text,
    seconds: text,
    refused: text,
    path: text,
    backend: text,
    backendStatus: text,
    client: text,
  },
  required: ['status'],
  additionalProperties: false,
};

const metric: JsonSchema = {
  type: 'object',
  properties: {
    type: { type: 'string', enum: ['nginx-stub-status', 'prometheus', 'krakend', 'haproxy'] },
    url: text,
    when: text,
  },
  required: ['type', 'url'],
  additionalProperties: false,
};

const chart: JsonSchema = {
  type: 'object',
  properties: { title: text, metric: text, unit: text },
  required: ['title', 'metric', 'unit'],
  additionalProperties: false,
};

const log: JsonSchema = {
  type: 'object',
  properties: {
    source: identifier,
    file: text,
    unit: text,
    stdout: { type: 'boolean' },
    bounded: { type: 'boolean' },
    reopenedBy: text,
    container: { type: 'string', enum: ['stdout', 'stderr'] },
    parser: { type: 'string', enum: ['plain', 'json', 'logfmt', 'combined', 'nginx-error', 'krakend'] },
    traffic,
    when: text,
  },
  required: ['source'],
  additionalProperties: false,
};

const report: JsonSchema = {
  type: 'object',
  properties: {
    name: identifier,
    description: text,
    command,
    from: { type: 'string', enum: ['each', 'one'] },
    timeout: durationSchema,
  },
  required: ['name', 'description', 'command'],
  additionalProperties: false,
};

const actionParameter: JsonSchema = {
  type: 'object',
  properties: {
    name: identifier,
    description: text,
    type: { type: 'string', enum: ['text', 'flag', 'file'] },
    option: {
      type: 'string',
      pattern: '^--?[A-Za-z0-9][A-Za-z0-9-]*$',
      expected: 'an option such as --full',
    },
    required: { type: 'boolean' },
  },
  required: ['name', 'description'],
  additionalProperties: false,
};

const action: JsonSchema = {
  type: 'object',
  properties: {
    name: identifier,
    description: text,
    command,
    parameters: { type: 'array', items: actionParameter, maxItems: 20 },
    role: { type: 'string', enum: ['operator', 'admin'] },
    node: { type: 'string', enum: ['any', 'primary', 'named'] },
    confirm: text,
    previews: { type: 'boolean' },
    previewExitCode: { type: 'integer', minimum: 1, maximum: 125 },
    input: text,
    output: text,
    revealsSecrets: { type: 'boolean' },
    timeout: durationSchema,
  },
  required: ['name', 'description', 'command'],
  additionalProperties: false,
};

/** JSON Schema of `blueprint.yaml`. */
export const blueprintSchema: JsonSchema = {
  type: 'object',
  properties: {
    name: {
      type: 'string',
      pattern: '^[a-z][a-z0-9-]{0,62}$',
      expected: "a blueprint's name: 1 to 63 of a-z, 0-9 and '-', starting with a letter",
    },
    version: {
      type: 'string',
      pattern: '^[0-9]+\\.[0-9]+\\.[0-9]+([+-][0-9A-Za-z.+-]+)?$',
      expected: 'a semantic version such as 1.0.0',
    },
    description: text,
    kind: { enum: blueprintKinds },
    feature: {
      type: 'string',
      pattern: '^[a-z0-9][a-z0-9.-]{0,63}$',
      expected: "a licensed feature's name of a-z, 0-9, '.' and '-'",
    },
    parameters: { type: 'object', propertyNames: variableName, additionalProperties: parameter },
    adapter: { enum: Object.keys(adapters) },
    checks: text,
    variables: { type: 'object', propertyNames: variableName, additionalProperties: { type: 'string' } },
    steps: { type: 'array', items: stepSchema },
    process,
    peers,
    ports: { type: 'array', items: port },
    replaces: { type: 'array', items: replaced },
    follows,
    publishes: text,
    addresses: text,
    health,
    drain,
    metrics: { type: 'array', items: metric },
    charts: { type: 'array', items: chart, maxItems: 12 },
    logs: { type: 'array', items: log },
    reports: { type: 'array', items: report, maxItems: 20 },
    actions: { type: 'array', items: action, maxItems: 30 },
    tasks: {
      type: 'object',
      properties: {
        version: { type: 'array', items: { type: 'string' }, minItems: 1 },
        before: { type: 'string' },
        settings: { type: 'string' },
      },
      required: ['version', 'before', 'settings'],
      additionalProperties: false,
    },
  },
  required: ['name', 'version', 'description', 'parameters', 'steps', 'process'],
  additionalProperties: false,
};
