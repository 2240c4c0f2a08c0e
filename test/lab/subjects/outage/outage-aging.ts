import { X509Certificate } from 'node:crypto';
import type { AgentStatus } from '@shoal/agent';
import type { NodeView, StatusView } from '@shoal/common';
import type { Test } from 'tap';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import type { Host } from '../../machine/host.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';

// Go programs such as etcd ignore libfaketime. So Shoal's processes set the cluster up in the past, and then return to
// the real time. All other programs always have the real time, and see certificates that are really that old.

const dayMs = 86_400_000;
const packages = [
  ...[
    'postgresql',
    'etcd-server',
    'python3-etcd',
    'stunnel4',
    'patroni',
    'pgbackrest',
    'haproxy',
    'libfaketime',
  ],
  ...['redis-server', 'python3-redis', 'slapd', 'ldap-utils', 'python3-ldap'],
];
const units = ['etcd', 'patroni', 'haproxy', 'redis-server', 'slapd'];

/** Layers with the packages of all services in these tests. */
export async function ensureOutageLayers(): Promise<string> {
  // Java can only be installed on a running host.
  const repository = await ensureRepositoryLayer('outage', [...packages, 'default-jre-headless']);
  return await ensurePreinstalledLayers('outage-installed', repository, { packages, units });
}

/** A controller, the nodes n1, n2 and n3, and the host `client`, set up some days ago with the default lifetimes. */
export class AgedCluster {
  readonly cluster: Cluster;
  readonly #days: number;

  private constructor(cluster: Cluster, days: number) {
    this.cluster = cluster;
    this.#days = days;
  }

  /** The hosts end with the test. */
  static async start(t: Test, days: number, binds: ClusterOptions['binds'] = {}): Promise<AgedCluster> {
    const nodes = ['n1', 'n2', 'n3'];
    const layer = await ensureOutageLayers();
    const issuedAt = Math.floor(Date.now() / 1000) * 1000 - days * dayMs;
    const cluster = await createCluster({
      nodes,
      spares: ['client'],
      binds,
      layers: {
        ...Object.fromEntries([...nodes, 'client'].map((name) => [name, layer])),
        controller: await ensureInstalledLayer(['shoal', 'shoal-agent'], layer),
      },
      license: { issuedAt, notBefore: issuedAt },
      prepare: (host) => moveToPast(host, days),
    });
    t.teardown(async () => {
      if (!t.passing()) console.error(await cluster.journals());
      await cluster.destroy();
    });
    return new AgedCluster(cluster, days);
  }

  /** Waits for something that takes long on a busy machine. An error means "not yet". */
  until<T>(what: string, find: () => Promise<T>): Promise<NonNullable<T>> {
    return this.cluster.lab.waitFor(find, { what, timeoutMs: 300_000, intervalMs: 1000 });
  }

  /** The running node whose monitor on this port reports the primary. */
  primary(port: number): Promise<Host> {
    const ask = async (node: Host): Promise<Host> => {
      await node.exec(['curl', '-fsm', '3', `http://${node.address}:${port}/primary`]);
      return node;
    };
    return this.until(`a primary on port ${port}`, () => Promise.any(this.cluster.nodes.map(ask)));
  }

  /** Waits until each node reports all its services as healthy, and PostgreSQL has a synchronous replica. */
  async healthy(): Promise<void> {
    for (const node of this.cluster.nodes) {
      await this.until(`the services of ${node.name}`, async () => {
        const { services = [] } = (await localStatus(node)).report;
        const bad = services.filter(({ health }) => health !== 'healthy');
        if (bad.length > 0) throw new Error(JSON.stringify(bad));
        return (
          services.length > 0 &&
          (await node.exec('postgresql-db status --json')).stdout.includes('"synchronous"')
        );
      });
    }
  }

  /** Switches the controller off, and lets the days pass. `ports`: TLS servers whose certificates must be that old. */
  async loseController(t: Test, ports: readonly number[]): Promise<void> {
    const { controller, nodes } = this.cluster;
    await moveToPresent(controller);
    await controller.powerCut();
    await Promise.all(nodes.map((node) => ageAgent(node, this.#days)));
    for (const node of nodes) {
      const { lease, members, cluster } = await this.until('the agent', () => localStatus(node));
      t.same([lease.state, lease.tier, members], ['degraded', 'free', null], `${node.name} is degraded`);
      t.equal(daysSince(lease.graceEndsAt), this.#days - 8, 'since the eighth day');
      t.equal(daysSince(cluster?.certificateExpiresAt), this.#days - 90, 'its certificate lasts 90 days');
      for (const port of ports)
        t.equal(
          await this.until('a handshake', async () => `${await certificateAge(node, port)}`),
          `${this.#days}`,
          `age of the certificate on ${port}`,
        );
    }
    const { stdout } = await this.cluster.lab.host('n1').exec('shoal doctor', { check: false });
    t.match(stdout, 'This node has no lease');
    t.match(
      stdout,
      new RegExp(`Without the controller, certificate \\w+ expires on .*\\(in ${399 - this.#days}d\\)`),
    );
    t.notMatch(stdout, 'already in use');
  }

  /** Boots the controller, and only watches. `ports`: as for `loseController`. */
  async returnController(t: Test, ports: readonly number[]): Promise<void> {
    const { cluster } = this;
    const began = performance.now();
    await cluster.controller.boot();
    const isWell = async (): Promise<boolean> => {
      const status = await cluster.ask<StatusView>('status');
      if (status.nodes['ok'] !== cluster.nodes.length) throw new Error(JSON.stringify(status));
      const views = await cluster.ask<NodeView[]>('node', 'ls');
      const alive = Object.values(await cluster.members()).filter((state) => state === 'alive');
      return alive.length === views.length + 1 && views.every(({ lease }) => lease?.tier === 'enterprise');
    };
    await this.until('all nodes to be back', isWell);
    t.comment(
      `all nodes are ok, licensed and in the gossip ${secondsSince(began)} s after the controller's boot`,
    );
    for (const node of cluster.nodes) {
      for (const port of ports)
        await this.until(
          `a recent certificate on ${node.name}:${port}`,
          async () => (await certificateAge(node, port)) < 20,
        );
    }
    t.comment(`services have recent certificates after ${secondsSince(began)} s`);
    await this.healthy();
    await this.until('all nodes to be ok', isWell);
    t.comment((await cluster.shoal(['status'], { check: false })).stdout);
    for (const node of cluster.nodes) {
      const { lease, cluster: own } = await localStatus(node);
      t.match([lease.state, own?.link], [/active|restored/, /^connected/]);
      t.ok(daysSince(own?.certificateExpiresAt) < -29, `${node.name} has a valid certificate`);
    }
  }
}

/** `began`: by `performance.now`. */
export function secondsSince(began: number): number {
  return Math.round((performance.now() - began) / 1000);
}

/** What `shoal status --local` reads. */
async function localStatus(node: Host): Promise<AgentStatus> {
  const socket = '/var/lib/shoal/agent/agent.sock';
  return JSON.parse(
    (await node.exec(['curl', '-fsS', '--unix-socket', socket, 'http://localhost/status'])).stdout,
  );
}

function daysSince(time: number | null | undefined): number {
  return Math.round((Date.now() - (time ?? Number.NaN)) / dayMs);
}

/** Days since the certificate that a server presents was issued. The CA dates each one back by 30 days. */
async function certificateAge(node: Host, port: number): Promise<number> {
  const start = port === 5432 ? '-starttls postgres' : '';
  const { stdout } = await node.exec(
    `openssl s_client ${start} -connect ${node.address}:${port} < /dev/null`,
    { check: false },
  );
  return daysSince(Date.parse(new X509Certificate(stdout).validFrom)) - 30;
}

/** The programs that Shoal starts don't inherit its time. */
async function moveToPast(host: Host, days: number): Promise<void> {
  const variables = [
    "LD_PRELOAD='/usr/$LIB/faketime/libfaketimeMT.so.1'",
    `FAKETIME=-${days}d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1`,
    'NODE_OPTIONS=--require=/etc/past.cjs',
  ];
  await host.write('/etc/past.cjs', 'delete process.env.LD_PRELOAD;\n');
  await host.exec(['sed', '-i', `1a export ${variables.join(' ')}`, '/usr/bin/shoal']);
}

async function moveToPresent(host: Host): Promise<void> {
  await host.exec('sed -i /FAKETIME/d /usr/bin/shoal');
}

/** An agent counts its host's uptime, and would doubt the wall clock for an hour. So its count gets the days too. */
async function ageAgent(node: Host, days: number): Promise<void> {
  await node.exec('systemctl stop shoal-agent');
  await moveToPresent(node);
  for (const file of (await node.exec('ls /var/lib/shoal/agent/lease.json*')).stdout.trim().split('\n')) {
    const stored = JSON.parse(await node.read(file)) as { clock: { floor: number } };
    stored.clock.floor += days * dayMs;
    await node.write(file, `${JSON.stringify(stored)}\n`, 0o600);
  }
  await node.exec('systemctl start shoal-agent');
}
