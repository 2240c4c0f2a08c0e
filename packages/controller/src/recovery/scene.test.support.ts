import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { type RunningController, startController } from '../controller.js';
import { apply, ended, fixture, options, specOf } from '../controller.test.support.js';
import type { CoreModules } from '../leader-core.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { readOutline } from './snapshot.js';

/** A controller whose data directory is copied and restored, and fake agents that outlive it. */
export class Scene {
  readonly #directory: string;
  readonly #agents = new Map<string, FakeAgent>();
  readonly #areOld: boolean;
  #controller: RunningController;

  private constructor(directory: string, controller: RunningController, areOld: boolean) {
    this.#directory = directory;
    this.#controller = controller;
    this.#areOld = areOld;
  }

  /** Nodes `a` and `b` run revision 1, which is backed up. `areOld`: their agents keep no checkpoints. */
  static async create(t: Test, areOld = false): Promise<Scene> {
    const directory = fixture(t, ['web', 'api']);
    const scene = new Scene(directory, await startController(options(directory)), areOld);
    t.teardown(() => scene.#stop());
    for (const name of ['a', 'b']) await scene.enroll(name);
    await scene.apply(specOf('one'));
    await scene.backUp();
    await scene.connect('a', 'b');
    return scene;
  }

  get parts(): RunningController['parts'] & CoreModules {
    return this.#controller.parts as RunningController['parts'] & CoreModules;
  }

  agent(name: string): FakeAgent {
    return this.#agents.get(name) as FakeAgent;
  }

  async enroll(name: string): Promise<void> {
    const { grpc } = this.#controller.addresses;
    const { token } = await this.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
    const agent = new FakeAgent(grpc, await enroll(grpc, token, name));
    if (!this.#areOld) agent.checkpoint = {};
    this.#agents.set(name, agent);
    await agent.connect();
  }

  /** Connects with the state that the agents had, and empty lists of what they received. */
  async connect(...names: string[]): Promise<void> {
    for (const name of names) {
      const { identity, report, checkpoint } = this.agent(name);
      this.agent(name).close();
      const agent = Object.assign(new FakeAgent(this.#controller.addresses.grpc, identity), {
        report,
        checkpoint,
      });
      this.#agents.set(name, agent);
      await agent.connect();
    }
  }

  /** Applies specs one after the other, each until its rollout has ended. */
  async apply(...specs: string[]): Promise<void> {
    for (const spec of specs) await this.ended((await apply(this.#controller, spec)).revision);
  }

  /** Waits for a rollout, and returns its status. */
  async ended(revision: number): Promise<string> {
    await ended(this.#controller, revision);
    return (await this.parts.rollouts.get(revision)).status;
  }

  /** Waits until the connected agents have received everything that was sent to them. */
  async delivered(): Promise<void> {
    await this.parts.queue.idle();
    await Promise.all(this.parts.nodes.sessions().map((session) => session.ask.members()));
  }

  /** Waits until the connected agents have the checkpoint of the current state. */
  async checkpointed(): Promise<void> {
    const has = (node: string, digest: string) =>
      String(this.agent(node).checkpoint?.mark?.payload).includes(digest);
    await until('the checkpoints', async () => {
      const { digest } = await readOutline(this.parts.store);
      return this.parts.nodes.sessions().every(({ node }) => has(node, digest));
    });
  }

  backUp(): Promise<void> {
    return this.restart(() => this.#copy('data', 'backup'));
  }

  /** `without`: a file that the backup lacks. */
  async restore(without?: string): Promise<void> {
    if (without !== undefined) await rm(join(this.#directory, 'backup', without));
    return this.restart(() => this.#copy('backup', 'data'));
  }

  /** Agents stay disconnected. */
  async restart(meanwhile?: () => Promise<void>): Promise<void> {
    await this.#stop();
    await meanwhile?.();
    this.#controller = await startController(options(this.#directory));
  }

  async #copy(from: string, to: string): Promise<void> {
    await rm(join(this.#directory, to), { recursive: true, force: true });
    await cp(join(this.#directory, from), join(this.#directory, to), { recursive: true });
  }

  async #stop(): Promise<void> {
    for (const agent of this.#agents.values()) agent.close();
    await this.#controller.stop();
  }
}
