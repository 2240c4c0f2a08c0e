import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureApplicationsLayers } from './frameworks-layer.js';
import { onTerminal } from './terminal.js';

/** What a command on the controller's host printed. */
export interface Said {
  readonly code: number | null;
  readonly text: string;
}

/** A subtest or a command that may install packages, ms. */
export const timeout = 900_000;

/** Two nodes, and a project that its owner deploys from the controller's host. No command runs on a node. */
export class ApplicationScene {
  readonly cluster: Cluster;
  /** The project's folder on this machine. */
  readonly project: string;
  /** Has the packages that `apt-get download` would fetch. */
  readonly #debs: string;
  readonly #work: string;
  readonly #folder: string;

  private constructor(cluster: Cluster, work: string, folder: string, debs: string) {
    this.cluster = cluster;
    this.project = join(work, folder);
    this.#work = work;
    this.#folder = folder;
    this.#debs = debs;
  }

  /** `folder`: the name of the project's folder. */
  static async start(
    t: Test,
    folder: string,
    nodes: readonly string[] = ['web-1', 'web-2'],
  ): Promise<ApplicationScene> {
    t.setTimeout(2 * timeout);
    const { layers: layer, debs } = await ensureApplicationsLayers();
    const work = mkdtempSync(join(tmpdir(), 'shoal-project-'));
    const layers = Object.fromEntries(nodes.map((name) => [name, layer]));
    const cluster = await createCluster({ nodes, layers, binds: { '/root/work': work } });
    t.teardown(async () => {
      if (!t.passing()) t.comment(await cluster.journals());
      await cluster.destroy();
      rmSync(work, { recursive: true });
    });
    // The browser also asks single nodes, which only the load balancer may do.
    const browser = { address: cluster.controller.address, port: 8080 };
    for (const name of nodes)
      await cluster.lab.fabric.passFirewall(cluster.lab.host(name).namespace, browser);
    return new ApplicationScene(cluster, work, folder, debs);
  }

  /** Runs a script on this machine, without a network. It starts in the project's folder, once that exists. */
  async locally(script: string): Promise<void> {
    const download = `download() { for name; do cp '${this.#debs}'/"$name"_*.deb .; done; }`;
    const whole = `${download}; cd "$0"; [ ! -d ${this.#folder} ] || cd ${this.#folder}\n${script}`;
    await this.cluster.lab.fabric.exec(
      ['sh', '-ec', whole.replaceAll('apt-get download', 'download'), this.#work],
      {
        timeoutMs: timeout,
      },
    );
  }

  save(file: string, text: string): void {
    writeFileSync(join(this.project, file), text);
  }

  /** Runs commands in the project's folder on the controller's host. */
  async run(script: string): Promise<Said> {
    const { code, stdout } = await this.cluster.controller.exec(
      `exec 2>&1; unset SHOAL_VERBOSE; cd /root/work/${this.#folder}; ${script}`,
      { timeoutMs: timeout, check: false },
    );
    return { code, text: stdout };
  }

  /** The same, and throws if they fail. */
  async shell(script: string): Promise<string> {
    const { code, text } = await this.run(script);
    if (code !== 0) throw new Error(`${script} exited with ${code}:\n${text}`);
    return text;
  }

  /** See `onTerminal`. */
  onTerminal(script: string, prompt: string, keys: string): Promise<string> {
    return onTerminal(this.cluster.controller, script, prompt, keys);
  }

  /** A request of one browser, to the load balancer or to a node's port 8080. Returns the status, a line feed, the body. */
  async curl(host: 'edge' | `web-${number}`, path: string, options = ''): Promise<string> {
    const target = host === 'edge' ? `${this.#address('web-1')}:80` : `${this.#address(host)}:8080`;
    const browser = `curl -sS --path-as-is -m 60 -b /root/cookies -c /root/cookies --connect-to ::${target}`;
    return this.shell(
      `${browser} -o /root/body -w '%{http_code}\\n' ${options} 'http://web-1${path}'; cat /root/body`,
    );
  }

  /** Deploys the project as a guide prints it, and reports the length of the application's spec. */
  async deploy(t: Test, page: string, service: string, before = ''): Promise<void> {
    const block = procedure('Deploy it', {}, page);
    const [spec, began] = [block('services:'), Date.now()];
    this.save('cluster.yaml', spec);
    t.match(await this.shell(`${before}${block('shoal deploy')}`), /revision 1: succeeded/);
    const lines = spec.trim().split('\n').slice(1);
    const own = lines.indexOf('  db:') - lines.indexOf(`  ${service}:`);
    t.ok(own <= 21, 'the application and its files take at most 21 lines');
    const seconds = Math.round((Date.now() - began) / 1000);
    t.comment(
      `${service}: ${own} lines of spec, ${lines.length} with database and load balancer; deployed in ${seconds} s`,
    );
  }

  /** Runs the guide's command for a release, while a visitor requests `path` again and again. */
  async release(
    page: string,
    path: string,
  ): Promise<Said & { readonly failed: number; readonly sent: number }> {
    const visit = `curl -s -m 30 -o /dev/null -w '%{http_code}\\n' --connect-to ::${this.#address('web-1')} 'http://web-1${path}'`;
    const deploy = procedure('Release a version', {}, page)('shoal deploy');
    const said = await this.run(
      `rm -f /root/done; (until [ -e /root/done ]; do ${visit}; sleep 0.3; done > /root/visits) &
      (${deploy}); code=$?; touch /root/done; wait; exit $code`,
    );
    const statuses = (await this.cluster.controller.read('/root/visits')).trim().split('\n');
    return { ...said, sent: statuses.length, failed: statuses.filter((status) => status !== '200').length };
  }

  until<T>(what: string, condition: () => Promise<T>): Promise<NonNullable<T>> {
    return this.cluster.lab.waitFor(condition, { what, timeoutMs: 120_000 });
  }

  /** The texts of a service's log entries that contain these words, once there is one. */
  logged(service: string, words: string): Promise<string[]> {
    return this.until(`a log entry with ${words}`, async () => {
      const lines = (await this.shell(`shoal logs --json --service ${service} --grep '${words}'`)).split(
        '\n',
      );
      const found = lines.filter((line) => line.startsWith('{')).map((line): string => JSON.parse(line).line);
      return found.length > 0 ? found : undefined;
    });
  }

  #address(node: string): string {
    return this.cluster.lab.host(node).address;
  }
}
