import { spawn } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Test } from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { type Framework, sourcesOf } from './frameworks.js';
import { ensureFrameworksLayers } from './frameworks-layer.js';
import type { Visits } from './visitors-program.js';

/** A guide, and what its reader has. Scripts run in the project's folder on this machine, without a network. */
export interface Guide {
  readonly framework: Framework;
  /** Below docs/. */
  readonly page: string;
  /** Runs once, after the sources are copied. */
  readonly setup?: string;
  /** Runs for each release. */
  readonly build?: string;
  /** Replacements in the spec, except in the layout that the guide prints. */
  readonly edits?: Readonly<Record<string, string>>;
  /** Every fifth visitor posts to it. */
  readonly orderPath?: string;
  /** As in `createCluster`. */
  readonly binds?: Readonly<Record<string, string>>;
}

/** How each differs from the guide's spec. */
const layouts = {
  'one instance with surgePort': {},
  'one instance': { '      surgePort: 8081\n': '' },
  'three instances': {
    '      surgePort: 8081\n': '',
    '[web-1] # or several': '[node1, node2, node3] #',
  },
} as const;

/** Where and how the application runs. */
export type Layout = keyof typeof layouts;

const timeoutMs = 900_000;

/** A cluster, and a project that is deployed to it as a guide says. No command runs on a node. */
export class GuideScene {
  readonly cluster: Cluster;
  /** How many orders were confirmed to visitors. */
  orders = 0;
  readonly #guide: Guide;
  readonly #project: string;
  #release = 0;

  private constructor(cluster: Cluster, guide: Guide, project: string) {
    this.cluster = cluster;
    this.#guide = guide;
    this.#project = project;
  }

  /** Adds tests that deploy the project in each layout, and release it three times while visitors use it. */
  static async follow(t: Test, guide: Guide, wanted: readonly Layout[]): Promise<GuideScene> {
    t.setTimeout(1_800_000);
    const layer = await ensureFrameworksLayers();
    const nodes = wanted.includes('three instances') ? ['node1', 'node2', 'node3'] : ['node1'];
    const project = mkdtempSync(join(tmpdir(), 'shoal-project-'));
    const layers = Object.fromEntries(nodes.map((name) => [name, layer]));
    const cluster = await createCluster({ nodes, layers, binds: { ...guide.binds, '/root/shop': project } });
    t.teardown(async () => {
      if (!t.passing()) t.comment(await cluster.journals());
      await cluster.destroy();
      rmSync(project, { recursive: true });
    });
    const scene = new GuideScene(cluster, guide, project);
    cpSync(sourcesOf(guide.framework), project, { recursive: true });
    await scene.#locally(guide.setup);
    await scene.#locally(guide.build);
    for (const layout of wanted) {
      t.test(`${layout}: the spec is deployed`, { bail: true, timeout: timeoutMs }, (t) =>
        scene.#deploy(t, layout),
      );
      t.test(`${layout}: three releases fail no visit`, { timeout: timeoutMs }, async (t) => {
        for (let count = 0; count < 3; count += 1) await scene.#releaseNext(t);
      });
    }
    return scene;
  }

  /** Runs `shoal` commands in the project's folder, and returns what they printed. Throws if one fails. */
  async shell(script: string): Promise<string> {
    return (await this.cluster.controller.exec(`exec 2>&1; cd /root/shop; ${script}`, { timeoutMs })).stdout;
  }

  async #locally(script = ''): Promise<void> {
    await this.cluster.lab.fabric.exec(['sh', '-ec', `cd "$0"; ${script}`, this.#project], { timeoutMs });
  }

  async #deploy(t: Test, layout: Layout): Promise<void> {
    const edits = layout === 'one instance with surgePort' ? {} : this.#guide.edits;
    const block = procedure(
      'Deploy it',
      { ...layouts[layout], ...edits, 'web-1': 'node1' },
      this.#guide.page,
    );
    const [spec, began] = [block('services:'), Date.now()];
    writeFileSync(join(this.#project, 'cluster.yaml'), spec);
    const output = await this.shell(block('shoal deploy'));
    t.match(output, 'succeeded');
    t.comment(
      `${layout}: ${spec.trim().split('\n').length} lines of spec, deployed in ${seconds(Date.now() - began)}`,
    );
  }

  async #releaseNext(t: Test): Promise<void> {
    const { framework, page, build } = this.#guide;
    const [old, next] = [`release-${this.#release}`, `release-${++this.#release}`];
    const sources = sourcesOf(framework);
    for (const file of readdirSync(sources, { recursive: true, encoding: 'utf8' }))
      if (/\.(html|css|js)$/.test(file))
        writeFileSync(
          join(this.#project, file),
          readFileSync(join(sources, file), 'utf8').replace('release-0', next),
        );
    await this.#locally(build);

    const stop = await this.#startVisitors();
    const began = Date.now();
    const output = await this.shell(procedure('Release a version', {}, page)('shoal deploy')).catch(
      (error: Error) => error,
    );
    const tookMs = Date.now() - began;
    const { releases, failures, orders, slowestMs } = await stop();
    this.orders += orders;
    if (output instanceof Error) throw output;
    if (!t.same(failures, [], 'no visit failed')) t.comment(output);
    t.same([releases[0], releases.at(-1)], [old, next], 'visitors saw both versions');
    t.comment(
      `${next}: ${seconds(tookMs)} from command to end; the application's starts took ${await this.#starts(began)}; ` +
        `${failures.length} of ${releases.length + failures.length} visits failed, the slowest took ${seconds(slowestMs)}`,
    );
  }

  async #startVisitors(): Promise<() => Promise<Visits>> {
    const { lab } = this.cluster;
    const { stdout: ca } = await this.cluster.shoal(['certificate', 'ca']);
    const [command = '', ...enter] = lab.fabric.enter();
    const program = [process.execPath, join(import.meta.dirname, 'visitors-program.js')];
    const args = [...enter, ...program, lab.host('node1').address, ca, this.#guide.orderPath ?? ''];
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    return () => {
      child.stdin.end();
      return json(child.stdout) as Promise<Visits>;
    };
  }

  /** As the application has logged them since this time. */
  async #starts(since: number): Promise<string> {
    const logs = await this.shell(
      `shoal logs --service shop --since ${new Date(since).toISOString()} --grep 'process running for'`,
    );
    const found = logs.match(/(?<=process running for )[\d.]+/g) ?? [];
    return found.map((one) => seconds(1000 * Number(one))).join(' + ');
  }
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
