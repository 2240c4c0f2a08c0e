import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusView } from '@shoal/common';
import type { Host } from '../machine/host.js';
import { ensureDatabaseLayer } from '../machine/repository-layer.js';
import { sharedBackups } from '../machine/shared-backups.js';
import { type Cluster, type ClusterOptions, createCluster } from './cluster.js';
import { ensurePostgresqlLayers } from './postgresql-layer.js';

const password = `it's "geheim" \\ äöü $x`;
const writer = join(import.meta.dirname, '../../../lab/cluster/database-writer.py');

/** A line of `postgresql-db status --json`. */
export interface NodeStatus {
  readonly node: string;
  readonly role: 'primary' | 'synchronous' | 'replica' | null;
  readonly problem: string | null;
}

/** What an application saw. `longestGap`: seconds without a confirmed write. */
export interface Writes {
  readonly confirmed: number;
  readonly failed: number;
  readonly longestGap: number;
  /** Confirmed rows that aren't in the database. */
  readonly lost: number;
}

/** Four hosts for databases, and one with a load balancer and an application. */
export class DatabaseCluster {
  readonly cluster: Cluster;
  readonly #client: Host;
  #rows = 0;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.#client = cluster.lab.host('lb');
  }

  /** All hosts share /mnt/backups. Only db1 lacks the database's packages. `newer`: hosts with Debian 13. */
  static async start(newer: readonly string[] = []): Promise<DatabaseCluster> {
    const nodes = ['db1', 'db2', 'db3', 'db4', 'lb'];
    const suite = newer.length > 0 ? 'bookworm' : undefined;
    const installed = await ensurePostgresqlLayers(suite);
    const layers: Record<string, string> = {
      ...Object.fromEntries(nodes.map((name) => [name, installed])),
      db1: await ensureDatabaseLayer(suite),
    };
    for (const name of newer) layers[name] = await ensurePostgresqlLayers('trixie');
    const database = await DatabaseCluster.startOn(layers);
    const { lab } = database.cluster;
    // Files in the shared repository belong to a user's number.
    const uid = (await lab.host('db2').exec('id -u postgres')).stdout.trim();
    await lab.host('db1').exec(`useradd -r -u ${uid} -d /var/lib/postgresql -s /bin/bash postgres`);
    return database;
  }

  /** Only db1 to db3, which have their packages. `hasVolumes`: their data is on a volume. */
  static async startThree({ hasVolumes = false }: { hasVolumes?: boolean } = {}): Promise<DatabaseCluster> {
    const servers = ['db1', 'db2', 'db3'];
    const installed = await ensurePostgresqlLayers();
    return await DatabaseCluster.startOn(
      Object.fromEntries([...servers, 'lb'].map((name) => [name, installed])),
      Object.fromEntries(hasVolumes ? servers.map((name) => [name, '/var/lib/postgresql']) : []),
    );
  }

  /** With these hosts, of which one is named lb. */
  static async startOn(
    layers: Readonly<Record<string, string>>,
    volumes: Readonly<Record<string, string>> = {},
    create: (options: ClusterOptions) => Promise<Cluster> = createCluster,
  ): Promise<DatabaseCluster> {
    const shared = { '/mnt/backups': sharedBackups() };
    const cluster = await create({ nodes: Object.keys(layers), layers, shared, volumes });
    await cluster.shoal(['secret', 'set', 'app'], { input: password });
    await cluster.shoal(['certificate', 'add', 'db', '--cluster', '--host', 'postgresql.internal']);
    const client = cluster.lab.host('lb');
    await client.write('/root/ca.pem', (await cluster.shoal(['certificate', 'ca'])).stdout);
    await client.write('/root/writer.py', readFileSync(writer, 'utf8'));
    return new DatabaseCluster(cluster);
  }

  /** The first column of each row, as the application's user. Default: through the load balancer. */
  async query(statement: string, address: string = this.#client.address, port = 5000): Promise<string[]> {
    const program = `import psycopg2, sys
with psycopg2.connect(target_session_attrs="any") as connection, connection.cursor() as cursor:
    cursor.execute(sys.argv[1])
    for row in cursor if cursor.description else []: print(row[0])`;
    const { stdout } = await this.#client.exec([
      ...login(address, port),
      'python3',
      '-c',
      program,
      statement,
    ]);
    return stdout.split('\n').filter((line) => line !== '');
  }

  /** What psql prints for these statements on a node. */
  async asSuperuser(node: string, ...statements: string[]): Promise<string> {
    const psql = ['runuser', '-u', 'postgres', '--', 'psql', '-qAt', '-v', 'ON_ERROR_STOP=1'];
    const command = [...psql, ...statements.flatMap((one) => ['-c', one])];
    return (await this.cluster.lab.host(node).exec(command, { timeoutMs: 120_000 })).stdout.trim();
  }

  /** Waits until `shoal status` has such a notice, and returns its text. */
  notice(pattern: RegExp): Promise<string> {
    const find = async () => {
      const texts = (await this.cluster.ask<StatusView>('status')).notices.map(({ text }) => text);
      return texts.find((text) => pattern.test(text)) ?? Promise.reject(new Error(texts.join('\n')));
    };
    const options = { what: `a notice like ${pattern}`, timeoutMs: 120_000, intervalMs: 2000 };
    return this.cluster.lab.waitFor(find, options);
  }

  /** Runs `postgresql-db ARGS` on a node. */
  command(node: string, ...args: string[]): ReturnType<Host['exec']> {
    return this.cluster.lab.host(node).exec(['postgresql-db', ...args], { check: false, timeoutMs: 180_000 });
  }

  /** Waits until each node is up to date and one is synchronous. Returns the nodes by role. */
  settled(askedAt: string): Promise<Readonly<Record<'primary' | 'synchronous' | 'replica', string>>> {
    const roles = async () => {
      const { code, stdout, stderr } = await this.command(askedAt, 'status', '--json');
      if (code !== 0) throw new Error(stdout + stderr);
      const nodes = JSON.parse(stdout) as NodeStatus[];
      const [primary, synchronous, replica] = ['primary', 'synchronous', 'replica'].map(
        (wanted) => nodes.find(({ role }) => role === wanted)?.node,
      );
      if (!primary || !synchronous || !replica) throw new Error(stdout);
      return { primary, synchronous, replica };
    };
    const options = { what: 'all nodes to be up to date', timeoutMs: 180_000, intervalMs: 1000 };
    return this.cluster.lab.waitFor(roles, options).catch(async (error) => {
      // A test that bails out skips its teardown.
      console.error(await this.journals());
      throw error;
    });
  }

  /** Writes 20 rows a second through the load balancer, until after `work` writing succeeds again. */
  async writeDuring(work: () => Promise<unknown>): Promise<Writes> {
    this.#rows += 1_000_000;
    const first = this.#rows;
    const command = [...login(this.#client.address, 5000), 'python3', '/root/writer.py', String(first)];
    const writing = this.#client.exec(
      ['sh', '-c', 'echo $$ > /root/writer.pid; exec "$@"', 'sh', ...command],
      {
        timeoutMs: 1_200_000,
      },
    );
    const written = (): Promise<string[]> => this.query(`select id from rows where id > ${first}`);
    const moreThan = (count: number) =>
      this.cluster.lab.waitFor(async () => (await written()).length > count, {
        what: 'writes',
        timeoutMs: 120_000,
      });
    try {
      await moreThan(0);
      await work();
      const { length } = await this.cluster.lab.waitFor(written, {
        what: 'the database',
        timeoutMs: 120_000,
      });
      await moreThan(length + 1);
    } finally {
      await this.#client.exec('kill "$(cat /root/writer.pid)"');
    }
    const seen = JSON.parse((await writing).stdout) as {
      confirmed: number[];
      failed: number;
      longestGap: number;
    };
    const present = new Set((await written()).map(Number));
    return {
      ...seen,
      confirmed: seen.confirmed.length,
      lost: seen.confirmed.filter((id) => !present.has(id)).length,
    };
  }

  /** The last lines of the databases' logs, for failed tests. */
  async journals(): Promise<string> {
    const script =
      'journalctl -u "postgresql-*" -n 40 --no-pager | cut -c 1-300; tail -n 15 /var/log/postgresql/*.log';
    const running = this.cluster.nodes.filter((node) => node.running && node !== this.#client);
    const logs = running.map(
      async (node) => `--- ${node.name}\n${(await node.exec(script, { check: false })).stdout}`,
    );
    return (await Promise.all(logs)).join('\n');
  }
}

/** For a test's comment. */
export function describeWrites({ confirmed, failed, longestGap, lost }: Writes): string {
  return `${longestGap.toFixed(1)} s without a write; ${confirmed} confirmed, ${failed} failed, ${lost} lost`;
}

/** The start of a command line that connects as the application, and verifies the server's name. */
export function login(address: string, port: number): string[] {
  const variables = {
    PGHOST: 'postgresql.internal',
    PGHOSTADDR: address,
    PGPORT: port,
    PGUSER: 'app',
    PGPASSWORD: password,
    PGSSLMODE: 'verify-full',
    PGSSLROOTCERT: '/root/ca.pem',
    PGCONNECT_TIMEOUT: 5,
  };
  return ['env', ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)];
}

/** A spec with the database and its load balancer. `params` replaces the backups. `more`: further services, as YAML. */
export function databaseSpec(
  parts: { nodes?: string; settings?: string; params?: string; more?: string } = {},
): string {
  const { nodes = 'db1, db2, db3', settings = '{}', more = '' } = parts;
  const { params = 'backupRepository: { path: /mnt/backups }' } = parts;
  return `cluster: shoal
rollout: { strategy: all-at-once, nodeDeadline: 10m }
services:
  db:
    blueprint: postgresql
    nodes: [${nodes}]
    params:
      certificate: { certificate: db }
      databases: { app: { password: { secret: app } } }
      ${params}
      maxLag: 10s
      settings: ${settings}
  lb:
    blueprint: haproxy
    nodes: [lb]
    params:
      backends:
        db: { service: db, port: 5432, checkPort: 8009, checkPath: /primary, primaryOnly: true }
      tcp: [{ listenPort: 5000, backend: db }]
${more}`;
}
