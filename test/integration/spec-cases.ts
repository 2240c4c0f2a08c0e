import { type Blueprint, isMapping, type JsonSchema } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';

/** A spec for the node `a`, and the own blueprint that it needs. */
export interface SpecCase {
  readonly title: string;
  readonly blueprint?: object;
  /** The first is applied before the second is planned, so that the two are compared. */
  readonly specs: readonly [string, string];
}

type Path = readonly (string | number)[];

/** Names that the controller reads in the parameters of built-in blueprints. */
const readNames =
  `sites backends service port backendPort listenPort tlsPort paths tcp volumes backupEvery backupRepository
  configuration logins keycloak realm realms publicUrl user sticky image registry tlsCertificate clientCa`.split(
    /\s+/,
  );
const innerNames =
  `hosts routes path backend service port servers address login passwords maintenance enabled split
  headers allow deny rewrite tls name hostPath exact public forwardAuth`.split(/\s+/);
const texts = ['', 'web', '/admin', 'a.example', 'daily', '1h', '*', '127.0.0.1:80'];
const references = [
  { secret: 'known' },
  { text: ['/', { secret: 'known' }] },
  { url: [{ secret: 'known' }] },
  { address: 'web' },
  { host: 'web' },
  { certificate: 'known' },
];
/** Valid parameters, into which a reference is put. */
const balancer = {
  backends: { app: { service: 'web', port: 18080 } },
  sites: [
    {
      hosts: ['a.example'],
      backend: 'app',
      routes: [{ path: '/admin', backend: 'app', allow: ['10.0.0.0/8'] }],
    },
  ],
};
const secret = { secret: 'known' };
const certificate = { certificate: 'known' };
const usable: Readonly<Record<string, object>> = {
  haproxy: balancer,
  'nginx-lb': balancer,
  app: { package: 'curl', command: ['curl'] },
  container: { image: `registry.invalid/app@sha256:${'a'.repeat(64)}` },
  krakend: { hosts: ['http://127.0.0.1:1'], endpoints: [{ path: '/a', backends: [{ urlPattern: '/a' }] }] },
  postgresql: { certificate },
  keycloak: { certificate, publicUrl: 'https://id.example' },
  files: { certificate, folders: { app: { path: '/srv/app' } } },
  'dns-failover': { service: 'web', command: ['/bin/true'] },
  redis: { certificate, password: secret },
  openldap: { certificate, suffix: 'dc=example', adminPassword: secret },
  'oauth2-proxy': { issuer: 'https://id.example', clientId: 'a', clientSecret: secret, emailDomains: ['*'] },
};

const specOf = (blueprint: string, params: unknown): string =>
  JSON.stringify({
    cluster: 'shoal',
    services: {
      web: { blueprint: 'nginx', nodes: ['a'], params: { listenPort: 18080 } },
      tried: { blueprint, nodes: ['a'], params },
    },
  });

/** Own blueprints whose parameters have the names of built-in ones, and any shape. Some have a built-in name too. */
export function ownBlueprintCases(seed: number, count: number, builtin: readonly Blueprint[]): SpecCase[] {
  const random = seededRandom(seed);
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  const some = <T>(most: number, make: () => T): T[] =>
    Array.from({ length: Math.floor(random() * (most + 1)) }, make);
  const anyValue = (depth: number): unknown => {
    const choice = random() * (depth === 0 ? 0.4 : 1);
    if (choice < 0.4) return pick([pick(texts), pick(texts), 8080, 0, true, pick(references)]);
    if (choice < 0.7) return some(2, () => anyValue(depth - 1));
    return Object.fromEntries(some(4, () => [pick(innerNames), anyValue(depth - 1)]));
  };
  const allNames = builtin.flatMap(({ parameters }) => Object.keys(parameters));
  return Array.from({ length: count }, (_, number) => {
    const model = random() < 0.4 ? pick(builtin) : undefined;
    const names = [
      ...(random() < 0.5 ? ['sites', 'backends'] : []),
      ...some(4, () => pick(readNames)),
      ...some(2, () => pick(model ? Object.keys(model.parameters) : allNames)),
    ];
    const params = Object.fromEntries(names.map((name) => [name, anyValue(4)]));
    // The second spec changes values, but not their types.
    const changed = JSON.parse(
      JSON.stringify(params).replaceAll('/admin', '/other').replaceAll('daily', 'weekly'),
    );
    const parameters = Object.entries(params).map(([name, value]) => [
      name,
      {
        type: typeOf(value),
        description: name,
        ...(name === 'service' && typeof value === 'string' && { refersTo: 'service' }),
      },
    ]);
    const [name, version] = [model?.name ?? 'own', `0.${seed}.${number}`];
    const steps = [
      { id: 'file', type: 'file', path: '{{ service.directory }}/a', content: '{{ params | json }}' },
    ];
    return {
      title: `${name}@${version} with ${JSON.stringify(params)}`,
      blueprint: {
        name,
        version,
        description: 'Own',
        parameters: Object.fromEntries(parameters),
        steps,
        process: {},
      },
      specs: [specOf(`${name}@${version}`, params), specOf(`${name}@${version}`, changed)],
    };
  });
}

function typeOf(value: unknown): string {
  if (references.includes(value as never)) return 'string';
  return Array.isArray(value) ? 'array' : typeof value === 'number' ? 'integer' : typeof value;
}

/** A reference, chosen by the seed, in each place of each built-in blueprint that takes text. */
export function referenceCases(seed: number, builtin: readonly Blueprint[]): SpecCase[] {
  const random = seededRandom(seed);
  return builtin.flatMap(({ name, parameters }) => {
    const schema = { type: 'object', properties: parameters };
    const required = Object.entries(parameters).filter(([, one]) => one.default === undefined);
    const base = {
      ...Object.fromEntries(required.map(([key, one]) => [key, leastValue(one)])),
      ...usable[name],
    };
    return textPlaces(schema, base, []).map((path): SpecCase => {
      // All releases know plain secrets, so half of the cases have one.
      const reference = random() < 0.5 ? secret : references[Math.floor(random() * references.length)];
      return {
        title: `${name} with ${path.join('.')}: ${JSON.stringify(reference)}`,
        specs: [specOf(name, base), specOf(name, withValue(schema, base, path, reference))],
      };
    });
  });
}

function partOf({ properties, items, additionalProperties }: JsonSchema, key: string | number): JsonSchema {
  const part = (isMapping(properties) ? properties[key] : undefined) ?? items ?? additionalProperties;
  return isMapping(part) ? part : {};
}

function textPlaces(schema: JsonSchema, value: unknown, path: Path): Path[] {
  const { type, properties, items, additionalProperties: others } = schema;
  if ([type].flat().includes('string')) return [path];
  const named = isMapping(others) ? [Object.keys(value ?? {})[0] ?? 'app'] : [];
  const keys = items === undefined ? [...Object.keys(properties ?? {}), ...named] : [0];
  return keys.flatMap((key) => textPlaces(partOf(schema, key), Object(value)[key], [...path, key]));
}

function withValue(schema: JsonSchema, value: unknown, [key, ...rest]: Path, inserted: unknown): unknown {
  if (key === undefined) return inserted;
  const present = Object(value ?? leastValue(schema));
  const part = withValue(partOf(schema, key), present[key], rest, inserted);
  return typeof key === 'number' ? [part, ...present.slice(1)] : { ...present, [key]: part };
}

/** A secret fits any pattern, so it stands for each text that is required. */
function leastValue(schema: JsonSchema): unknown {
  const { minimum = 1, required = [], minItems, enum: choices, keyOf, refersTo } = schema;
  const [type] = [schema['type']].flat();
  if (Array.isArray(choices)) return choices[0];
  if (type === 'array') return minItems ? [leastValue(partOf(schema, 0))] : [];
  if (type === 'object')
    return Object.fromEntries([required].flat().map((key) => [key, leastValue(partOf(schema, String(key)))]));
  if (type === 'string') return keyOf ? 'app' : refersTo === 'service' ? 'web' : secret;
  return type === 'boolean' ? true : minimum;
}
