import { type FirewallPolicy, getOrAdd, isPlacedOn, type NodePlace, policyFor, sha256 } from '@shoal/common';
import type { Nodes } from '../nodes/nodes.js';
import type { Session } from '../nodes/session.js';
import type { Targets } from '../nodes/targets.js';

export interface PolicySenderDeps {
  readonly nodes: Pick<Nodes, 'sessions' | 'place' | 'hosts' | 'connection'>;
  readonly targets: Pick<Targets, 'get'>;
}

interface Part {
  readonly json: string;
  readonly digest: string;
}

/** How long a node that doesn't confirm a new policy can hold up the rollouts, ms. */
const longestWaitMs = 10_000;

/** The services that run on a node, or are about to. */
export function servicesAt(place: NodePlace, policy: FirewallPolicy): string[] {
  return Object.keys(policy.nodes).filter((name) => isPlacedOn(policy, name, place));
}

/** Gives each connected node its part of the policy, and knows when all have loaded a new one. */
export class PolicySender {
  readonly #deps: PolicySenderDeps;
  #policy: FirewallPolicy | undefined;
  /** By the names of a node's services, and by node. */
  #parts = { shared: new Map<string, Part>(), ofNodes: new WeakMap<NodePlace, Part>() };
  readonly #sent = new WeakMap<Session, string>();
  /** The nodes that haven't confirmed a new policy yet, and those who wait for that. */
  #awaited:
    | {
        readonly nodes: Set<string>;
        readonly timer: NodeJS.Timeout;
        readonly done: PromiseWithResolvers<void>;
      }
    | undefined;

  constructor(deps: PolicySenderDeps) {
    this.#deps = deps;
  }

  /** Resolves when each node that got something new has loaded it, or the time for that is over. */
  get confirmed(): Promise<void> | undefined {
    return this.#awaited?.done.promise;
  }

  /** Sends a new policy to all nodes whose part has changed. */
  use(policy: FirewallPolicy): void {
    this.#policy = policy;
    this.#parts = { shared: new Map(), ofNodes: new WeakMap() };
    const changed = this.#deps.nodes.sessions().filter((session) => this.send(session));
    if (changed.length === 0) return;
    const { nodes = [], timer, done = Promise.withResolvers<void>() } = this.#awaited ?? {};
    clearTimeout(timer);
    const names = new Set([...nodes, ...changed.map(({ node }) => node)]);
    this.#awaited = { nodes: names, done, timer: setTimeout(() => this.stop(), longestWaitMs).unref() };
  }

  /** Returns whether the node needed its part. One that may run anything keeps its rules. */
  send(session: Session): boolean {
    const { nodes, targets } = this.#deps;
    const [state, part] = [nodes.hosts.firewall(session.node), this.#partOf(session.node)];
    if (
      state === undefined ||
      part === undefined ||
      session.needsUpgrade ||
      targets.get(session.node)?.suspended
    )
      return false;
    if ((this.#sent.get(session) ?? state.digest) === part.digest) return false;
    this.#sent.set(session, part.digest);
    session.outbox.put({ firewallPolicy: part.json });
    return true;
  }

  /** Whether a node has loaded its part of the present policy, or tried to. */
  isCurrent(node: string): boolean {
    return this.#deps.nodes.hosts.firewall(node)?.digest === this.#partOf(node)?.digest;
  }

  /** A node has reported, or has lost its connection. */
  changed(node: string): void {
    if (!this.#awaited?.nodes.has(node) || (this.#deps.nodes.connection(node) && !this.isCurrent(node)))
      return;
    this.#awaited.nodes.delete(node);
    if (this.#awaited.nodes.size === 0) this.stop();
  }

  /** Ends the wait. */
  stop(): void {
    const { timer, done } = this.#awaited ?? {};
    clearTimeout(timer);
    this.#awaited = undefined;
    done?.resolve();
  }

  #partOf(node: string): Part | undefined {
    const [policy, place] = [this.#policy, this.#deps.nodes.place(node)];
    if (policy === undefined || place === undefined) return undefined;
    return getOrAdd(this.#parts.ofNodes, place, () => {
      const own = servicesAt(place, policy);
      return getOrAdd(this.#parts.shared, own.join(), () => {
        const json = JSON.stringify(policyFor(new Set(own), policy));
        return { json, digest: sha256(json) };
      });
    });
  }
}
