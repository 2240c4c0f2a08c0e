import { type NodeView, ShoalError, type ShoalErrorJson } from '@shoal/common';
import { eachHost, mostIdle } from '../ssh/each-host.js';
import { lastLines } from '../ssh/failures.js';
import type { Connect, Remote, RunOptions } from '../ssh/remote.js';
import type { Target } from '../ssh/target.js';
import { leftoversScript, purgeScript, stopAgentScript, surveyScript } from './scripts.js';
import { checkRemovable, notTheNode, parseSurvey, type Survey } from './survey.js';

/** What a removal needs from the controller. */
export interface RemovalCluster {
  readonly id: string;
  readonly nodes: readonly NodeView[];
  /** Takes the node out of the load balancers, and gives requests time to end. */
  drain(name: string): Promise<void>;
  undrain(name: string): Promise<void>;
  /** Waits for the node to go offline. False: it stays connected. */
  disconnects(name: string): Promise<boolean>;
  remove(name: string): Promise<void>;
}

/** A host that passed its check. */
export interface PlannedRemoval {
  readonly target: Target;
  /** Undefined: the host is only cleaned up. */
  readonly node: NodeView | undefined;
  readonly hasController: boolean;
}

/** What happened to a host. */
export interface RemovalResult {
  readonly host: string;
  /** `unchanged`: it was no node, and had no agent. */
  readonly outcome: 'removed' | 'unchanged' | 'failed';
  /** Paths named after Shoal that are still there, such as files of services. */
  readonly kept: readonly string[];
  readonly error?: ShoalErrorJson;
}

/** What to remove, and how. */
export interface RemovalOptions {
  readonly targets: readonly Target[];
  readonly connect: Connect;
  readonly cluster: RemovalCluster;
  /** True also deletes their secrets and keys. Undefined: hosts with services are refused. */
  readonly stopServices: boolean | undefined;
  /** Called before anything changes. Rejects to cancel. */
  readonly confirm: (planned: readonly PlannedRemoval[]) => Promise<void>;
  readonly onProgress: (host: string, text: string) => void;
  readonly signal?: AbortSignal;
}

/**
 * Removes nodes from the cluster, and Shoal from their hosts. Repeat it to continue after a failure: a host
 * keeps its identity until the cluster has removed the node. Rejects only if `confirm` does.
 */
export async function removeHosts(options: RemovalOptions): Promise<RemovalResult[]> {
  const removals = options.targets.map((target) => new Removal(target, options));
  const remaining = () => removals.filter(({ error }) => error === undefined);
  const stage = (work: (removal: Removal) => Promise<void> | undefined) =>
    eachHost(remaining(), async (removal) => {
      try {
        options.signal?.throwIfAborted();
        await work(removal);
      } catch (error) {
        removal.error = options.signal?.aborted
          ? new ShoalError('cancelled', 'Interrupted', { hint: again })
          : ShoalError.from(error);
      }
      if (removals.indexOf(removal) >= mostIdle) await removal.release();
    });
  try {
    await stage((removal) => removal.check());
    if (remaining().length > 0) await options.confirm(remaining());
    // The agents of load balancers stop first, so that they don't see their backends leave.
    await stage((removal) => (removal.isBalancer ? removal.stop() : undefined));
    await stage((removal) => (removal.isBalancer ? undefined : removal.stop()));
    await stage((removal) => removal.purge());
    return removals.map((removal) => removal.result());
  } finally {
    await Promise.all(removals.map((removal) => removal.close()));
  }
}

const again = 'Run the same command again to continue.';

class Removal implements PlannedRemoval {
  readonly target: Target;
  readonly node: NodeView | undefined;
  error: ShoalError | undefined;
  readonly #options: RemovalOptions;
  #remote: Remote | undefined;
  #survey: Survey = new Map();
  #kept: string[] = [];

  constructor(target: Target, options: RemovalOptions) {
    this.target = target;
    this.node = options.cluster.nodes.find(({ name }) => name === target.name);
    this.#options = options;
  }

  get hasController(): boolean {
    return this.#survey.has('controller');
  }

  get isBalancer(): boolean {
    return this.#survey.has('balancer');
  }

  async check(): Promise<void> {
    const { cluster, stopServices } = this.#options;
    this.#survey = parseSurvey(await this.#run('Checking the host', surveyScript));
    checkRemovable(this.#survey, {
      name: this.target.name,
      clusterId: cluster.id,
      node: this.node,
      nodes: cluster.nodes,
      stopServices,
    });
  }

  async stop(): Promise<void> {
    if (!this.#survey.has('installed')) return;
    const { cluster, stopServices } = this.#options;
    const { name } = this.target;
    const drains = stopServices && this.node?.connected === true && this.node.services.length > 0;
    if (drains) {
      this.#report('draining');
      await cluster.drain(name);
    }
    this.#report('stopping the agent');
    await this.#run('Stopping the agent', stopAgentScript);
    if (this.node !== undefined && !(await cluster.disconnects(name))) {
      if (drains) await cluster.undrain(name);
      if (this.#survey.has('running')) await this.#run('Starting the agent', 'systemctl start shoal-agent');
      throw notTheNode(name, 'may be a clone: the node stayed connected while this agent was stopped');
    }
    if (!stopServices) return;
    if (this.#survey.has('installed'))
      await this.#run('Stopping the services', 'shoal agent stop-services --delete-secrets', this.#live);
    else this.#report('no agent is installed; stop any that still run with systemctl');
  }

  async purge(): Promise<void> {
    if (this.node !== undefined) {
      this.#report('removing the node from the cluster');
      await this.#options.cluster.remove(this.target.name);
    }
    if (this.#survey.has('installed')) this.#report('uninstalling');
    await this.#run('Uninstalling', purgeScript, this.#live);
    const paths = await this.#run('Listing files', leftoversScript, {
      args: [this.#survey.get('dataDir') ?? ''],
    });
    this.#kept = paths.split('\n').filter(Boolean).sort();
  }

  result(): RemovalResult {
    const host = this.target.name;
    if (this.error !== undefined) return { host, outcome: 'failed', kept: [], error: this.error.toJSON() };
    return { host, outcome: this.#survey.has('installed') ? 'removed' : 'unchanged', kept: this.#kept };
  }

  /** Closes the connection until the next script, unless a new login needs a question. */
  async release(): Promise<void> {
    if (this.#remote?.prompted) return;
    await this.close();
    this.#remote = undefined;
  }

  async close(): Promise<void> {
    await this.#remote?.close();
  }

  get #live(): RunOptions {
    return { onLine: (line, stream) => stream === 'stdout' && this.#report(line) };
  }

  #report(text: string): void {
    this.#options.onProgress(this.target.name, text);
  }

  async #run(what: string, script: string, options: RunOptions = {}): Promise<string> {
    const { connect, signal } = this.#options;
    this.#remote ??= await connect(this.target, signal);
    const { code, stdout, stderr } = await this.#remote.run(script, { ...options, signal });
    if (code === 0) return stdout;
    throw new ShoalError(
      'host-removal-failed',
      `${what} failed with exit code ${code}: ${lastLines(stderr, 6)}`,
      { hint: again },
    );
  }
}
