import type { ControllerClient } from './client.js';

function sorted(names: Iterable<string>): string[] {
  return [...new Set(names)].filter((name) => name !== '').sort();
}

/** Names of services that nodes run or that the newest revision contains. */
export async function serviceNames(client: ControllerClient): Promise<string[]> {
  const [{ nodes }, { blueprints }] = await Promise.all([
    client.call('node.list', {}),
    client.call('blueprint.list', {}),
  ]);
  return sorted([
    ...nodes.flatMap(({ services }) => services.map(({ service }) => service)),
    ...blueprints.flatMap(({ usedBy }) => usedBy),
  ]);
}

/**
 * Sources of log lines: those of the blueprints in use, and those of recent lines. `service`: only the
 * sources of this service.
 */
export async function sourceNames(client: ControllerClient, service?: string): Promise<string[]> {
  const of = service === undefined ? {} : { service };
  const [{ lines }, { blueprints }] = await Promise.all([
    client.call('log.search', { ...of, limit: 200 }),
    client.call('blueprint.list', {}),
  ]);
  const used = blueprints.filter(({ usedBy }) =>
    service === undefined ? usedBy.length > 0 : usedBy.includes(service),
  );
  const named = await Promise.all(
    used.map(async ({ name, version }) => {
      const { blueprint } = await client.call('blueprint.get', { name: `${name}@${version}` });
      return (blueprint.logs ?? []).map(({ source }) => source);
    }),
  );
  return sorted([...named.flat(), ...lines.map(({ source }) => source)]);
}

/** Kinds of names that only the controller knows. */
export type NameKind =
  | 'nodes'
  | 'controllers'
  | 'sites'
  | 'users'
  | 'services'
  | 'sources'
  | 'api-tokens'
  | 'secrets'
  | 'certificates'
  | 'signing-keys'
  | 'images'
  | 'revisions'
  | 'blueprints';

/** Number of recent revisions that completion suggests. */
const newestRevisions = 20;

/** All names of a kind. `service`: only the log sources of this service. */
export async function namesOf(client: ControllerClient, kind: NameKind, service?: string): Promise<string[]> {
  switch (kind) {
    case 'controllers':
      return sorted((await client.call('controller.list', {})).controllers.map(({ name }) => name));
    case 'nodes':
      return sorted((await client.call('node.list', {})).nodes.map(({ name }) => name));
    case 'sites':
      return sorted((await client.call('node.list', {})).nodes.map(({ site }) => site));
    case 'users':
      return (await client.call('user.list', {})).users.map(({ name }) => name);
    case 'services':
      return serviceNames(client);
    case 'api-tokens':
      return (await client.call('api-token.list', {})).tokens.map(({ name }) => name);
    case 'sources':
      return sourceNames(client, service);
    case 'secrets':
      return sorted((await client.call('secret.list', {})).secrets.map(({ name }) => name));
    case 'certificates':
      return (await client.call('certificate.list', {})).certificates.map(({ name }) => name);
    case 'signing-keys':
      return (await client.call('key.list', {})).sets.map(({ name }) => name);
    case 'images':
      return sorted((await client.call('image.list', {})).images.map(({ name }) => name));
    case 'revisions': {
      const { revisions } = await client.call('revision.list', { limit: newestRevisions });
      return revisions.map(({ number }) => String(number));
    }
    case 'blueprints': {
      const { blueprints } = await client.call('blueprint.list', {});
      return sorted(blueprints.flatMap(({ name, version }) => [name, `${name}@${version}`]));
    }
  }
}
