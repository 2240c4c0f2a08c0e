import { durationSchema } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import { adoptablePrograms } from '../adoption/found-program.js';
import { durationOrParameter } from '../blueprint/parameter-reference.js';
import { ownerPattern, packagePattern } from '../blueprint/step.js';

const text: JsonSchema = { type: 'string', minLength: 1 };
/** A command and its arguments. */
export const command: JsonSchema = { type: 'array', items: { type: 'string' }, minItems: 1 };
/** Environment variables. */
export const environment: JsonSchema = { type: 'object', additionalProperties: { type: 'string' } };

const path: JsonSchema = {
  type: 'string',
  pattern: '^(/|\\{\\{)(?!.*(^|/)\\.\\.(/|$))',
  expected: 'an absolute path (or one that starts with a template) without ".."',
};

const mode: JsonSchema = {
  type: 'string',
  pattern: '^[0-7]{3,4}$',
  expected: 'octal permissions in quotes, such as "0644"',
};

const owner: JsonSchema = {
  type: 'string',
  pattern: ownerPattern,
  expected: "a user's or group's name",
};

const template: JsonSchema = {
  type: 'string',
  pattern: '^[A-Za-z0-9_][A-Za-z0-9._-]*$',
  expected: "a file name below the blueprint's templates/",
};

const positive: JsonSchema = { type: 'integer', minimum: 1 };

const notify: JsonSchema = { type: 'string', enum: ['reload', 'restart'] };

/** Letters, digits and '-'. */
export const identifier: JsonSchema = {
  type: 'string',
  pattern: '^[A-Za-z0-9][A-Za-z0-9-]{0,62}$',
  expected: "1 to 63 letters, digits and '-'",
};

function step(type: string, properties: JsonSchema, required: readonly string[]): JsonSchema {
  return {
    type: 'object',
    properties: {
      type: { type: 'string', const: type },
      id: identifier,
      when: text,
      timeout: durationOrParameter,
      ...properties,
    },
    required: ['type', 'id', ...required],
    additionalProperties: false,
  };
}

const ownerOrTemplate: JsonSchema = {
  type: 'string',
  pattern: `${ownerPattern}|^\\{[{%]`,
  expected: "a user's or group's name, or a template",
};

const file: JsonSchema = {
  path,
  content: { type: 'string' },
  template,
  mode,
  owner: ownerOrTemplate,
  group: ownerOrTemplate,
  validate: command,
  notify,
};

const dropin: JsonSchema = {
  unit: text,
  name: {
    type: 'string',
    pattern: '^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$',
    expected: "a drop-in's name without .conf: letters, digits, '-' and '_'",
  },
  content: { type: 'string' },
  template,
  notify: { type: 'string', enum: ['reload', 'restart', 'nothing'] },
};

/** A user or group id. 0 is root, and the kernel reserves the highest ids. */
const numericId: JsonSchema = { type: 'integer', minimum: 1, maximum: 4_294_967_293 };

const user: JsonSchema = {
  name: ownerOrTemplate,
  uid: numericId,
  group: owner,
  groups: { type: 'array', items: owner, uniqueItems: true },
  home: path,
  defaultHome: path,
  shell: path,
  system: { type: 'boolean' },
};

const download: JsonSchema = {
  url: {
    type: 'string',
    pattern: '^(https?://[^/]|\\{\\{)',
    expected: 'an http or https URL (or one that starts with a template)',
  },
  headers: text,
  upload: text,
  sha256: {
    type: 'string',
    pattern: '^([0-9a-fA-F]{64}$|\\{\\{)',
    expected: "the file's SHA-256, 64 hexadecimal digits (or a template)",
  },
  path,
  mode,
  owner,
  group: owner,
  maxBytes: positive,
  notify,
};

const archive: JsonSchema = {
  source: path,
  path,
  strip: { type: 'integer', minimum: 0, maximum: 20 },
  creates: {
    type: 'string',
    pattern: '^(?!/)(?!.*(^|/)\\.\\.(/|$)).+$',
    expected: 'a path below the directory, without ".."',
  },
  owner,
  group: owner,
  maxBytes: positive,
  maxEntries: positive,
  normalize: { type: 'boolean' },
  keepPrivate: { type: 'boolean' },
  notify,
};

const wait: JsonSchema = {
  port: {
    type: ['integer', 'string'],
    minimum: 1,
    maximum: 65_535,
    minLength: 1,
    expected: 'a port, or host:port',
  },
  url: text,
  command,
  interval: durationSchema,
};

const systemPackage: JsonSchema = {
  name: {
    type: 'string',
    pattern: `${packagePattern}|^\\{\\{`,
    expected: "a package's name (or a template)",
  },
  version: {
    type: 'string',
    pattern: '^([0-9A-Za-z][0-9A-Za-z.+:~_^-]*$|\\{\\{)',
    expected: "a package's version (or a template)",
  },
  minVersion: {
    type: 'string',
    pattern: '^(\\d+(\\.\\d+)*$|\\{[{%])',
    expected: 'numbers and dots in quotes, such as "3.10" (or a template)',
  },
  belowVersion: {
    type: 'string',
    pattern: '^\\d+(\\.\\d+)*$',
    expected: 'numbers and dots in quotes, such as "3"',
  },
  alternatives: {
    type: 'array',
    minItems: 1,
    items: { type: 'string', pattern: packagePattern, expected: "a package's name" },
  },
  hint: text,
  startUnits: { type: ['boolean', 'string'], pattern: '^\\{[{%]', expected: 'true or false (or a template)' },
  manager: { type: 'string', enum: ['apt', 'yum', 'dnf'] },
};

const selinux: JsonSchema = {
  booleans: { type: 'array', items: text },
  ports: { type: 'array', items: { type: ['integer', 'string'], minimum: 1, maximum: 65_535 } },
  portTypes: {
    type: 'array',
    items: { type: 'string', pattern: '^[a-z][a-z0-9_]*$', expected: 'an SELinux type such as http_port_t' },
    minItems: 1,
  },
};

const exec: JsonSchema = {
  command,
  check: command,
  undo: command,
  directory: path,
  environment,
};

/** JSON Schema of one step of a blueprint. What JSON Schema can't say is checked by `checkSteps`. */
export const stepSchema: JsonSchema = {
  type: 'object',
  required: ['type'],
  discriminator: { propertyName: 'type' },
  oneOf: [
    step('directory', { path, mode, owner, group: owner, groupOf: ownerOrTemplate }, ['path']),
    step('file', file, ['path']),
    step('link', { path, target: text, notify }, ['path', 'target']),
    step('group', { name: owner, gid: numericId, system: { type: 'boolean' } }, ['name']),
    step('user', user, ['name']),
    {
      ...step('download', download, ['path']),
      if: { required: ['upload'] },
      else: { required: ['url', 'sha256'] },
    },
    step('archive', archive, ['source', 'path']),
    step('hosts', { address: text, names: { type: 'array', items: text, minItems: 1 } }, [
      'address',
      'names',
    ]),
    step('wait', wait, []),
    step('dropin', dropin, ['unit', 'name']),
    step('package', systemPackage, ['name']),
    step('selinux', selinux, []),
    step(
      'unit',
      { unit: text, enabled: { type: 'boolean' }, state: { type: 'string', enum: ['started', 'stopped'] } },
      ['unit'],
    ),
    step('exec', exec, ['command']),
    step('service', { validate: command }, []),
    step(
      'adopted',
      { program: { type: 'string', enum: adoptablePrograms }, files: text, secrets: text, overwrite: text },
      ['program', 'files', 'secrets', 'overwrite'],
    ),
  ],
};
