import { EventEmitter, once } from 'node:events';
import { readdir, readFile, readlink, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { lockHolder } from '@shoal/common';
import { type ControllerClient, connect } from '../../client/client.js';
import { findCredentials } from '../../client/credentials.js';
import type { DemoLayout, DemoNode } from './configuration.js';
import { type DemoProcess, endWords, startProcess, unlessEnded } from './processes.js';
import { endLockHolder } from './stop.js';
import { userCommand } from './user-command.js';

/** The demo's controller and agents. */
export class DemoCluster {
  readonly layout: DemoLayout;
  /** The newest process of each name, also if it has ended. */
  readonly #processes = new Map<string, DemoProcess>();
  /** Names of those that run, or that the demo has stopped itself. */
  readonly #wanted = new Set<string>();
  readonly #expectedToEnd = new WeakSet<DemoProcess>();
  readonly #events = new EventEmitter();
  #client: ControllerClient | undefined;

  constructor(layout: DemoLayout) {
    this.layout = layout;
  }

  get processes(): DemoProcess[] {
    return [...this.#processes.values()];
  }

  /** The connection to the controller. Each start of the controller replaces it. */
  get client(): ControllerClient {
    if (this.#client === undefined) throw new Error("the controller hasn't started");
    return this.#client;
  }

  /** Resolves once it serves. `flags` are those of `shoal controller run`. */
  async startController(...flags: string[]): Promise<void> {
    const { controllerConfig, credentials } = this.layout;
    const controller = this.#start('controller', [
      'controller',
      'run',
      '--config',
      controllerConfig,
      ...flags,
    ]);
    // Wait for its log message, because another process could answer at its address.
    await unlessEnded([controller], controller.waitForField('msg', 'controller started'));
    const client = connect(await findCredentials(credentials));
    this.#client?.close();
    this.#client = client;
  }

  /** Does nothing if it isn't running. */
  stopController(): Promise<void> {
    return this.#end('controller', 'SIGTERM');
  }

  startAgent({ name, configFile }: DemoNode): DemoProcess {
    return this.#start(name, ['agent', 'run', '--config', configFile]);
  }

  /** Kills a node's agent and services, as a power failure would. */
  async killNode({ name, directory }: DemoNode): Promise<void> {
    await this.#end(name, 'SIGKILL');
    const own = await realpath(directory);
    for (const file of (await readdir(join(own, 'run'))).filter((one) => one.endsWith('.pid'))) {
      const [, pid] = (await readFile(join(own, 'run', file), 'utf8')).split(' ');
      // If a service has ended, another process may have its id.
      const cwd = await readlink(`/proc/${pid}/cwd`).catch(() => '');
      if (cwd.startsWith(`${own}/`)) process.kill(-Number(pid), 'SIGKILL');
    }
  }

  /** The link that creates the admin account; undefined if there is one. Each start of the controller has its own. */
  async firstRunUrl(): Promise<string | undefined> {
    const response = await fetch(`http://${this.layout.httpAddress}/api/v1/session`);
    const { firstRun } = (await response.json()) as { firstRun?: boolean };
    return firstRun ? this.#processes.get('controller')?.waitForField('firstRunUrl') : undefined;
  }

  /** Reports each process that the user ends, and resolves when none is left. */
  async watch(report: (text: string) => void): Promise<void> {
    this.#events.on('ended', report);
    while (this.#wanted.size > 0) await once(this.#events, 'ended');
  }

  /**
   * Stops the agents and then the controller. Returns the processes that still run because the user started them,
   * such as `node-2 (process 4711)`.
   */
  async stop(): Promise<string[]> {
    const { nodes, directory } = this.layout;
    this.#events.removeAllListeners();
    this.#client?.close();
    await Promise.all(nodes.map((node) => this.#stopAgent(node)));
    await Promise.all(this.processes.map((one) => one.stop()));
    const others = [...nodes.map(({ name }) => name), 'controller'].map(async (name) => {
      const pid = await lockHolder(join(directory, name));
      return pid === undefined ? [] : [`${name} (process ${pid})`];
    });
    return (await Promise.all(others)).flat();
  }

  #start(name: string, args: readonly string[]): DemoProcess {
    const started = startProcess(name, args, join(this.layout.directory, `${name}.log`));
    this.#processes.set(name, started);
    this.#wanted.add(name);
    void started.ended
      .then(endWords, () => "couldn't start")
      .then((how) => {
        if (this.#expectedToEnd.has(started)) return;
        this.#wanted.delete(name);
        this.#events.emit('ended', `${name} ${how}. To start it again: ${userCommand()} ${args.join(' ')}`);
      });
    return started;
  }

  /** Goes by the lock, because the user may have started the process. */
  async #end(name: string, signal: NodeJS.Signals): Promise<void> {
    const own = this.#processes.get(name);
    if (own !== undefined) this.#expectedToEnd.add(own);
    await endLockHolder(name, join(this.layout.directory, name), signal);
    await own?.ended;
  }

  /**
   * The services of a killed agent keep running, by design. To stop them too, a new agent takes them over and is then
   * stopped, unless the user has already started one.
   */
  async #stopAgent(node: DemoNode): Promise<void> {
    const agent = this.#processes.get(node.name);
    if (agent === undefined) return;
    await agent.stop();
    if ((await agent.ended).code === 0 || (await lockHolder(node.directory)) !== undefined) return;
    const successor = this.startAgent(node);
    await Promise.race([successor.waitForField('msg', 'agent started'), successor.ended]);
    await successor.stop();
  }
}
