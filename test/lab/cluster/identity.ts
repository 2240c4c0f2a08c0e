import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusView } from '@shoal/common';
import { parseDocument } from 'yaml';
import type { LoginOptions, LoginReport } from '../../load/logins/report.js';
import { type Load, startLoadProgram } from '../../load/start-load.js';
import type { Host } from '../machine/host.js';
import type { Lab } from '../machine/lab.js';
import { ensureDatabaseLayer } from '../machine/repository-layer.js';
import { type Cluster, createCluster } from './cluster.js';
import { keycloakFiles } from './keycloak.js';

/** Passes through YAML, JSON, an environment, JDBC and a login form. */
export const password: string = `it's "geheim" \\ äöü \${x} $$`;
/** Six servers share two cores, and don't run long enough to gain from the optimizing compiler. */
export const javaOptions: readonly string[] = [
  '-XX:TieredStopAtLevel=1',
  '-XX:-UseG1GC',
  '-XX:+UseSerialGC',
  '-Xverify:none',
];

/** The only user of the realm `demo`. */
export const user: object = {
  username: 'demo',
  enabled: true,
  firstName: 'Demo',
  lastName: 'User',
  email: 'demo@example.com',
  credentials: [{ type: 'password', value: password }],
};

const example = join(import.meta.dirname, '../../../../examples/identity-cluster/cluster.yaml');
const program = join(import.meta.dirname, '../../load/logins/program.js');
const mirrorServer = `require('http').createServer(({ url }, answer) => {
  require('fs').createReadStream(process.argv[1] + decodeURIComponent(url)).on('error', () => answer.writeHead(404).end()).pipe(answer);
}).listen(process.argv[2])`;

/** Serves a folder of a host by HTTP. Returns its URL. */
export async function serveFolder(host: Host, folder: string, port: number): Promise<string> {
  await host.exec(['systemd-run', '/usr/lib/shoal/node', '-e', mirrorServer, folder, String(port)]);
  return `http://${host.address}:${port}`;
}

/** Serves Keycloak's archives from /mnt/mirror on the controller's host. Returns the value for `downloadFrom`. */
export function serveKeycloak({ controller }: Cluster): Promise<string> {
  return serveFolder(controller, '/mnt/mirror', 8000);
}

/** Logs in from inside the lab's network. */
export function startLogins({ fabric }: Lab, options: LoginOptions): Load<LoginReport> {
  return startLoadProgram<LoginReport>(program, options, fabric.enter());
}

/** Values by their dotted paths in the spec; `undefined` removes one. */
export type Changes = Readonly<Record<string, unknown>>;

/** Bare hosts for examples/identity-cluster. The controller's host serves Keycloak's archives. */
export class IdentityCluster {
  readonly cluster: Cluster;
  /** How the running spec differs from the example. */
  #changes: Changes;
  #ca: string | undefined;

  private constructor(cluster: Cluster, mirror: string) {
    this.cluster = cluster;
    this.#changes = {
      'services.id.params.downloadFrom': mirror,
      'services.id.params.version': '26.7.3',
      'services.id.params.javaOptions': javaOptions,
      'services.id.params.realms.demo.definition.users': [user],
      // It would refuse a user's logins that overlap.
      'services.id.params.realms.demo.definition.bruteForceProtected': false,
      // The load can only verify a response that comes by a redirect.
      'services.id.params.realms.demo.definition.clients.1.attributes': {
        'saml.force.post.binding': 'false',
      },
      // Argon2, the default, would take most of the two cores at two logins a second.
      'services.id.params.realms.demo.definition.passwordPolicy':
        'hashAlgorithm(pbkdf2-sha256) and hashIterations(1000)',
    };
  }

  static async start(nodes: readonly string[]): Promise<IdentityCluster> {
    const [layer, { mirror }] = await Promise.all([ensureDatabaseLayer(), keycloakFiles()]);
    const layers = Object.fromEntries(nodes.map((name) => [name, layer]));
    const cluster = await createCluster({ nodes, layers, binds: { '/mnt/mirror': mirror } });
    return new IdentityCluster(cluster, await serveKeycloak(cluster));
  }

  /** Runs `shoal WORDS FILE` with the changed spec. Changes that `apply` has accepted stay for the next call. */
  async run(changes: Changes, ...words: string[]): Promise<{ code: number | null; text: string }> {
    const all = { ...this.#changes, ...changes };
    const spec = parseDocument(readFileSync(example, 'utf8')).toJS() as object;
    for (const [path, value] of Object.entries(structuredClone(all))) {
      const keys = path.split('.');
      const parent = keys.slice(0, -1).reduce((above, key) => Reflect.get(above, key) as object, spec);
      Reflect.set(parent, keys.at(-1) ?? '', value);
    }
    await this.cluster.controller.write('/root/cluster.yaml', JSON.stringify(spec, null, 1));
    const options = { check: false, timeoutMs: 1_800_000 };
    const { code, stdout, stderr } = await this.cluster.shoal([...words, '/root/cluster.yaml'], options);
    if (code === 0 && words[0] === 'apply') this.#changes = all;
    return { code, text: stdout + stderr };
  }

  /** The next spec has the example's values in these places again. */
  forget(changes: Changes): void {
    this.#changes = Object.fromEntries(Object.entries(this.#changes).filter(([path]) => !(path in changes)));
  }

  /** Throws if the rollout fails. */
  async apply(changes: Changes = {}): Promise<string> {
    const { code, text } = await this.run(changes, 'apply', '--yes');
    if (code !== 0) throw new Error(text.replace(/^.* (undone:|output: Removing) .*\n/gm, '').slice(-4000));
    return text;
  }

  /** Logs in through all load balancers, by default as `user`. */
  async startLogins(options: Partial<LoginOptions> = {}): Promise<Load<LoginReport>> {
    this.#ca ??= (await this.cluster.shoal(['certificate', 'ca'])).stdout;
    const addresses = this.cluster.nodes.map(({ address }) => address);
    const login = { realm: 'demo', username: 'demo', password };
    const all = { host: 'id.example.com', addresses, ca: this.#ca, ...login, perSecond: 0, ...options };
    return startLogins(this.cluster.lab, all);
  }

  /** One login. Throws if it fails. */
  async logIn(options: Partial<LoginOptions> = {}): Promise<LoginReport> {
    const report = await (await this.startLogins(options)).stop();
    if (report.failed > 0) throw new Error(Object.keys(report.reasons).join());
    return report;
  }

  /** Waits until a login succeeds. */
  works(options: Partial<LoginOptions> = {}): Promise<LoginReport> {
    return this.cluster.lab.waitFor(() => this.logIn(options), { what: 'a login', timeoutMs: 300_000 });
  }

  /** Runs `keycloak-id ARGS` on a node. */
  async command(node: Host, ...args: string[]): Promise<{ code: number | null; text: string }> {
    const { code, stdout, stderr } = await node.exec(['keycloak-id', ...args], {
      check: false,
      timeoutMs: 300_000,
    });
    return { code, text: stdout + stderr };
  }

  /** Waits until `shoal status` has such a notice. */
  notice(pattern: RegExp): Promise<string> {
    const found = async () =>
      (await this.cluster.ask<StatusView>('status')).notices.find(({ text }) => pattern.test(text))?.text;
    return this.cluster.lab.waitFor(found, {
      what: `a notice like ${pattern}`,
      timeoutMs: 180_000,
      intervalMs: 2000,
    });
  }

  /** The last lines of Keycloak's logs, for failed tests. */
  async journals(): Promise<string> {
    const script = 'journalctl -u "keycloak*" -n 25 --no-pager | cut -c 1-500';
    const logs = this.cluster.nodes
      .filter(({ running }) => running)
      .map(async (node) => `--- ${node.name}\n${(await node.exec(script, { check: false })).stdout}`);
    return (await Promise.all(logs)).join('\n');
  }
}
