import { type GatePolicy, type HostTask, signDocument } from '@shoal/common';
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
  readonly #gate: (batch: number) => GatePolicy;
  readonly #sent = new WeakMap<Session, string>();
  #index: { readonly run: Run; readonly nodes: ReadonlyMap<string, RunNode> } | undefined;

  /** `gate`: the limits for traffic in a batch. */
  constructor(deps: TaskSenderDeps, gate: (batch: number) => GatePolicy) {
    this.#deps = deps;
    this.#gate = gate;
  }

  /** Sends the node its task in this run, or withdraws the one that it has. */
  send(name: string, run: Run | undefined): void {
    const { nodes, cluster } = this.#deps;
    if (nodes.presence(name) !== 'connected') return;
    const session = nodes.session(name);
    const task = run?.endedAt === null ? this.#taskOf(name, run) : undefined;
    const key = task === undefined ? '' : `${task.id}/${task.stage}`;
    if (key === (this.#sent.get(session) ?? nodes.measured(name)?.tasks?.id ?? '')) return;
    const signed = task === undefined ? null : signDocument(task, cluster.signingKey.privateKeyPem);
    session.outbox.put({ taskOrder: { task: signed } });
    this.#sent.set(session, key);
  }

  #taskOf(name: string, run: Run): HostTask | undefined {
    if (this.#index?.run !== run)
      this.#index = { run, nodes: new Map(run.nodes.map((one) => [one.node, one])) };
    const node = this.#index.nodes.get(name);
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
      gate: this.#gate(isFirst ? 1 : 2),
    };
  }
}
