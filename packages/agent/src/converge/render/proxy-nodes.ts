import { type NodeSelector, runsOn } from '@shoal/common';
import type { EnrolledNodes } from '../../membership/enrolled.js';
import type { ProxyNode } from '../model/state.js';

/** What finding a service's load balancers needs. */
export interface ProxyQuery {
  /** Where the spec places them. */
  readonly selectors: readonly NodeSelector[];
  /** The living members. */
  readonly members: readonly ProxyNode[];
  /** The nodes that templates last received. */
  readonly known: readonly ProxyNode[];
  /** Limits the known nodes. Absent: this node has no list. */
  readonly enrolled?: EnrolledNodes | undefined;
  /** By `Clock.elapsed`. */
  readonly now: number;
}

/** A node that is offline this long, in milliseconds, isn't expected back. */
export const goneMs: number = 24 * 60 * 60_000;

/**
 * Decides which nodes are load balancers of a service. This depends on the spec and not on what is running,
 * so services don't reload when a load balancer crashes, restarts or is drained. Only one that is offline for
 * a day, or was removed from the cluster, is dropped.
 */
export class ProxyNodes {
  readonly #awaySince = new Map<string, number>();

  ask({ selectors, members, known, enrolled, now }: ProxyQuery): ProxyNode[] {
    const isMeant = (node: ProxyNode) => selectors.some((nodes) => runsOn({ nodes }, node));
    const living = new Set(members.map(({ name }) => name));
    for (const name of living) this.#awaySince.delete(name);
    const listed = known.flatMap((node) => {
      const present = enrolled === undefined ? node : enrolled.get(node.name);
      return present?.host ? { name: node.name, ...present } : [];
    });
    const away = listed.filter((node) => !living.has(node.name) && isMeant(node) && !this.#isGone(node, now));
    return [...members.filter(isMeant), ...away].map(({ name, site, labels, host }) => ({
      name,
      site,
      ...(labels && { labels }),
      host,
    }));
  }

  #isGone({ name }: ProxyNode, now: number): boolean {
    const since = this.#awaySince.get(name) ?? now;
    this.#awaySince.set(name, since);
    return now - since >= goneMs;
  }
}

/** What templates see: the unique addresses, sorted. */
export function proxyAddresses(nodes: readonly ProxyNode[]): string[] {
  return [...new Set(nodes.map(({ host }) => host))].sort();
}
