import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ensurePostgresqlLayers } from '../../cluster/postgresql-layer.js';
import type { Host } from '../../machine/host.js';
import type { LabSite } from '../../machine/lab.js';
import { sharedBackups } from '../../machine/shared-backups.js';

const writer = join(import.meta.dirname, '../../../../lab/subjects/locations/database-writer.py');

/** A row that the database confirmed. Times are milliseconds since the epoch. */
export interface Write {
  readonly row: string;
  readonly sent: number;
  readonly at: number;
}

/** `east-1` is in `east`. */
export const siteOf = (node: string): string => node.replace(/-\d$/, '');

/** PostgreSQL over several sites. On the first node of `east` and of `west`, an application writes through its local proxy. */
export class DatabaseSites {
  readonly cluster: Cluster;
  /** Of the database in the next spec. Default: all. */
  nodes: readonly string[];

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.nodes = cluster.nodes.map(({ name }) => name);
  }

  /** All hosts share /mnt/backups. */
  static async start(t: Test, sites: Readonly<Record<string, LabSite>>): Promise<DatabaseSites> {
    const nodes = Object.values(sites).flatMap(({ hosts }) => hosts);
    const layer = await ensurePostgresqlLayers();
    const layers = Object.fromEntries(nodes.map((name) => [name, layer]));
    const cluster = await createCluster({
      nodes,
      sites,
      layers,
      shared: { '/mnt/backups': sharedBackups() },
    });
    const made = new DatabaseSites(cluster);
    t.teardown(async () => {
      if (!t.passing()) console.error(await made.#journals());
      await cluster.destroy();
    });
    for (const node of cluster.nodes) await node.write('/opt/writer.py', readFileSync(writer));
    return made;
  }

  /** `params`: further ones of the database, in YAML's flow style. */
  spec(params: string): string {
    return `cluster: shoal
network: { encryption: external }
rollout: { strategy: all-at-once, nodeDeadline: 4m, gate: { observe: 0s } }
create: { secrets: [db], certificates: { db: { hosts: [postgresql.internal] } } }
services:
  db:
    blueprint: postgresql
    nodes: [${this.nodes}]
    params: { certificate: { certificate: db }, databases: { shop: { password: { secret: db } } }, ${params} }
  shop:
    blueprint: app
    nodes: [east-1, west-1]
    params:
      package: python3
      command: [python3, /opt/writer.py]
      port: 8080
      environment:
        DATABASE: { url: ["postgres://shop:", { secret: db }, "@", { address: db, via: proxy }, "/shop"] }
`;
  }

  async apply(spec: string): Promise<void> {
    await this.cluster.apply(spec, 'a test', { timeoutMs: 480_000 }).catch(this.#explain);
  }

  /** Returns when both applications write. */
  async setUp(params: string): Promise<void> {
    await this.apply(this.spec(params));
    await this.sql((await this.settled()).primary, 'set role shop; create table rows (id text)');
    for (const site of ['east', 'west']) await this.nextWrite(site);
  }

  hostsOf(site: string): Host[] {
    return this.cluster.nodes.filter(({ name }) => siteOf(name) === site);
  }

  /** Drops all packets between a site and the other hosts, including the controller unless it is the exception. */
  async cutOff(site: string, except?: Host): Promise<void> {
    const { lab } = this.cluster;
    const own = this.hostsOf(site);
    const others = lab.hosts.filter((host) => !own.includes(host) && host !== except);
    await Promise.all(own.flatMap((one) => others.map((other) => lab.cut(one, other))));
  }

  /** Runs `postgresql-db ARGS` on a node. */
  command(node: string, ...args: string[]): ReturnType<Host['exec']> {
    return this.cluster.lab.host(node).exec(['postgresql-db', ...args], { check: false, timeoutMs: 180_000 });
  }

  /** The lines of the result, as the superuser. */
  async sql(node: string, statement: string, port = 5432): Promise<string[]> {
    const command = [
      'runuser',
      '-u',
      'postgres',
      '--',
      'psql',
      '-p',
      String(port),
      '-qAtc',
      statement,
      'shop',
    ];
    return (await this.cluster.lab.host(node).exec(command)).stdout.split('\n').slice(0, -1);
  }

  /** Waits until all nodes are members, and `status` finds no problem. */
  settled(): Promise<Readonly<Record<'primary' | 'synchronous', string>>> {
    return this.until('all nodes to be up to date', async () => {
      const { code, stdout, stderr } = await this.command('west-1', 'status', '--json');
      const rows = code === 0 ? (JSON.parse(stdout) as { node: string; role: string }[]) : [];
      const [primary, synchronous] = ['primary', 'synchronous'].map(
        (wanted) => rows.find(({ role }) => role === wanted)?.node,
      );
      if (rows.length < this.nodes.length || !primary || !synchronous) throw new Error(stdout + stderr);
      return { primary, synchronous };
    });
  }

  /** What the site's application has written since it started. */
  async writes(site: string): Promise<Write[]> {
    const { address } = this.cluster.lab.host(`${site}-1`);
    return JSON.parse((await this.cluster.lab.fetch(`http://${address}:8080/confirmed`)).body) as Write[];
  }

  /** Waits for a write that is sent after this time. */
  nextWrite(site: string, since: number = Date.now()): Promise<Write> {
    return this.until(`a write in ${site}`, async () =>
      (await this.writes(site)).find(({ sent }) => sent > since),
    );
  }

  /** The longest time between two confirmations after `since`, in seconds. */
  async longestGap(site: string, since: number): Promise<number> {
    const times = [since, ...(await this.writes(site)).map(({ at }) => at).filter((at) => at > since)];
    return Math.round(Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 100) / 10;
  }

  /** Those that a server lacks. */
  async missing(writes: readonly Write[], node: string, port?: number): Promise<Write[]> {
    const present = new Set(await this.sql(node, 'select id from rows', port));
    return writes.filter(({ row }) => !present.has(row));
  }

  until<T>(what: string, find: () => Promise<T>): Promise<NonNullable<T>> {
    return this.cluster.lab
      .waitFor(find, { what, timeoutMs: 150_000, intervalMs: 1500 })
      .catch(this.#explain);
  }

  /** A test that bails out skips its teardown. */
  readonly #explain = async (error: unknown): Promise<never> => {
    console.error(await this.#journals());
    throw error;
  };

  async #journals(): Promise<string> {
    const script = `for unit in postgresql-db postgresql-db-monitor postgresql-db-etcd 'shoal-proxy-*' shoal-agent; do
      journalctl -u "$unit" -n 30 --no-pager | cut -c 8-260; done; tail -n 15 /var/log/postgresql/*.log`;
    const logs = this.cluster.nodes
      .filter(({ running }) => running)
      .map(async (node) => `--- ${node.name}\n${(await node.exec(script, { check: false })).stdout}`);
    return (await Promise.all(logs)).join('\n');
  }
}
