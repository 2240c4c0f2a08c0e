import { isMapping, listed, type Params } from '@shoal/common';
import type { IdentityServer } from './identity-servers.js';

type Part = Readonly<Record<string, unknown>>;

/** Lists whose entries stay in Keycloak, with the key that names an entry. */
const kept = { users: 'username', groups: 'name' } as const;
/** Lists whose entries are disabled. */
const disabled = ['clients', 'identityProviders'];
/** They stay too. Keycloak only reads most of them when it creates a realm. */
const keptSections =
  /^(roles|components|defaultRole|localizationTexts|organizations|requiredActions|federatedUsers|authenticat\w+|identityProviderMappers|\w*[sS]cope(s|Mappings))$/;

const partOf = (value: unknown): Part => (isMapping(value) ? (value as Part) : {});

function named(list: unknown, key: string): Map<string, Part> {
  return new Map((Array.isArray(list) ? list : []).map((one) => [String(partOf(one)[key]), partOf(one)]));
}

function missing(before: unknown, after: unknown, key: string): string[] {
  const staying = named(after, key);
  return [...named(before, key).keys()].filter((name) => !staying.has(name));
}

/** The dotted paths that only `before` has. */
function removedPaths(before: Part, after: Part): string[] {
  return Object.entries(before).flatMap(([key, value]) => {
    if (after[key] === undefined) return key;
    return removedPaths(partOf(value), partOf(after[key])).map((path) => `${key}.${path}`);
  });
}

/** Undefined: it is a secret, or no JSON. */
function definitionOf(realm: Part): Part | undefined {
  const { definition = {} } = realm;
  try {
    const part = partOf(typeof definition === 'string' ? JSON.parse(definition.trim()) : definition);
    return 'secret' in part ? undefined : part;
  } catch {
    return undefined;
  }
}

function describe(before: Part, after: Part): string[] {
  const staying = named(after['clients'], 'clientId');
  const [paths, mappers]: [string[], string[]] = [removedPaths(before, after), []];
  const sections = paths.filter((path) => keptSections.test(path.split('.')[0] ?? ''));
  const settings = paths.filter(
    (path) => !sections.includes(path) && !(path in kept) && !disabled.includes(path),
  );
  for (const [id, { protocolMappers, secret: _, ...client }] of named(before['clients'], 'clientId')) {
    const next = staying.get(id);
    if (next === undefined) continue;
    settings.push(...removedPaths(client, next).map((path) => `${path} of ${id}`));
    mappers.push(
      ...missing(protocolMappers, next['protocolMappers'], 'name').map((name) => `${name} of ${id}`),
    );
  }
  const entries = Object.entries(kept).flatMap(([list, key]) => {
    const names = missing(before[list], after[list], key);
    return names.length > 0 ? `${list} (${listed(names, 5)})` : [];
  });
  const clauses: [string, string[]][] = [
    ['Reset', settings],
    ['Clients to disable', missing(before['clients'], after['clients'], 'clientId')],
    [
      'Identity providers to disable',
      missing(before['identityProviders'], after['identityProviders'], 'alias'),
    ],
    ['Mappers to delete', mappers],
    ['Left in Keycloak', [...entries, ...sections]],
  ];
  return clauses.flatMap(([what, names]) => (names.length > 0 ? `${what}: ${listed(names, 10)}.` : []));
}

const realmsOf = (params: Params | undefined): Part => partOf(params?.['realms']);

/** What a plan says about the parts of realms that leave the spec. The blueprint's take_back.py does it. */
export function realmWarnings(servers: readonly IdentityServer[]): string[] {
  return servers.flatMap(({ name, before, after }) =>
    Object.entries(realmsOf(before)).flatMap(([realm, entry]) => {
      const [was, now] = [partOf(entry), partOf(realmsOf(after)[realm])];
      const [old, next] = [definitionOf(was), definitionOf(now)];
      const isUnread = JSON.stringify(was['definition']) !== JSON.stringify(now['definition']);
      const unread = isUnread
        ? ['Settings that its definition no longer has are reset, and clients disabled.']
        : [];
      const settings = (part: Part): Part => partOf(partOf(part['directory'])['settings']);
      const directory = removedPaths(settings(was), settings(now)).map((key) => `directory.settings.${key}`);
      const clauses = [
        ...(old && next ? describe(old, next) : unread),
        ...(was['directory'] && !now['directory']
          ? ["Its directory is disabled, so those people can't log in."]
          : directory.map((path) => `Reset: ${path}.`)),
      ];
      const stays = 'The realm, its users, and what people made or changed in Keycloak stay.';
      return clauses.length > 0 ? `${name}, realm ${realm}: ${clauses.join(' ')} ${stays}` : [];
    }),
  );
}
