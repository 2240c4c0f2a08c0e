import { getOrAdd, isMapping, jsonObject, servicesOfTags } from '@shoal/common';
import type { Gossip } from '@shoal/gossip';
import { allowance } from './allowance.js';

/** What clients have asked of one limit on this node, including the requests that it refused. */
export interface LimitUse {
  readonly key: string;
  readonly limit: number;
  readonly perSecond: number;
}

interface Demands {
  /** By the monotonic clock, ms. */
  readonly at: number;
  readonly byKey: ReadonlyMap<string, number>;
}

/** Starts each message. Serf's messages start with a byte below 16. */
const prefix = Buffer.from('limits/1 ');
/** Load balancers report twice a second while they are used. A node that is silent this long has no demand, or is gone. */
const freshMs = 1600;
/** Demands that add up to less than this share of a limit over all nodes aren't sent. */
const negligible = 0.05;

/** Shares what clients ask of each limit with the other nodes of a load balancer, over the gossip's port. */
export class SharedLimits {
  readonly #monotonic: () => number;
  /** By service, and there by node. */
  readonly #demands = new Map<string, Map<string, Demands>>();
  #gossip: Pick<Gossip, 'on' | 'send' | 'members' | 'self' | 'maxMessageBytes'> | undefined;

  constructor(monotonic: () => number = () => performance.now()) {
    this.#monotonic = monotonic;
  }

  /** Call this for each new member, before it joins. Undefined: it is about to stop. */
  use(gossip: Gossip | undefined): void {
    this.#gossip = gossip;
    gossip?.on('message', ({ body }) =>
      this.#receive(Buffer.from(body.buffer, body.byteOffset, body.length)),
    );
  }

  /** Takes a load balancer's report, and returns the rate that it may admit for each of `uses`. */
  report(service: string, uses: readonly LimitUse[]): number[] {
    const at = this.#monotonic();
    const nodes = getOrAdd(this.#demands, service, () => new Map());
    for (const [node, demands] of nodes) if (at - demands.at > freshMs) nodes.delete(node);
    // Half a second has too few requests to go by.
    const before = nodes.get('')?.byKey;
    const own = uses.map((use) => ({ ...use, perSecond: (use.perSecond + (before?.get(use.key) ?? 0)) / 2 }));
    nodes.set('', { at, byKey: new Map(own.map(({ key, perSecond }) => [key, perSecond])) });
    this.#send(service, own);
    const others = [...nodes].flatMap(([node, { byKey }]) => (node === '' ? [] : byKey));
    return uses.map(({ key, limit }) =>
      allowance(
        limit,
        others.flatMap((byKey) => byKey.get(key) ?? []),
      ),
    );
  }

  #send(service: string, uses: readonly LimitUse[]): void {
    const gossip = this.#gossip;
    if (gossip === undefined) return;
    const peers = gossip
      .members()
      .filter(({ self, state }) => !self && (state === 'alive' || state === 'suspect'))
      .filter(({ tags }) => tags['svc']?.includes('+') || Object.hasOwn(servicesOfTags(tags), service));
    const notable = uses.filter(({ limit, perSecond }) => perSecond * peers.length >= negligible * limit);
    if (notable.length === 0) return;
    const demands = Object.fromEntries(
      notable.map(({ key, perSecond }) => [key, Math.ceil(perSecond * 10) / 10]),
    );
    const body = Buffer.concat([
      prefix,
      Buffer.from(JSON.stringify({ from: gossip.self.name, service, demands })),
    ]);
    // The next report makes up for a failure.
    for (const { name } of peers)
      gossip.send(name, body, { reliable: body.length > gossip.maxMessageBytes }).catch(() => undefined);
  }

  #receive(body: Buffer): void {
    if (!body.subarray(0, prefix.length).equals(prefix)) return;
    const { from, service, demands } = jsonObject(body.toString('utf8', prefix.length)) ?? {};
    if (typeof from !== 'string' || from === '' || !isMapping(demands)) return;
    const byKey = new Map(
      Object.entries(demands).map(([key, rate]) => [key, Math.max(0, Number(rate) || 0)]),
    );
    getOrAdd(this.#demands, String(service), () => new Map()).set(from, { at: this.#monotonic(), byKey });
  }
}
