import {
  type AnswersResult__Output,
  callName,
  formatAddress,
  groupBy,
  listed,
  type PopularPath__Output,
  parseAddress,
  sumOfWindows,
  type TrafficWindow,
} from '@shoal/common';
import { mergeSparse, noLatencies } from '@shoal/common/latency-buckets';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Topology } from './topology.js';

/** The requests that a service got on a node in a period, ms since the epoch. */
export interface Period {
  readonly node: string;
  readonly since: number;
  readonly until: number;
}

/** What nodes answered about a service's requests. */
export interface Reading {
  /** By node; those that nobody reported on are missing. */
  readonly windows: ReadonlyMap<string, TrafficWindow>;
  readonly paths: readonly PopularPath__Output[];
  /** Who saw them: `lb on edge`; empty: nobody. */
  readonly seenBy: string;
  /** Why the others didn't; empty: all did. */
  readonly gap: string;
}

/** What one node of a load balancer or a caller has seen. */
export interface SenderReading extends Reading {
  readonly sender: string;
  readonly node: string;
}

export interface NodeQuestionsDeps {
  readonly nodes: Pick<Nodes, 'places' | 'connection' | 'reportedAddress'>;
  readonly now: () => number;
}

/** So many nodes of a load balancer or a caller stand for all. */
const mostBalancers = 8;

/** Asks agents how services have answered. Agents keep that, so a new controller can go on where another one stopped. */
export class NodeQuestions {
  readonly #deps: NodeQuestionsDeps;

  constructor(deps: NodeQuestionsDeps) {
    this.#deps = deps;
  }

  /** From the logs of the service's load balancers, and of its callers' local proxies. Undefined if it has neither. */
  async atBalancers(
    topology: Topology,
    service: string,
    periods: readonly Period[],
    paths = false,
  ): Promise<Reading | undefined> {
    if (topology.httpPools(service).length === 0) return undefined;
    return joined(await this.bySender(topology, service, periods, paths));
  }

  /** The same for each node of those. */
  async bySender(
    topology: Topology,
    service: string,
    periods: readonly Period[],
    paths = false,
  ): Promise<SenderReading[]> {
    const logs = groupBy(topology.httpPools(service), ({ balancer, isCall }) =>
      isCall ? callName(balancer, service) : balancer,
    );
    const asked = [...logs].flatMap(([log, pools]) => {
      const sender = pools[0]?.balancer ?? '';
      const ports = topology.memberPorts(pools);
      const backends = periods.flatMap((period) =>
        ports.flatMap((port) => this.#backend(period.node, port).map((backend) => ({ ...period, backend }))),
      );
      return this.chosen(topology, sender).map(async (node) => {
        const reading = await this.#ask(node, sender, backends, paths, log);
        return { ...reading, sender, node, paths: reading.paths.filter(({ port }) => ports.includes(port)) };
      });
    });
    return Promise.all(asked);
  }

  /** From the service's own logs. */
  async atNodes(service: string, periods: readonly Period[], paths = false): Promise<Reading> {
    const asked = periods.map((one) => this.#ask(one.node, service, [{ ...one, backend: '' }], paths));
    return joined(await Promise.all(asked));
  }

  /** Whether a node's agent answers now. A host without power stays connected for a while. */
  async answers(node: string): Promise<boolean> {
    const session = this.#deps.nodes.connection(node);
    if (session === null) return false;
    return (await session.ask.request('answers', {}).catch(() => undefined)) !== undefined;
  }

  /** The nodes that stand for all of a service: connected ones first. */
  chosen(topology: Topology, service: string): string[] {
    const { nodes } = this.#deps;
    const all = topology.nodesOf(service, nodes.places()).map(({ name }) => name);
    const able = all.filter((name) => nodes.connection(name) !== null);
    return (able.length > 0 ? able : all).slice(0, mostBalancers);
  }

  #backend(node: string, port: number): string[] {
    const address = this.#deps.nodes.reportedAddress(node);
    if (!address) return [];
    const { host } = parseAddress(address, 0);
    return [formatAddress({ host, port })];
  }

  async #ask(
    node: string,
    service: string,
    periods: readonly (Period & { readonly backend: string })[],
    paths: boolean,
    log = service,
  ): Promise<Reading> {
    const session = this.#deps.nodes.connection(node);
    const nothing = (gap: string): Reading => ({ windows: new Map(), paths: [], seenBy: '', gap });
    if (session === null) return nothing(`${node}, which runs ${service}, isn't connected`);
    const now = this.#deps.now();
    const ago = (at: number): number => Math.min(Math.max(0, Math.round(now - at)), 3_600_000);
    const asked = periods.map((one) => ({ ...one, sinceMsAgo: ago(one.since), untilMsAgo: ago(one.until) }));
    const result = await session.ask
      .request('answers', { service: log, periods: asked, paths })
      .catch(() => undefined);
    if (result === undefined) return nothing(`${node}, which runs ${service}, didn't answer`);
    if (result.windows.length < periods.length)
      return nothing(`${service} has no ${log === service ? 'access log' : 'log of its calls'} on ${node}`);
    const windows = result.windows.map(
      (window, index) => [periods[index]?.node ?? '', windowOf(window)] as const,
    );
    return { windows: byNode(windows), paths: result.paths, seenBy: `${service} on ${node}`, gap: '' };
  }
}

function windowOf({
  buckets,
  bucketCounts,
  ...counts
}: AnswersResult__Output['windows'][number]): TrafficWindow {
  const latency = noLatencies();
  mergeSparse(latency, { buckets, bucketCounts });
  return { ...counts, latency };
}

function byNode(windows: readonly (readonly [string, TrafficWindow])[]): Map<string, TrafficWindow> {
  const sums = new Map<string, TrafficWindow>();
  for (const [node, window] of windows) {
    const known = sums.get(node);
    sums.set(node, known === undefined ? window : sumOfWindows([known, window], 'side by side'));
  }
  return sums;
}

function joined(readings: readonly Reading[]): Reading {
  const texts = (key: 'seenBy' | 'gap'): string[] => readings.map((one) => one[key]).filter(Boolean);
  return {
    windows: byNode(readings.flatMap(({ windows }) => [...windows])),
    paths: readings.flatMap(({ paths }) => paths),
    seenBy: listed(texts('seenBy'), 2),
    gap: listed(texts('gap'), 2, '; '),
  };
}
