import { durationSchema } from '../../base/config/duration.js';
import { findMistakes } from '../../base/config/schema-mistakes.js';
import { compileSchema, type JsonSchema } from '../../base/config/validator.js';
import type { ContainerSettings } from './container.js';

const matching = (pattern: string, expected: string): JsonSchema => ({ type: 'string', pattern, expected });

const text: JsonSchema = { type: 'string' };
const flag: JsonSchema = { type: 'boolean' };
const word = matching('^[^\\u0000]*$', 'a text without NUL characters');
const words: JsonSchema = { type: 'array', items: word };
const port: JsonSchema = { type: 'integer', minimum: 1, maximum: 65_535 };
const size = matching('^[1-9][0-9]{0,8}[KMG]iB$', 'a size such as 512MiB or 2GiB');
const name = matching('^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$', "a name of letters, digits, '_', '.' and '-'");
/** podman splits its options at colons and commas. */
const path = matching(
  '^(/(?!\\.\\.?(/|$))[^/:,\\u0000-\\u001f]+)+$',
  'an absolute path without "..", colons and commas',
);

const variable = matching('^[A-Za-z_][A-Za-z0-9_.-]*$', 'the name of an environment variable');

function mapping(properties: Record<string, JsonSchema>, required: readonly string[] = []): JsonSchema {
  return { type: 'object', properties, required, additionalProperties: false };
}

const settings = {
  image: text,
  registry: mapping({ username: text, password: text, ca: text, insecure: flag }),
  entrypoint: words,
  command: words,
  environment: {
    type: 'object',
    propertyNames: variable,
    additionalProperties: { ...word, type: ['string', 'number', 'boolean'] },
  },
  secretEnvironment: { type: 'object', propertyNames: variable, additionalProperties: text },
  secrets: { type: 'object', propertyNames: name, additionalProperties: text },
  files: { type: 'object', propertyNames: path, additionalProperties: text },
  permissions: {
    type: 'object',
    propertyNames: path,
    additionalProperties: mapping({
      mode: matching('^0?[0-7]{3}$', 'octal permissions in quotes, such as "0600"'),
      owner: matching('^[0-9]{1,9}(:[0-9]{1,9})?$', 'UID or UID:GID, as numbers'),
    }),
  },
  volumes: {
    type: 'array',
    items: mapping({ path, name, hostPath: path, tmpfs: size, readOnly: flag }, ['path']),
  },
  network: { type: 'string', enum: ['host', 'bridge'] },
  ports: {
    type: 'array',
    items: mapping(
      {
        port,
        containerPort: port,
        address: matching('^[0-9A-Fa-f:.]+$', 'an IP address'),
        protocol: { type: 'string', enum: ['tcp', 'udp'] },
      },
      ['port'],
    ),
  },
  user: matching('^\\w[\\w.-]*(:\\w[\\w.-]*)?$', 'USER or USER:GROUP, as names or numbers'),
  hostname: matching('^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$', "a host name of letters, digits, '.' and '-'"),
  workingDirectory: matching('^/[^\\u0000]*$', 'an absolute path'),
  memory: size,
  cpus: { type: 'number', minimum: 0, maximum: 4096 },
  pids: { type: 'integer', minimum: 16, maximum: 4_194_304 },
  readOnly: flag,
  healthCommand: words,
  startTimeout: durationSchema,
  startCheck: words,
  reloadCheck: words,
  reloadSignal: { type: 'string', enum: ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] },
  stopSignal: { type: 'string', enum: ['SIGTERM', 'SIGQUIT', 'SIGINT', 'SIGUSR1', 'SIGUSR2', 'SIGWINCH'] },
  stopTimeout: durationSchema,
} satisfies Record<keyof ContainerSettings, JsonSchema>;

/** The same shape, with a template allowed in place of any value. */
function withTemplates(schema: JsonSchema): JsonSchema {
  const { type, items, properties, required, additionalProperties } = schema;
  const types = [...new Set([type, 'string'].flat())];
  const own = { type: types.length === 1 ? 'string' : types };
  if (items !== undefined) return { ...own, items: withTemplates(items as JsonSchema) };
  if (properties !== undefined) {
    const members = Object.entries(properties as Record<string, JsonSchema>);
    const templated = members.map(([key, member]) => [key, withTemplates(member)]);
    return { ...mapping(Object.fromEntries(templated), required as string[]), ...own };
  }
  if (additionalProperties === undefined) return own;
  return { ...own, additionalProperties: withTemplates(additionalProperties as JsonSchema) };
}

/** JSON Schema of a container after rendering. */
export const containerSettingsSchema: JsonSchema = mapping(settings, ['image']);

/** JSON Schema of `process.container` in a blueprint. */
export const containerSchema: JsonSchema = {
  ...withTemplates(mapping({ ...settings, registry: text }, ['image'])),
  type: 'object',
};

const validator = compileSchema<ContainerSettings>(containerSettingsSchema);

/** Where a rendered container doesn't fit its schema, as sentences that start with the path. */
export function containerMistakes(value: unknown): string[] {
  return findMistakes(validator, value, ['container']).map(({ message }) => message);
}
