import { isIP } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ListedNode, normalHost, parseAddress, presentNames, SerialQueue } from '@shoal/common';
import { gatherTime } from '../../fleet/nodes/gather-time.js';
import type { Session } from '../../fleet/nodes/session.js';
import type { NamesDeps } from './deps.js';
import { isSameListing, SignedList } from './signed-list.js';

/** Changes within this time are sent together, ms; longer in a large cluster. */
const gatherMs = 50;

/** Keeps all agents' lists of the enrolled nodes current. Their pools hold no other gossip members. */
export class NodeListSender {
  readonly #deps: NamesDeps;
  readonly #queue = new SerialQueue();
  /** The last digest that was sent on each connection. */
  readonly #sent = new WeakMap<Session, string>();
  #list: SignedList | undefined;
  /** What it was made from. */
  #listings: ReadonlyMap<string, ListedNode> = new Map();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(deps: NamesDeps) {
    this.#deps = deps;
    const { nodes } = deps;
    const look = (name: string): void => {
      if (this.#timer === undefined && this.#isDue(name)) this.#schedule();
    };
    nodes.onChange(look, ['presence', 'names', 'network']);
    deps.network.onChange(() => this.#schedule());
    nodes.holds.onReleased(() => this.#schedule());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await this.#queue.idle();
  }

  /** Called for each change, so it looks at one node only. */
  #isDue(name: string): boolean {
    if (!isSameListing(this.#listing(name), this.#listings.get(name))) return true;
    const session = this.#deps.nodes.connection(name);
    const digest = session === null ? undefined : this.#digestAt(session);
    return digest !== undefined && digest !== this.#list?.digest;
  }

  /** Undefined until the agent has reported its host. */
  #digestAt(session: Session): string | undefined {
    return this.#sent.get(session) ?? this.#deps.nodes.hosts.nodeList(session.node);
  }

  #schedule(): void {
    if (this.#isStopped) return;
    const { nodes, logger } = this.#deps;
    const send = (): void => {
      this.#timer = undefined;
      this.#queue.run(() => this.#send()).catch((err: unknown) => logger.warn({ err }, 'node list not sent'));
    };
    this.#timer ??= setTimeout(send, gatherTime(gatherMs, 2 * nodes.places().length)).unref();
  }

  async #send(): Promise<void> {
    const { nodes, network, privateKeyPem } = this.#deps;
    // A restored controller may lack nodes that serve requests.
    if (nodes.holds.isHeld || network.plan === undefined) return;
    const places = nodes.places();
    const listed = new Map<string, ListedNode>();
    // A renamed node keeps its former name in the gossip until its agent has reconnected.
    const names = [...presentNames(places), ...places.map(({ name }) => [name, name] as const)];
    for (const [name, present] of names) {
      const listing = this.#listing(present);
      if (listing !== undefined) listed.set(name, listing);
    }
    this.#listings = listed;
    const whole = withoutSharedAddresses(listed, (name) =>
      nodes.has(name) ? nodes.connection(name) !== null : undefined,
    );
    const next = new SignedList(whole, privateKeyPem, this.#list, network.plan);
    const list = next.digest === this.#list?.digest ? this.#list : next;
    this.#list = list;
    for (const session of nodes.sessions()) {
      const digest = this.#digestAt(session);
      const message = digest === undefined ? undefined : list.messageFor(digest);
      if (message === undefined) continue;
      session.outbox.request({ nodeList: message });
      this.#sent.set(session, list.digest);
      await nextTurn();
    }
  }

  /** The address comes from the node's own link, because any member can claim one in the gossip. */
  #listing(name: string): ListedNode | undefined {
    const { nodes, membership, network } = this.#deps;
    const { site, labels } = nodes.place(name) ?? {};
    if (site === undefined) return undefined;
    const reported = hostOf(nodes.reportedAddress(name));
    // A hello has gossip.advertise, which can be a name that isn't resolved yet.
    const isName = reported !== '' && isIP(reported) === 0;
    return {
      site,
      ...(labels && { labels }),
      host: isName ? hostOf(membership.member(name)?.address) : reported,
      ...network.listing(name),
    };
  }
}

/**
 * An address that several nodes have isn't translated to one of them, and its tunnel leads to one that is connected.
 * `isConnected`: undefined for a former name.
 */
function withoutSharedAddresses(
  listed: ReadonlyMap<string, ListedNode>,
  isConnected: (name: string) => boolean | undefined,
): Map<string, ListedNode> {
  const users = new Map<string, string[]>();
  for (const [name, { host }] of listed)
    if (isConnected(name) !== undefined) users.set(host, [...(users.get(host)?.slice(0, 1) ?? []), name]);
  return new Map(
    [...listed].map(([name, node]) => {
      if ((users.get(node.host)?.length ?? 0) < 2) return [name, node];
      const { site, labels, host, key } = node;
      return [name, { site, ...(labels && { labels }), host, ...(key && isConnected(name) && { key }) }];
    }),
  );
}

/** Empty if there is none. One node's invalid report must not stop the list. */
function hostOf(address = ''): string {
  try {
    return normalHost(parseAddress(address, 0).host).slice(0, 64);
  } catch {
    return '';
  }
}
