import type { NodeView } from '@shoal/common';
import type { DataRow } from '@shoal/common/words';
import type { Cluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';

/** What `db`, `cache`, `ldap` and `share` need in `create`, also for a second set with a suffix. */
export function createdFor(...suffixes: string[]): string {
  const names = suffixes.flatMap((suffix) => ['db', 'cache', 'ldap', 'share'].map((name) => name + suffix));
  const certificates = names.map((name) => `${name}: { hosts: [${name}.internal] }`);
  return `create: { secrets: [password], certificates: { ${certificates.join(', ')} } }`;
}

const definitions = {
  db: ['postgresql', 'databases: { shop: { password: { secret: password } } }'],
  cache: ['redis', 'password: { secret: password }'],
  ldap: ['openldap', 'suffix: "dc=example", adminPassword: { secret: password }'],
  share: ['files', 'folders: { uploads: { path: /srv/uploads, shared: true, owner: www-data } }'],
} as const;

/** One line of a spec's `services`. */
export function dataService(kind: keyof typeof definitions, nodes: string, more = '', suffix = ''): string {
  const [name, [blueprint, params]] = [kind + suffix, definitions[kind]];
  const identity = `hostname: ${name}.internal, certificate: { certificate: ${name} }`;
  return `  ${name}: { blueprint: ${blueprint}, nodes: [${nodes}], params: { ${identity}, ${params}, ${more} } }`;
}

/** Runs SQL in the database `shop`, and returns what it prints. */
export async function sql(host: Host, statement: string): Promise<string> {
  const { stdout } = await host.exec([
    'runuser',
    '-u',
    'postgres',
    '--',
    'psql',
    '-XAtq',
    'shop',
    '-c',
    statement,
  ]);
  return stdout.trim();
}

/** The states in `shoal backup status`, by service. */
export async function backupStates({ ask }: Pick<Cluster, 'ask'>): Promise<Record<string, string>> {
  const rows = await ask<DataRow[]>('backup', 'status');
  return Object.fromEntries(rows.map(({ service, state }) => [service ?? 'controller', state]));
}

/** Everything that the controller knows about its nodes, as text. */
export async function nodesText({ ask }: Pick<Cluster, 'ask'>): Promise<string> {
  return JSON.stringify(await ask<NodeView[]>('node', 'ls'));
}

/** The last log lines of the services with data, for failed tests. */
export async function dataJournals(hosts: readonly Host[]): Promise<string> {
  const units = ['postgresql-*', 'redis-*', 'openldap-*', 'files-*', 'shoal-*'].map((unit) => `-u '${unit}'`);
  const script = `journalctl ${units.join(' ')} -n 40 --no-pager | cut -c 1-400; tail -n 8 /var/log/postgresql/*.log`;
  const logs = hosts
    .filter(({ running }) => running)
    .map(async (host) => `--- ${host.name}\n${(await host.exec(script, { check: false })).stdout}`);
  return (await Promise.all(logs)).join('\n');
}
