import {
  getOrAdd,
  isNodeList,
  listed,
  type NodeView,
  plainText,
  runsOn,
  type ServiceSpec,
  type TopologyEdge,
  type TopologyVertex,
} from '@shoal/common';
import { nodesByAddress } from '../../fleet/nodes/nodes-by-address.js';
import type { Link, Listener, Wiring } from './wiring.js';

/** A vertex of the map, without its state. */
export interface Vertex extends Pick<TopologyVertex, 'id' | 'kind' | 'name' | 'detail'> {
  readonly edges: Map<Vertex, TopologyEdge['kind']>;
  /** Only for services. */
  readonly wiring?: Wiring;
  /** Only outside the cluster: how many servers the spec lists. */
  readonly servers?: number;
  /** Only for entries: where the load balancer sends their requests. */
  readonly backends?: Set<Vertex>;
}

/** A vertex that is a service of the spec. */
export type ServiceVertex = Vertex & { readonly wiring: Wiring };

/** What is at an address. */
export interface Server {
  readonly vertex: Vertex;
  /** Undefined: it is no node of the cluster. */
  readonly node: string | undefined;
}

type Node = Pick<NodeView, 'name' | 'site' | 'labels' | 'address'>;

/** Which entries, services and outside servers there are, and what each of them uses. */
export class Graph {
  readonly vertices: Map<string, Vertex> = new Map();
  /** By name. */
  readonly services: Map<string, ServiceVertex> = new Map();
  readonly #nodes: ReadonlyMap<string, Node>;
  readonly #nodeAt: (address: string) => string | undefined;
  /** By node. */
  readonly #placed = new Map<string, ServiceVertex[]>();
  /** By sender and address; for servers with a host name also by sender and port. */
  readonly #outside = new Map<string, Set<Vertex>>();
  readonly #pools = new Set<string>();
  readonly #hosts = new Map<string, Listener>();

  constructor(wirings: ReadonlyMap<string, Wiring>, nodes: readonly Node[]) {
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    this.#nodeAt = nodesByAddress(nodes);
    for (const [name, wiring] of wirings) this.#addService(name, wiring);
    for (const service of this.services.values()) {
      for (const link of service.wiring.links)
        for (const target of this.#resolve(service, link)) connect(service, target, link.kind);
    }
    const inner = new Set([...this.services.values()].flatMap(backendsOf));
    for (const service of this.services.values()) this.#addEntries(service, inner.has(service));
  }

  /** The names of the nodes that should run a service. */
  nodesOf({ nodes }: ServiceSpec): readonly string[] {
    if (isNodeList(nodes)) return nodes;
    return [...this.#nodes.values()].filter((node) => runsOn({ nodes }, node)).map(({ name }) => name);
  }

  /** Finds the server that a service on a node was seen to use, and adds the edge if the spec doesn't show it. */
  observe(sender: ServiceVertex, senderNode: string, address: string): Server {
    const server = this.serverAt(address, sender, senderNode) ?? {
      vertex: this.#outsideAt(sender, address),
      node: undefined,
    };
    if (sender.edges.get(server.vertex) === 'needs') sender.edges.delete(server.vertex);
    connect(sender, server.vertex, 'http');
    return server;
  }

  /** The service that listens at `host:port`. A loopback address needs `senderNode`. */
  serverAt(address: string, sender?: ServiceVertex, senderNode?: string): Server | undefined {
    const [host, port] = splitAddress(address);
    const isLocal = ['127.0.0.1', 'localhost', '[::1]'].includes(host);
    const node = (isLocal ? senderNode : undefined) ?? this.#nodeAt(address) ?? this.#nodes.get(host)?.name;
    if (node === undefined) return undefined;
    const placed = this.#placed.get(node) ?? [];
    const vertex =
      placed.find(({ wiring }) => wiring.mainPort === port) ??
      placed.find(({ name }) => this.#pools.has(`${name} ${port}`)) ??
      placed.find(({ wiring }) => wiring.ports.includes(port)) ??
      (sender && this.#movedAway(sender, port));
    return vertex && { vertex, node };
  }

  /** The last minute can have requests to an instance that the spec no longer has. */
  #movedAway({ wiring: { pools } }: ServiceVertex, port: number): Vertex | undefined {
    const [only, other] = new Set(pools.filter((pool) => pool.port === port).map(({ service }) => service));
    return other === undefined ? this.services.get(only ?? '') : undefined;
  }

  #addService(name: string, wiring: Wiring): void {
    const detail = wiring.blueprint?.name ?? wiring.spec.blueprint;
    const vertex = { id: `service:${name}`, kind: kindOf(wiring), name, detail, edges: new Map(), wiring };
    this.vertices.set(vertex.id, vertex);
    this.services.set(name, vertex);
    for (const node of this.nodesOf(wiring.spec)) getOrAdd(this.#placed, node, () => []).push(vertex);
    for (const { service, port } of wiring.pools) this.#pools.add(`${service} ${port}`);
    for (const listener of wiring.listeners)
      for (const host of listener.hosts) this.#hosts.set(host, listener);
  }

  /** The HTTP port of a load balancer behind another one is no entry. */
  #addEntries(service: ServiceVertex, isInner: boolean): void {
    const { listeners, forwardsRequests, mainPort, links } = service.wiring;
    const own: Listener = { hosts: [], port: mainPort, kind: 'http', links };
    for (const listener of listeners.length === 0 && forwardsRequests ? [own] : listeners) {
      const [name = portName(listener), ...aliases] = listener.hosts;
      if (isInner && listener.kind === 'http' && listener.hosts.length === 0) continue;
      const id = `entry:${service.name}:${name}`;
      const entry = getOrAdd(this.vertices, id, (): Vertex => {
        const edges = new Map([[service, listener.kind]]);
        return { id, kind: 'entry', name, detail: aliases.join(', '), edges, backends: new Set() };
      });
      for (const target of listener.links.flatMap((link) => this.#resolve(service, link)))
        entry.backends?.add(target);
    }
  }

  #resolve(sender: ServiceVertex, { to, kind, isGuess }: Link): Vertex[] {
    if ('service' in to) return [this.services.get(to.service) ?? []].flat();
    const [node] = this.nodesOf(sender.wiring.spec);
    const outside: string[] = [];
    const inside = to.addresses.flatMap((address) => {
      const vertex = this.serverAt(address, undefined, node)?.vertex;
      if (vertex !== undefined)
        return isGuess && vertex.kind === 'balancer' && !isTcpPort(vertex, address) ? [] : vertex;
      const site = kind === 'auth' ? this.#hosts.get(splitAddress(address)[0]) : undefined;
      if (site === undefined) outside.push(address);
      return site?.links.flatMap((link) => ('service' in link.to ? this.#resolve(sender, link) : [])) ?? [];
    });
    if (isGuess || outside.length === 0) return inside;
    const vertex = this.#external(outside.join(), outside);
    for (const address of outside) {
      const [host, port] = splitAddress(address);
      const key = /^[\d.]+$|^\[/.test(host) ? address : port;
      getOrAdd(this.#outside, `${sender.name} ${key}`, () => new Set()).add(vertex);
    }
    return [...inside, vertex];
  }

  /** Logs have IP addresses where the spec has host names. All servers that can't be told apart share a vertex. */
  #outsideAt({ name }: Vertex, address: string): Vertex {
    const [exact] = this.#outside.get(`${name} ${address}`) ?? [];
    const [named, other] = this.#outside.get(`${name} ${splitAddress(address)[1]}`) ?? [];
    return (
      exact ?? (other ? undefined : named) ?? this.#external(`behind ${name}`, [`Other servers of ${name}`])
    );
  }

  #external(key: string, [first = '', ...others]: readonly string[]): Vertex {
    const id = `external:${key}`;
    return getOrAdd(
      this.vertices,
      id,
      (): Vertex => ({
        id,
        kind: 'external',
        name: plainText(first),
        detail: listed(others, 2),
        servers: others.length + 1,
        edges: new Map(),
      }),
    );
  }
}

/** Where a vertex passes its clients' requests on to. */
export function backendsOf({ edges }: Vertex): Vertex[] {
  return [...edges].flatMap(([target, kind]) => (kind === 'needs' ? [] : target));
}

/** Whether an edge leads through a local proxy. */
export function isCalled({ wiring }: Vertex, target: Vertex): boolean {
  return target.wiring !== undefined && wiring?.called.has(target.name) === true;
}

function connect(from: Vertex, to: Vertex, kind: TopologyEdge['kind']): void {
  if (from !== to && !from.edges.has(to)) from.edges.set(to, kind);
}

/** An application often knows the HTTP address of its own load balancer without using it. */
function isTcpPort({ wiring }: Vertex, address: string): boolean {
  return (
    wiring?.listeners.some(({ kind, port }) => kind === 'tcp' && port === splitAddress(address)[1]) ?? false
  );
}

function portName({ kind, port }: Listener): string {
  return port === undefined ? 'Clients' : `${kind === 'tcp' ? 'TCP port' : 'Port'} ${port}`;
}

function splitAddress(address: string): [host: string, port: number] {
  const colon = address.lastIndexOf(':');
  return [address.slice(0, colon), Number(address.slice(colon + 1))];
}

function kindOf({ forwardsRequests, blueprint }: Wiring): Vertex['kind'] {
  const { health, peers } = blueprint ?? {};
  if (health?.primary ?? peers?.quorum ?? peers?.certificate) return 'database';
  return forwardsRequests ? 'balancer' : 'service';
}
