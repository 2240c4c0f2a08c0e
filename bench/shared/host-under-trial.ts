import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Manifest, MemberView, Params } from '@shoal/common';
import {
  builtinBlueprintsDir,
  compileManifest,
  createLogger,
  loadBlueprints,
  manifestHash,
} from '@shoal/common';
import type { Converger } from '../../packages/agent/src/converge/converger.js';
import type { TemplateFacts } from '../../packages/agent/src/converge/model/facts.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const { createConverger } = (await import(
  `${root}packages/agent/dist/converge/create-converger.js`
)) as typeof import('../../packages/agent/src/converge/create-converger.js');

/** An agent's converger on a loopback address, and a gossip that says what the trial wants. */
export class HostUnderTrial {
  /** The agent's data directory. Its path is short, as those of sockets must be. */
  readonly directory: string = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  readonly address: string;
  readonly #backends: readonly string[];
  readonly #services: readonly string[];
  readonly #converger: Converger;
  #draining: string | undefined;
  #stepsDone = 0;

  private constructor(address: string, backends: readonly string[], services: readonly string[]) {
    this.address = address;
    this.#backends = backends;
    this.#services = services;
    const facts = (): TemplateFacts => ({
      node: { name: 'lb', site: 'here', address },
      facts: {},
      members: this.#members(),
      lease: { tier: 'free', limits: {} },
    });
    this.#converger = createConverger({
      dataDir: this.directory,
      supervisor: 'process',
      facts,
      logger: createLogger({ name: 'bench', level: 'error' }),
      listener: {
        reportChanged: () => {},
        stepEvent: ({ kind }) => {
          if (kind === 'done') this.#stepsDone += 1;
        },
        backendPorts: () => undefined,
        observedChanged: () => {},
        processOutput: () => {},
      },
    });
  }

  /** `backends`: the addresses of the other members, each of which runs all `services`. */
  static async start(
    address: string,
    backends: readonly string[],
    services: readonly string[],
  ): Promise<HostUnderTrial> {
    const host = new HostUnderTrial(address, backends, services);
    await host.#converger.start();
    return host;
  }

  /** Offers a manifest, and resolves when it is in force. */
  async converge(manifest: Manifest): Promise<void> {
    await this.#settled(() => this.#converger.offer(manifest, manifestHash(manifest), {}));
  }

  /** Lets one backend be drained, or none; resolves when the balancer has heeded it. */
  async drain(address: string | undefined): Promise<void> {
    this.#draining = address;
    await this.#settled(() => this.#converger.factsChanged());
  }

  async stop(): Promise<void> {
    await this.#converger.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Begins something, and waits until it has been converged: steps were done, and nothing is left to do. */
  async #settled(begin: () => void): Promise<void> {
    this.#stepsDone = 0;
    begin();
    for (;;) {
      const { state, failure } = this.#converger.report();
      if (state === 'FAILED') throw new Error(`${this.address}: ${failure?.message}\n${failure?.output}`);
      if (state === 'IDLE' && this.#stepsDone > 0) return;
      await delay(20);
    }
  }

  #members(): MemberView[] {
    const svc = this.#services.map((service) => `${service}:h`).join(',');
    return this.#backends.map((host, index) => {
      const tags = { svc, ...(host === this.#draining ? { drain: '*' } : {}) };
      return { name: `b${index}`, address: `${host}:9896`, state: 'alive', tags, incarnation: 1, since: 0 };
    });
  }
}

let blueprints: ReturnType<typeof loadBlueprints> | undefined;

/** A manifest with one service, `lb`, of a built-in blueprint or of `by-hand`. */
export async function manifestOf(blueprint: string, params: Params, revision = 1): Promise<Manifest> {
  blueprints ??= loadBlueprints([builtinBlueprintsDir(), `${root}bench/routing/blueprints`]);
  return compileManifest({
    spec: { cluster: 'bench', services: { lb: { blueprint, nodes: 'all', params } } },
    blueprints: await blueprints,
    clusterId: 'bench',
    node: { name: 'lb', site: 'here' },
    revision,
  });
}
