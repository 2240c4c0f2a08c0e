import {
  type BlueprintKind,
  dataDirectory,
  isApplication,
  kindOfService,
  type ManifestService,
  messageOf,
  originalNameIn,
  reachable,
} from '@shoal/common';
import { hasData, type NodeChange, touchedOn } from './after-end.js';

/** What is needed to find the data of services, in the bad revision and in the one before it. */
export interface DataSources {
  /** The controller's setting `apply.restoreApplications`. */
  readonly restoresApplications: boolean;
  /** A service on each of its nodes, in both revisions. `service` is undefined if that manifest doesn't compile. */
  instances(
    name: string,
  ): readonly { readonly node: string; readonly service: ManifestService | undefined }[];
  /** See `Topology.references`. */
  references(name: string): readonly string[];
  /** The first of these directories that isn't empty; empty: none. Rejects if that is unknown. */
  findData(node: string, directories: readonly string[]): Promise<string>;
}

/** These store nothing that an application could write. Any other blueprint might. */
const stateless: ReadonlySet<BlueprintKind> = new Set([
  'load-balancer',
  'gateway',
  'login-proxy',
  'key-files',
]);

/** Names and values of variables that lead to a database, which may be outside the cluster. */
const databaseName = /(^|_)(DB|DATABASE|DATASOURCE|PGHOST|POSTGRES(QL)?|MYSQL|MONGO(DB)?|REDIS)(_|$)/i;
const databaseUrl = /\bjdbc:|\b(postgres(ql)?|mysql2?|mariadb|mongodb|rediss?)(\+\w+)?:\/\//;

/** Why a restore of these changes might start an old version on newer data; undefined: it can't. */
export async function dataObstacle(
  changes: readonly NodeChange[],
  sources: DataSources,
): Promise<string | undefined> {
  const undeclared = new Set<string>();
  for (const { name, old, now } of changes.flatMap(touchedOn)) {
    const versions = [old, now].filter((one) => one !== undefined);
    const isOwn = versions.map(kindOfService).every(isApplication);
    const declared = isOwn ? (now ?? old)?.params['restore'] : undefined;
    if (declared === 'safe') continue;
    if (declared === 'unsafe') return `${name} has "restore: unsafe"`;
    if (isOwn && sources.restoresApplications) {
      const migration = newMigration(old, now);
      if (migration !== undefined) return `the task ${migration} of ${name} has run`;
      undeclared.add(name);
    } else if (versions.some(hasData))
      return versions.every((one) => kindOfService(one) === 'application')
        ? `${name} may have data. To let Shoal check that, remove "apply.restoreApplications" from controller.yaml`
        : `that would touch ${name}, which has data`;
  }
  for (const name of undeclared) {
    const found = await reachableData(name, sources);
    if (found !== undefined) return found;
  }
  return undefined;
}

function newMigration(
  old: ManifestService | undefined,
  now: ManifestService | undefined,
): string | undefined {
  return now?.tasks?.find(
    ({ name, version }) =>
      version !== undefined && !old?.tasks?.some((had) => had.name === name && had.version === version),
  )?.name;
}

/** The data of an application, or of what it refers to, directly or through others. */
async function reachableData(application: string, sources: DataSources): Promise<string | undefined> {
  const reached = reachable([application], (name) => [
    ...sources.references(name),
    ...sources.instances(name).flatMap(({ service }) => service?.addresses?.map((one) => one.service) ?? []),
  ]);
  // The name of a database explains more than the variable that leads to it.
  for (const name of reached.reverse()) {
    const found = await ownData(name, sources);
    if (found !== undefined)
      return name === application ? `${name} ${found}` : `${application} refers to ${name}, which ${found}`;
  }
  return undefined;
}

/** What follows the service's name in a sentence; undefined: it has no data. */
async function ownData(name: string, sources: DataSources): Promise<string | undefined> {
  const directories = new Map<string, ReadonlySet<string>>();
  for (const { node, service } of sources.instances(name)) {
    if (service === undefined) return `may have data on ${node}, whose configuration can't be compiled`;
    const kind = kindOfService(service);
    if (stateless.has(kind)) continue;
    if (kind !== 'application' && hasData(service)) return 'has data';
    if (!isApplication(kind)) return 'may have data';
    const variable = databaseVariable(service);
    if (variable !== undefined) return `may use a database, according to its variable ${variable}`;
    if (kind === 'application')
      directories.set(node, new Set([...(directories.get(node) ?? []), ...lastingDirectories(service)]));
  }
  const answers = [...directories].map(([node, paths]) =>
    sources.findData(node, [...paths]).then(
      (path) => (path === '' ? undefined : `has files in ${path} on ${node}`),
      (thrown: unknown) => `may have data on ${node}: ${messageOf(thrown)}`,
    ),
  );
  return (await Promise.all(answers)).find((answer) => answer !== undefined);
}

function databaseVariable({ params }: ManifestService): string | undefined {
  return [params['environment'], params['secretEnvironment']]
    .flatMap((variables) => Object.entries(variables ?? {}))
    .find(([name, value]) => databaseName.test(name) || databaseUrl.test(JSON.stringify(value)))?.[0];
}

/** Where the unit of an `app` may write, except for what ends with its process. */
function lastingDirectories(service: ManifestService): string[] {
  const [name, { params }] = [originalNameIn(service), service];
  const { writablePaths = [], dataPaths = [], dataOf } = params;
  const data = [dataPaths].flat().length > 0 ? [dataDirectory(String(dataOf || name))] : [];
  return [`/var/lib/shoal-app/${name}`, ...data, ...[writablePaths].flat().map(String)];
}
