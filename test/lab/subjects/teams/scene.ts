import assert from 'node:assert';
import { dirname } from 'node:path';
import { isRolloutEnded, type RolloutView } from '@shoal/common';
import type { Test } from 'tap';
import { stringify } from 'yaml';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import { type Load, startLabLoad } from '../../cluster/load.js';
import { RestClient } from '../../cluster/rest-client.js';
import type { Host } from '../../machine/host.js';

/**
 * An application that answers with its version. A version with `bad` in its name answers 500, and one with `moved`
 * redirects. Any version waits at its start while `/srv/hold-VERSION` exists, and fails once `/srv/fault-VERSION` does.
 */
export const program = (version: string): string => `const { existsSync } = require('node:fs');
const version = '${version}';
const server = require('node:http').createServer(({ url }, response) => {
  if (url === '/healthz') return response.end();
  if (url === '/key') return response.end(process.env.KEY);
  if (version.includes('bad') || existsSync('/srv/fault-' + version)) response.statusCode = 500;
  if (version.includes('moved')) response.writeHead(302, { location: '/en/' });
  response.end(version);
});
const listen = () => existsSync('/srv/hold-' + version) ? setTimeout(listen, 200) : server.listen(process.env.PORT);
console.log('starting ' + version);
listen();
`;

/** What a service has besides the usual. */
export interface Extras {
  readonly params?: object;
  readonly tasks?: object;
  readonly rollout?: object;
}

export const withMigration: Extras = { tasks: { migrate: { command: ['true'], beforeRollout: true } } };

/** Applications on all nodes except `lb`, whose HAProxy serves each as `NAME.example`. */
export class Scene {
  readonly cluster: Cluster;
  readonly webs: readonly Host[];
  /** Has no scope. */
  readonly api: RestClient;
  readonly #names: readonly string[];

  private constructor(cluster: Cluster, names: readonly string[], token: string) {
    this.cluster = cluster;
    this.webs = cluster.nodes.filter(({ name }) => name !== 'lb');
    this.api = new RestClient(cluster.controller, token);
    this.#names = names;
  }

  /** Nothing is applied yet, but each application's version `NAME-1` is uploaded. */
  static async create(t: Test, names: readonly string[], options: ClusterOptions = {}): Promise<Scene> {
    // An upgrade replaces Shoal's own Node.js, and would therefore restart the applications.
    const binds = { '/opt/node': dirname(process.execPath), ...options.binds };
    const cluster = await createCluster({ nodes: ['lb', 'web1', 'web2'], ...options, binds });
    t.teardown(async () => {
      if (!t.passing()) {
        for (const command of ['status', 'rollout ls', 'rollout show'])
          t.comment((await cluster.shoal(command.split(' '), { check: false })).stdout);
        t.comment(await cluster.journals());
      }
      await cluster.destroy();
    });
    const scene = new Scene(cluster, names, await createToken(cluster, 'everything'));
    for (const name of names) await scene.upload(name, `${name}-1`);
    return scene;
  }

  spec(extras: Readonly<Record<string, Extras>> = {}, rollout?: object): string {
    const byName = (entry: (name: string) => object): object =>
      Object.fromEntries(this.#names.map((name) => [name, entry(name)]));
    const applications = byName((name) => ({
      blueprint: 'app',
      nodes: this.webs.map((web) => web.name),
      ...extras[name],
      params: {
        command: ['/opt/node/node', `${name}.js`],
        port: this.#port(name),
        healthPath: '/healthz',
        startTimeout: '3m',
        ...extras[name]?.params,
      },
    }));
    const backends = byName((service) => ({ service, port: this.#port(service), checkPath: '/healthz' }));
    const sites = this.#names.map((name) => ({ hosts: [`${name}.example`], backend: name }));
    const edge = { blueprint: 'haproxy', nodes: ['lb'], params: { backends, sites } };
    const spec = { cluster: 'shoal', rollout, services: { ...applications, edge } };
    return stringify(spec, { aliasDuplicateObjects: false });
  }

  /** Applies the first spec, on all nodes at once. */
  async begin(spec: string): Promise<void> {
    const args = ['apply', '-', '--yes', '--strategy', 'all-at-once'];
    await this.cluster.shoal(args, { input: spec, timeoutMs: 600_000 });
  }

  /** Runs `shoal ARGS`, and returns `EXIT CODE: OUTPUT`. `variables` are `NAME=VALUE`. */
  async run(args: readonly string[], variables: readonly string[] = []): Promise<string> {
    const command = ['env', '-u', 'SHOAL_VERBOSE', ...variables, 'shoal', ...args];
    const { code, stdout, stderr } = await this.cluster.controller.exec(command, {
      check: false,
      timeoutMs: 600_000,
    });
    return `${code}: ${stdout}${stderr}`;
  }

  /** Returns its path on the controller's host. */
  async build(version: string): Promise<string> {
    await this.cluster.controller.write(`/root/${version}.js`, program(version));
    return `/root/${version}.js`;
  }

  /** Returns its reference. */
  async upload(service: string, version: string): Promise<string> {
    return (await this.cluster.shoal(['upload', 'add', service, await this.build(version)])).stdout.trim();
  }

  async deploy(service: string, version: string, ...flags: string[]): Promise<string> {
    return this.run(['deploy', service, await this.build(version), ...flags]);
  }

  /** The output of a shell command on each node of the applications. */
  onWebs(command: string): Promise<string[]> {
    return Promise.all(this.webs.map(async (web) => (await web.exec(command, { check: false })).stdout));
  }

  /** What each instance answers: by default, its version. */
  answers(service: string, path = '/'): Promise<string[]> {
    return this.onWebs(`curl -sm 10 http://127.0.0.1:${this.#port(service)}${path}`);
  }

  /** The versions that each node has ever started, from its journal. */
  starts(service: string): Promise<string[]> {
    return this.onWebs(
      `journalctl -o cat -u shoal-app-${service} | sed -n 's/^starting //p' | xargs echo -n`,
    );
  }

  async untilStarted(service: string, version: string): Promise<void> {
    await this.until(`${version} to start`, async () =>
      (await this.starts(service)).some((all) => all.endsWith(version)),
    );
  }

  /** Default: the newest one that runs, or else the newest. */
  rollout(revision?: number): Promise<RolloutView> {
    return this.api.get(revision === undefined ? 'rollout' : `rollout?revision=${revision}`);
  }

  /** Waits until the rollout has ended, or waits for a promotion. */
  settled(revision?: number): Promise<RolloutView> {
    return this.until('the rollout', async () => {
      const rollout = await this.rollout(revision);
      assert(isRolloutEnded(rollout.status) || rollout.status === 'awaiting-promotion', rollout.message);
      return rollout;
    });
  }

  until<T>(what: string, probe: () => Promise<T>): Promise<NonNullable<T>> {
    return this.cluster.lab.waitFor(probe, { what, timeoutMs: 150_000, intervalMs: 1000 });
  }

  /** Waits until the load balancer serves these applications, and then sends each ten requests a second. */
  async startLoad(t: Test, names: readonly string[]): Promise<Load> {
    const { lab, controller } = this.cluster;
    const target = `http://${lab.host('lb').address}`;
    for (const name of names)
      await this.until(`${name}.example`, () =>
        controller.exec(`curl -fsSm 5 -H 'Host: ${name}.example' ${target}`),
      );
    const mix = names.map((name) => ({ host: `${name}.example`, path: '/', expect: `^${name}-` }));
    const load = startLabLoad(lab, { targets: [target], requestsPerSecond: 10 * names.length, mix });
    t.teardown(() => load.stop());
    return load;
  }

  #port(service: string): number {
    return 8100 + 10 * this.#names.indexOf(service);
  }
}

/** An operator's API token. */
export async function createToken(cluster: Cluster, name: string, ...flags: string[]): Promise<string> {
  return (await cluster.shoal(['api-token', 'create', name, '--role', 'operator', ...flags])).stdout.trim();
}
