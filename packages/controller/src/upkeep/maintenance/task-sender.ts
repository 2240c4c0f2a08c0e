import { type GatePolicy, getOrAdd, type HostTask, signDocument } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Session } from '../../fleet/nodes/session.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import { type Run, type RunNode, stageOf, taskId } from './run.js';

export interface TaskSenderDeps {
  readonly cluster: Pick<ClusterIdentity, 'id' | 'signingKey'>;
  readonly nodes: Pick<Nodes, 'presence' | 'session' | 'measured'>;
}

/** Sends agents their tasks, once for each stage and connection. */
export class TaskSender {
  readonly #deps: TaskSenderDeps;
  readonly #gate: (run: Run, batch: number) => GatePolicy;
  readonly #sent = new WeakMap<Session, string>();
  readonly #nodesByName = new WeakMap<Run, ReadonlyMap<string, RunNode>>();

  /** `gate`: the limits for traffic in a batch. */
  constructor(deps: TaskSenderDeps, gate: (run: Run, batch: number) => GatePolicy) {
    this.#deps = deps;
    this.#gate = gate;
  }

  /** Sends the node its tasks in the runs that haven't ended, which withdraws all others. */
  send(name: string, runs: readonly Run[]): void {
    const { nodes, cluster } = this.#deps;
    if (nodes.presence(name) !== 'connected') return;
    const session = nodes.session(name);
    const tasks = runs.flatMap((run) => this.#taskOf(name, run) ?? []);
    const key = tasks.map(({ id, stage }) => `${id}/${stage}`).join();
    if (key === (this.#sent.get(session) ?? nodes.measured(name)?.tasks?.id ?? '')) return;
    const [task = null, ...others] = tasks.map((one) => signDocument(one, cluster.signingKey.privateKeyPem));
    session.outbox.put({ taskOrder: { task, others } });
    this.#sent.set(session, key);
  }

  #taskOf(name: string, run: Run): HostTask | undefined {
    const byName = getOrAdd(this.#nodesByName, run, () => new Map(run.nodes.map((one) => [one.node, one])));
    const node = byName.get(name);
    const stage = node === undefined ? undefined : stageOf(node);
    if (node === undefined || stage === undefined) return undefined;
    const isFirst = run.status === 'running' && !run.nodes.some(({ status }) => status === 'done');
    const silence = run.allowDowntime ? 'preferred' : 'required';
    return {
      kind: 'task',
      clusterId: this.#deps.cluster.id,
      node: name,
      id: taskId(run, node),
      handler: run.kind,
      stage,
      params: node.undo ?? run.params,
      silence: run.drains ? silence : 'none',
      gate: this.#gate(run, isFirst ? 1 : 2),
    };
  }
}
