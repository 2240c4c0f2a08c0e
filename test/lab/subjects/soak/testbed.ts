import { type ChildProcess, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import type { Host } from '../../machine/host.js';
import { ensurePreinstalledLayers, ensureRepositoryLayer } from '../../machine/repository-layer.js';
import { createOperator, trustHosts } from '../../machine/ssh.js';
import { waitFor } from '../../machine/wait-for.js';
import { type GitServer, startGitServer } from '../git/git-server.js';
import { slowWriter } from './clients.js';
import type { Request } from './history.js';

const packages = [
  ...[
    'postgresql',
    'etcd-server',
    'python3-etcd',
    'stunnel4',
    'patroni',
    'pgbackrest',
    'redis-server',
    'python3-redis',
  ],
  ...['haproxy', 'socat', 'keepalived', 'nftables', 'git', 'openssh-server'],
];
const units = ['etcd', 'patroni', 'haproxy', 'redis-server', 'keepalived', 'ssh'];
const dataNodes = ['n1', 'n2', 'n3'];

/** Layers with the packages of all the soak's hosts. */
export async function ensureSoakLayers(): Promise<string> {
  return ensurePreinstalledLayers('soak-installed', await ensureRepositoryLayer('soak', packages), {
    packages,
    units,
  });
}

/** The soak's hosts and clients. `forge` has Git and the downloads, and `extra` can be added as a node. */
export class Testbed {
  readonly cluster: Cluster;
  readonly git: GitServer;
  /** The load balancers' floating address. */
  readonly address: string;
  readonly requests: Request[] = [];
  #clients: ChildProcess | undefined;

  private constructor(cluster: Cluster, git: GitServer) {
    this.cluster = cluster;
    this.git = git;
    this.address = cluster.lab.fabric.hostAddress(200);
    for (const node of cluster.nodes) this.#bootAfterShutdown(node);
  }

  /** `hasVolumes`: PostgreSQL's data is on disks of its own, which can hang. */
  static async create(hasVolumes = false): Promise<Testbed> {
    const layer = await ensureSoakLayers();
    const [nodes, spares] = [
      [...dataNodes, 'lb1', 'lb2'],
      ['forge', 'extra'],
    ];
    const layers = Object.fromEntries([...nodes, ...spares].map((name) => [name, layer]));
    layers['controller'] = await ensureInstalledLayer(['shoal'], layer);
    const volumes = Object.fromEntries(
      hasVolumes ? dataNodes.map((name) => [name, '/var/lib/postgresql']) : [],
    );
    const cluster = await createCluster({ nodes, spares, layers, memoryDisks: true, volumes });
    const [forge, extra] = [cluster.lab.host('forge'), cluster.lab.host('extra')];
    await extra.write('/root/.ssh/authorized_keys', await createOperator(cluster.controller));
    await extra.exec('systemctl start ssh');
    await trustHosts(cluster.controller, [extra]);
    await forge.exec('systemd-run python3 -m http.server --directory /srv');
    return new Testbed(cluster, await startGitServer(forge));
  }

  startClients(): void {
    const [command = '', ...enter] = this.cluster.lab.fabric.enter();
    const program = join(import.meta.dirname, 'client-program.js');
    const clients = spawn(command, [...enter, process.execPath, program, this.address], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    createInterface(clients.stdout).on('line', (line) => this.requests.push(JSON.parse(line)));
    this.#clients = clients;
  }

  /** Asks the application. */
  async get<T>(path: string): Promise<T> {
    const curl = [
      'curl',
      '-sSm',
      '20',
      '--noproxy',
      '*',
      '--fail-with-body',
      `http://${this.address}${path}`,
    ];
    return JSON.parse((await this.cluster.lab.fabric.exec(curl)).stdout);
  }

  /** The data nodes by their roles in PostgreSQL, as the clients last saw them, and the load balancers. */
  roles(): Readonly<Record<string, Host | undefined>> {
    const { lab } = this.cluster;
    const address = this.requests.findLast(
      ({ primary, client }) => primary && client !== slowWriter,
    )?.primary;
    const hosts = dataNodes.map((name) => lab.host(name));
    const [replica1, replica2] = hosts.filter((host) => host.address !== address);
    const primary = hosts.find((host) => host.address === address);
    return { primary, replica1, replica2, lb1: lab.host('lb1'), lb2: lab.host('lb2') };
  }

  /** Runs a command as soon as the host is on, and repeats it until it succeeds. */
  async exec(host: Host, command: string): Promise<void> {
    await waitFor(() => host.exec(command, { timeoutMs: 120_000 }), {
      what: `${command} on ${host.name}`,
      timeoutMs: 300_000,
      intervalMs: 1000,
    });
  }

  /** A host's network namespace outlives its power cut, but a real host's addresses and rules don't. */
  async boot(host: Host): Promise<void> {
    const reset = `ip address flush to ${this.address}; nft flush ruleset`;
    await this.cluster.lab.fabric.exec(['nsenter', `--net=/run/netns/${host.namespace}`, 'sh', '-c', reset]);
    // Another fault can hold up the boot. Whether the host recovers is judged afterwards.
    await host.boot().catch(() => undefined);
    this.#bootAfterShutdown(host);
  }

  /** Writes each host's journal since that time into the directory. */
  async saveJournals(directory: string, since: number): Promise<void> {
    for (const host of this.cluster.lab.hosts.filter(({ running }) => running)) {
      const { stdout } = await host.exec(`journalctl -o short-precise --since @${Math.floor(since / 1000)}`, {
        check: false,
      });
      writeFileSync(join(directory, `${host.name}.log`), stdout);
    }
  }

  async destroy(): Promise<void> {
    this.#clients?.kill();
    await this.cluster.destroy();
  }

  #bootAfterShutdown(host: Host): void {
    host
      .shutsDownToReboot()
      .then((wantsReboot) => (wantsReboot ? this.boot(host) : undefined))
      .catch(() => undefined);
  }
}
