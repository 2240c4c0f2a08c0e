import { type NodeView, ShoalError } from '@shoal/common';
import type { HostJob, Retry } from './host-job.js';
import type { AddCluster } from './options.js';

/** Follows the new nodes at the controller, with one stream of events for all of them. */
export class NodeWatch {
  readonly #cluster: AddCluster;
  readonly #waiting = new Map<string, { readonly job: HostJob; readonly wake: () => void }>();

  constructor(cluster: AddCluster) {
    this.#cluster = cluster;
  }

  /** Passes the output of the nodes' steps on, until `signal` aborts. */
  async follow(signal: AbortSignal): Promise<void> {
    try {
      for await (const event of this.#cluster.watch('event.watch', {}, signal)) {
        if (event.type === 'node') this.#waiting.get(event.node.name)?.wake();
        if (event.type !== 'step' || event.event.text === '') continue;
        const { node, service, step, kind, text } = event.event;
        // These carry the diffs of whole files.
        if (kind === 'started' || kind === 'unchanged') continue;
        for (const line of text.split('\n'))
          this.#waiting.get(node)?.job.output(`${service}/${step}: ${line}`);
      }
    } catch {
      // Only live output is lost: `until` also asks at intervals, and reports a missing controller.
    }
  }

  /** The node with the host's name, if there is one. */
  async find(job: HostJob): Promise<NodeView | undefined> {
    try {
      return await job.ask(() => this.#cluster.call('node.get', { name: job.target.name }));
    } catch (thrown) {
      if (ShoalError.is(thrown) && thrown.code === 'not_found') return undefined;
      throw thrown;
    }
  }

  /** Like `HostJob.until`, with the node's present state for each try. */
  async until<T>(
    job: HostJob,
    what: string,
    hint: string,
    judge: (node: NodeView | undefined) => Promise<T | Retry>,
  ): Promise<T> {
    const { name } = job.target;
    const changed = () => new Promise<void>((wake) => this.#waiting.set(name, { job, wake }));
    try {
      return await job.until(what, hint, async () => judge(await this.find(job)), changed);
    } finally {
      this.#waiting.delete(name);
    }
  }
}
