import { isDeepStrictEqual } from 'node:util';
import { isMapping } from '../../base/config/is-mapping.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { findMistakes } from '../../base/config/schema-mistakes.js';
import { compileSchema } from '../../base/config/validator.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { SchemaPlace } from '../blueprint/schema-places.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { SecretReference } from '../secrets/references.js';
import type { Params, Spec } from '../spec/spec.js';
import { replaceAt } from './certificate-references.js';
import type { ReferenceFinding } from './check-calls.js';
import { encodeForUrl } from './joined-texts.js';

/** The URL of a database in a PostgreSQL service, by way of a local proxy that encrypts. */
export interface DatabaseReference {
  readonly database: string;
  readonly service: string;
  /** The database's `password` or `secondPassword`, which also chooses the user. */
  readonly password: SecretReference;
  /** Default: `url`. */
  readonly format?: 'url' | 'jdbc';
  /** Added to the URL's query. */
  readonly options?: Readonly<Record<string, string | number | boolean>>;
}

/** A reference and its path. Only `databaseMistakes` checks its keys. */
export interface PlacedDatabase {
  readonly path: DocumentPath;
  readonly reference: DatabaseReference;
}

/** The keys of a `DatabaseReference`. */
export const databaseReferenceSchema = {
  type: 'object',
  description: 'The URL of a PostgreSQL database. A local proxy follows the primary, and encrypts.',
  properties: {
    database: { type: 'string', description: "An entry of the service's parameter databases." },
    service: { type: 'string', description: 'The PostgreSQL service.' },
    password: {
      type: 'object',
      description: "The database's password or secondPassword. The URL gets the matching user.",
      properties: { secret: { type: 'string', description: 'The name of the secret.' } },
      required: ['secret'],
      additionalProperties: false,
    },
    format: { type: 'string', enum: ['url', 'jdbc'], description: 'Default: url.' },
    options: {
      type: 'object',
      description: "Added to the URL's query, such as application_name.",
      additionalProperties: { type: ['string', 'number', 'boolean'] },
    },
  },
  required: ['database', 'service', 'password'],
  additionalProperties: false,
} as const;

const validator = compileSchema<DatabaseReference>(databaseReferenceSchema);

/** These would bypass the proxy, or contradict the rest of the URL. */
const reservedOption = /^(host|hostaddr|port|dbname|user|password|ssl.*|channel_?binding)$/i;

type Services = Pick<Spec, 'services'>;

/** The references among these places. A mapping in the place of a text was an error before, so no spec changes its meaning. */
export function databasesAmong(places: readonly SchemaPlace[]): PlacedDatabase[] {
  return places.flatMap(({ path, schema, value }) =>
    schema['type'] === 'string' && isMapping(value) && 'database' in value
      ? { path, reference: value as unknown as DatabaseReference }
      : [],
  );
}

/** The parameter `databases` of a PostgreSQL service; undefined for any other service. */
function databasesOf(name: string, { services }: Services, blueprints: BlueprintSet) {
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  const blueprint = service && blueprints.get(service.blueprint);
  if (!blueprint || kindOf(blueprint) !== 'sql-database') return undefined;
  const { hostname, databases } = resolveEachLayer(blueprint, service)[0]?.params ?? {};
  return typeof hostname === 'string' && isMapping(databases) ? databases : undefined;
}

/** The user whose password the reference has; undefined: it has a mistake. */
export function databaseUser(
  { database, service, password }: DatabaseReference,
  spec: Services,
  blueprints: BlueprintSet,
): string | undefined {
  const entry = databasesOf(service, spec, blueprints)?.[database];
  if (!isMapping(entry)) return undefined;
  const users = { password: database, secondPassword: `${database}-2` };
  const [, user] = Object.entries(users).find(([key]) => isDeepStrictEqual(entry[key], password)) ?? [];
  return user;
}

/** Why a reference yields no URL. */
export function databaseMistakes(
  { path, reference }: PlacedDatabase,
  spec: Services,
  blueprints: BlueprintSet,
): ReferenceFinding[] {
  const mistakes = findMistakes(validator, reference, path);
  if (mistakes.length > 0) return mistakes;
  const { database, service, options = {} } = reference;
  const at = (keys: DocumentPath, message: string) => [{ path: [...path, ...keys], message }];
  if (!Object.hasOwn(spec.services, service))
    return at(
      ['service'],
      `unknown service "${service}"${meantOrKnown(service, Object.keys(spec.services))}`,
    );
  const databases = databasesOf(service, spec, blueprints);
  if (databases === undefined) return at(['service'], `service "${service}" isn't a PostgreSQL service`);
  const names = Object.keys(databases);
  if (!names.includes(database))
    return at(
      ['database'],
      `service "${service}" has no database "${database}"${meantOrKnown(database, names)}`,
    );
  if (databaseUser(reference, spec, blueprints) === undefined)
    return at(
      ['password'],
      `expected the same secret as in "password" or "secondPassword" of services.${service}.params.databases.${database}`,
    );
  return Object.keys(options)
    .filter((key) => reservedOption.test(key))
    .flatMap((key) =>
      at(['options', key], `Shoal sets the address, the login and TLS; remove the option "${key}"`),
    );
}

/** The parameters with a joined text in the place of each of these references. `userOf`: default the database's name. */
export function withDatabaseUrls(
  params: Params,
  databases: readonly PlacedDatabase[],
  userOf?: (reference: DatabaseReference) => string | undefined,
): Params {
  return databases.reduce((next, { path, reference }) => {
    const { database, service, password, format, options } = reference;
    const [user, address] = [userOf?.(reference) ?? database, { address: service, via: 'proxy' }];
    // Without sslmode, some drivers insist on TLS.
    const query = Object.entries({ sslmode: 'disable', ...options })
      .map((pair) => pair.map((word) => encodeForUrl(String(word))).join('='))
      .join('&');
    const url =
      format === 'jdbc'
        ? ['jdbc:postgresql://', address, `/${database}?user=${user}&password=`, password, `&${query}`]
        : [`postgresql://${user}:`, password, '@', address, `/${database}?${query}`];
    return replaceAt(next, path, { url }) as Params;
  }, params);
}
