// Generates docs/schemas/ from the schemas that the programs themselves check by, with the words of scripts/generate/schema-notes/: for
// editors. `--check` fails when the two have drifted, when a key has no words, or when words have no key.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const target = join(root, 'docs/schemas');
const { parse } = createRequire(join(root, 'packages/common/package.json'))('yaml');

execFileSync(join(root, 'node_modules/.bin/tsc'), ['-b', 'packages/agent', 'packages/controller'], {
  cwd: root,
  stdio: ['ignore', 'inherit', 'inherit'],
});
await import('./blueprints.mjs');
const common = await import('../../packages/common/dist/index.js');
const { ownKeywords } = await import('../../packages/common/dist/base/config/validator.js');
const agent = await import('../../packages/agent/dist/host/config.js');
const controller = await import('../../packages/controller/dist/config.js');

/** Keywords that only our own checks know, or that say what `title` and notes say. */
const dropped = new Set([...Object.keys(ownKeywords), 'discriminator']);
const subschemas = new Set(['if', 'then', 'else', 'not', 'propertyNames']);

/** What turns one schema of the code into one for editors. */
class Converter {
  constructor(name, defaults = {}) {
    this.file = `scripts/generate/schema-notes/${name}.yaml`;
    this.notes = parse(readFileSync(join(root, this.file), 'utf8'));
    this.defaults = defaults;
    this.unused = new Set(Object.keys(this.notes));
    this.missing = [];
  }

  /** `path`: keys joined by dots; `*` for any key, `[]` for entries of a list. */
  convert(schema, path) {
    const out = {};
    for (const [keyword, value] of Object.entries(schema)) {
      if (dropped.has(keyword)) continue;
      if (keyword === 'properties') out.properties = this.properties(value, path);
      else if (keyword === 'additionalProperties' && typeof value === 'object')
        out.additionalProperties = this.convert(value, join2(path, '*'));
      else if (keyword === 'items') out.items = this.convert(value, `${path}[]`);
      else if (['oneOf', 'anyOf', 'allOf'].includes(keyword))
        out[keyword] = value.map((branch) => this.convert(branch, branchPath(branch, path)));
      else if (subschemas.has(keyword)) out[keyword] = this.convert(value, path);
      else out[keyword] = value;
    }
    return out;
  }

  properties(properties, path) {
    return Object.fromEntries(
      Object.entries(properties).map(([key, schema]) => {
        const own = join2(path, key);
        return [key, { ...this.noted(own, schema), ...this.convert(schema, own) }];
      }),
    );
  }

  /** Description, default and examples of a key: its own note, else that of the same key in any step or in `rollout`. */
  noted(path, schema) {
    const shared = path.replace(/^(steps\[\])\.\w+\./, '$1.*.').replace(/^services\.\*\.(?=rollout\.)/, '');
    const found = [path, shared].find((candidate) => this.notes[candidate] !== undefined);
    if (found === undefined) {
      this.missing.push(path);
      return {};
    }
    this.unused.delete(found);
    const note = this.notes[found];
    const { description, ...rest } = typeof note === 'string' ? { description: note } : note;
    const expected = schema.expected === undefined ? '' : ` Expected: ${schema.expected}.`;
    const preset = path.split('.').reduce((value, key) => value?.[key], this.defaults);
    const known = preset === undefined || isMapping(preset) ? {} : { default: preset };
    return { description: `${description}${expected}`, ...known, ...rest };
  }

  complaints() {
    return [
      ...this.missing.map((path) => `${this.file}: no words for "${path}"`),
      ...[...this.unused].map((path) => `${this.file}: words for "${path}", which is no key`),
    ];
  }
}

function isMapping(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function join2(path, key) {
  return path === '' ? key : `${path}.${key}`;
}

/** The alternatives of a step are told apart by their type. */
function branchPath(branch, path) {
  const type = branch.properties?.type?.const;
  return type === undefined ? path : join2(path, type);
}

function document(title, description, schema) {
  const id = `urn:shoal:schema:${title.toLowerCase().replaceAll(' ', '-')}`;
  return { $schema: 'https://json-schema.org/draft/2020-12/schema', $id: id, title, description, ...schema };
}

/** References and joined texts are allowed wherever text is. */
function orReference(schema) {
  const own = { ...schema };
  if (own.items !== undefined) own.items = orReference(own.items);
  if (own.properties !== undefined)
    own.properties = Object.fromEntries(Object.entries(own.properties).map(([k, v]) => [k, orReference(v)]));
  if (isMapping(own.additionalProperties)) own.additionalProperties = orReference(own.additionalProperties);
  if (![own.type].flat().includes('string')) return own;
  const { description, default: preset, examples, ...rest } = own;
  const about = Object.entries({ description, default: preset, examples }).filter(([, v]) => v !== undefined);
  return { ...Object.fromEntries(about), anyOf: [rest, { $ref: '#/$defs/reference' }] };
}

/** A parameter as the cluster's schema has it: the blueprint's own keywords left out. */
function parameter(schema) {
  const strip = (value) => {
    if (Array.isArray(value)) return value.map(strip);
    if (!isMapping(value)) return value;
    // A mapping under such a key is the schema of a property with that name.
    const kept = Object.entries(value).filter(
      ([key, member]) => !Object.hasOwn(ownKeywords, key) || isMapping(member),
    );
    const words =
      typeof value.expected === 'string' && value.description === undefined
        ? { description: `Expected: ${value.expected}.` }
        : {};
    return {
      ...words,
      ...Object.fromEntries(kept.map(([key, member]) => [key, key === 'default' ? member : strip(member)])),
    };
  };
  return orReference(strip(schema));
}

/** A parameter under its name, and under its former name if it has one. */
function underEachName([name, schema]) {
  const own = parameter(schema);
  if (schema.formerName === undefined) return [[name, own]];
  const former = { ...own, description: `Former name of ${name}.`, deprecated: true };
  return [
    [name, own],
    [schema.formerName, former],
  ];
}

/** The parameters of each built-in blueprint, and what a service of it may set. */
async function builtins() {
  const set = await common.loadBlueprints([join(root, '.blueprints')]);
  const names = set.list().map(({ name }) => name);
  const defs = {};
  const branches = [];
  for (const name of names) {
    const { version, description, parameters } = set.get(name);
    const key = `params-of-${name}`;
    defs[key] = {
      description: `Parameters of ${name}@${version}: ${description}.`,
      type: 'object',
      properties: Object.fromEntries(Object.entries(parameters).flatMap(underEachName)),
      additionalProperties: false,
    };
    const params = { $ref: `#/$defs/${key}` };
    const some = { additionalProperties: params };
    branches.push({
      if: {
        properties: {
          blueprint: { type: 'string', pattern: `^${name}(@${version.replaceAll('.', '\\.')})?$` },
        },
        required: ['blueprint'],
      },
      // biome-ignore lint/suspicious/noThenProperty: `then` is a keyword of JSON Schema
      then: { properties: { params, perSite: some, perNode: some } },
    });
  }
  return { names, defs, branches };
}

async function clusterSchema(converter) {
  const schema = converter.convert(common.specSchema, '');
  const { names, defs, branches } = await builtins();
  const service = schema.properties.services.additionalProperties;
  service.properties.blueprint.examples = names;
  service.allOf = branches;
  defs.secret = {
    description: 'A secret in the place of a text: `shoal secret set NAME` gives it its value.',
    type: 'object',
    properties: {
      secret: { type: 'string', pattern: common.secretNamePattern, description: 'Name of the secret.' },
    },
    required: ['secret'],
    additionalProperties: false,
  };
  defs.certificate = {
    description: "The path of a certificate's file with chain and key: see `shoal certificate ls`.",
    type: 'object',
    properties: {
      certificate: {
        type: 'string',
        pattern: common.secretNamePattern,
        description: 'Name of the certificate.',
      },
    },
    required: ['certificate'],
    additionalProperties: false,
  };
  defs.signingKey = {
    description: 'The path of a file with the public keys of a set: see `shoal key ls`.',
    type: 'object',
    properties: {
      signingKey: { type: 'string', pattern: common.secretNamePattern, description: 'Name in signingKeys.' },
      public: { type: 'boolean', default: false, description: 'The service gets no private keys.' },
    },
    required: ['signingKey'],
    additionalProperties: false,
  };
  const refs = (...names) => names.map((name) => ({ $ref: `#/$defs/${name}` }));
  const oneKey = (description, value, keys) => ({
    description,
    type: 'object',
    properties: Object.fromEntries(
      Object.entries(keys).map(([key, about]) => [key, { ...value, description: about }]),
    ),
    minProperties: 1,
    maxProperties: 1,
    additionalProperties: false,
  });
  defs.address = oneKey(
    'Where another service is: its primary, or one of its nodes.',
    { type: 'string' },
    {
      address: 'The service whose host and port are wanted.',
      host: 'The service whose host is wanted.',
    },
  );
  defs.address.properties.via = {
    enum: ['proxy'],
    description:
      'Use a local proxy, which spreads calls over the healthy instances, or follows the primary. Its address never changes.',
  };
  const { properties: options } = JSON.parse(
    JSON.stringify(common.callOptionsSchema, (key, value) => (key === 'expected' ? undefined : value)),
  );
  const primaryTls = {
    const: true,
    description: 'For PostgreSQL and Redis: the proxy encrypts and verifies.',
  };
  const tls = { description: 'Let the proxy connect with TLS.', anyOf: [options.tls, primaryTls] };
  Object.assign(defs.address.properties, options, { tls });
  Object.assign(defs.address, {
    maxProperties: undefined,
    dependentRequired: Object.fromEntries(Object.keys(options).map((key) => [key, ['via']])),
    oneOf: [{ required: ['address'] }, { required: ['host'] }],
  });
  defs.database = common.databaseReferenceSchema;
  const parts = { type: 'array', items: { anyOf: [{ type: 'string' }, ...refs('secret', 'address')] } };
  defs.joined = oneKey('A text that is joined from texts, secrets and addresses.', parts, {
    url: 'The parts of a URL. Secrets are percent-encoded.',
    json: 'The parts of JSON. Secrets are escaped for a string.',
    text: 'The parts of any text. Secrets stay as they are.',
  });
  defs.reference = { anyOf: refs('secret', 'certificate', 'signingKey', 'address', 'database', 'joined') };
  return { ...schema, $defs: defs };
}

/** A parameter's schema is JSON Schema itself; the code judges it by compiling it, an editor by these. */
function blueprintSchema(converter) {
  const count = { type: 'integer', minimum: 0 };
  const number = { type: 'number' };
  const keywords = {
    default: {},
    examples: { type: 'array' },
    expected: { type: 'string' },
    enum: { type: 'array', minItems: 1 },
    const: {},
    minimum: number,
    maximum: number,
    exclusiveMinimum: number,
    exclusiveMaximum: number,
    multipleOf: number,
    pattern: { type: 'string' },
    minLength: count,
    maxLength: count,
    items: { type: 'object' },
    minItems: count,
    maxItems: count,
    uniqueItems: { type: 'boolean' },
    properties: { type: 'object' },
    required: { type: 'array', items: { type: 'string' } },
    additionalProperties: { type: ['boolean', 'object'] },
    propertyNames: { type: 'object' },
    minProperties: count,
    maxProperties: count,
    dependentRequired: { type: 'object' },
  };
  const { properties, ...rest } = common.blueprintSchema;
  const { additionalProperties: one, ...parameters } = properties.parameters;
  const known = { ...one, properties: { ...one.properties, ...keywords }, additionalProperties: false };
  return converter.convert(
    { ...rest, properties: { ...properties, parameters: { ...parameters, additionalProperties: known } } },
    '',
  );
}

async function generate() {
  const cluster = new Converter('cluster');
  const blueprint = new Converter('blueprint');
  const agentConfig = new Converter('agent', agent.agentConfigDefaults());
  const controllerConfig = new Converter('controller', controller.configFormat.defaults);
  // What depends on the host that generates is no default.
  for (const machines of ['node.name', 'supervisor']) {
    const [first, second] = machines.split('.');
    if (second === undefined) delete agentConfig.defaults[first];
    else delete agentConfig.defaults[first][second];
  }
  const schemas = {
    cluster: document(
      'Shoal cluster',
      'cluster.yaml: which services run on which nodes.',
      await clusterSchema(cluster),
    ),
    blueprint: document(
      'Shoal blueprint',
      'blueprint.yaml: the reusable definition of a service.',
      blueprintSchema(blueprint),
    ),
    agent: document(
      'Shoal agent',
      "agent.yaml: the agent's configuration.",
      agentConfig.convert(agent.agentConfigSchema, ''),
    ),
    controller: document(
      'Shoal controller',
      "controller.yaml: the controller's configuration.",
      controllerConfig.convert(controller.configFormat.schema, ''),
    ),
  };
  const converters = [cluster, blueprint, agentConfig, controllerConfig];
  return { schemas, complaints: converters.flatMap((converter) => converter.complaints()) };
}

const { schemas, complaints } = await generate();
const isCheck = process.argv.includes('--check');
mkdirSync(target, { recursive: true });
for (const [name, schema] of Object.entries(schemas)) {
  const path = join(target, `${name}.schema.json`);
  const text = `${JSON.stringify(schema, null, 2)}\n`;
  if (!isCheck) writeFileSync(path, text);
  else if (!existsSync(path) || readFileSync(path, 'utf8') !== text)
    complaints.push(`docs/schemas/${name}.schema.json is stale: run "npm run gen"`);
}
if (complaints.length > 0) {
  console.error(complaints.join('\n'));
  process.exitCode = 1;
} else if (!isCheck) console.log(`Wrote ${Object.keys(schemas).length} files to docs/schemas`);
