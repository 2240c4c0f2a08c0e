import { consumerRulesOf, createNotice, kindOfService, listed, type Notice, sha256 } from '@shoal/common';
import { hasDeparted } from '../../fleet/nodes/node-view.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Session } from '../../fleet/nodes/session.js';
import type { ConsumerRecord } from '../../records/cluster/consumer-record.js';

interface KeyList {
  /** As the load balancers' consumers.lua reads it. */
  readonly text: string;
  readonly changedAt: number;
}

const retryMs = 5000;
/** A node is only reported if it lacks a change for this long, ms. */
const lateMs = 15_000;

function listOf(records: readonly ConsumerRecord[]): KeyList {
  const lines = records.flatMap(({ name, keys }) =>
    keys.map(({ hash, expiresAt = 0 }) => `${hash.toUpperCase()} ${name} ${Math.floor(expiresAt / 1000)}\n`),
  );
  const body = lines.sort().join('');
  return {
    text: `${sha256(body)}\n${body}`,
    changedAt: records.reduce((last, one) => Math.max(last, one.changedAt), 0),
  };
}

/** Gives the hashes of all API keys to each node with a load balancer, also before a route needs them. */
export class KeySender {
  readonly #nodes: Nodes;
  readonly #now: () => number;
  readonly #confirmed = new WeakMap<Session, KeyList>();
  readonly #sending = new WeakMap<Session, Promise<void>>();
  readonly #failed = new WeakSet<Session>();
  #list: KeyList | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(nodes: Nodes, now: () => number) {
    this.#nodes = nodes;
    this.#now = now;
    nodes.onChange((name) => void this.#send(nodes.connection(name)), ['presence', 'target']);
  }

  /** Resolves with the nodes that need the list, and haven't confirmed it. */
  async use(records: readonly ConsumerRecord[]): Promise<string[]> {
    this.#list = records.length > 0 ? listOf(records) : undefined;
    await this.#sendAll();
    return this.readers().filter((name) => !this.#hasList(name));
  }

  stop(): void {
    this.#list = undefined;
    clearTimeout(this.#retry);
  }

  /** The nodes whose load balancers admit consumers. */
  readers(): string[] {
    const nodes = this.#nodes;
    return nodes
      .places()
      .map(({ name }) => name)
      .filter((name) => this.#balancers(name).some(({ params = {} }) => consumerRulesOf(params).length > 0))
      .filter((name) => !hasDeparted(nodes.view(name)));
  }

  notices(): Notice[] {
    const changedAt = this.#list?.changedAt;
    if (changedAt === undefined || this.#now() - changedAt < lateMs) return [];
    const behind = this.readers().filter((name) => {
      const session = this.#nodes.connection(name);
      return session
        ? this.#failed.has(session)
        : (this.#nodes.view(name).lastSeenAt ?? 0) < changedAt + lateMs;
    });
    if (behind.length === 0) return [];
    const text = `${listed(behind, 3)} may lack the last change of API keys, and still admit a revoked one`;
    return [
      createNotice({
        code: 'consumer-keys-outdated',
        subject: { kind: 'node', name: behind[0] ?? '' },
        text,
        at: changedAt,
      }),
    ];
  }

  #balancers(node: string) {
    return this.#nodes.definitions(node).filter((service) => kindOfService(service) === 'load-balancer');
  }

  #hasList(node: string): boolean {
    const session = this.#nodes.connection(node);
    return session !== null && this.#confirmed.get(session) === this.#list;
  }

  async #sendAll(): Promise<void> {
    if (this.#list) await Promise.all(this.#nodes.sessions().map((session) => this.#send(session)));
  }

  #send(session: Session | null): Promise<void> | undefined {
    // A restored controller may have keys that were revoked since.
    if (!session || !this.#list || this.#nodes.holds.isHeld || this.#balancers(session.node).length === 0)
      return undefined;
    if (!this.#sending.has(session))
      this.#sending.set(
        session,
        this.#catchUp(session).finally(() => this.#sending.delete(session)),
      );
    return this.#sending.get(session);
  }

  async #catchUp(session: Session): Promise<void> {
    for (let list = this.#list; list && this.#confirmed.get(session) !== list; list = this.#list) {
      const { error } = await session.ask
        .request('consumerKeys', { text: list.text })
        .catch(() => ({ error: 'no answer' }));
      if (error) {
        this.#failed.add(session);
        this.#retry ??= setTimeout(() => {
          this.#retry = undefined;
          void this.#sendAll();
        }, retryMs).unref();
        return;
      }
      this.#failed.delete(session);
      this.#confirmed.set(session, list);
    }
  }
}
