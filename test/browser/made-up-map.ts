import type { Notice, TopologyEdge, TopologyInstance, TopologyVertex, TopologyView } from '@shoal/common';
import { groupBy } from '@shoal/common/words';
import { balancers, gateways, type Trouble } from './made-up-nodes.js';
import { figures } from './made-up-traffic.js';

const numbered = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}-${index + 1}`);

function countBy(names: readonly string[]): Record<string, number> {
  return Object.fromEntries([...groupBy(names, (name) => name)].map(([name, same]) => [name, same.length]));
}

/** Builds a topology. Services are given by their names. */
export class MadeUpMap {
  readonly #vertices = new Map<string, Omit<TopologyVertex, 'counts'>>();
  readonly #edges: TopologyEdge[] = [];
  readonly #faults: TopologyView['faults'][number][] = [];

  service(name: string, kind: TopologyVertex['kind'], detail: string, nodes: readonly string[]): this {
    const instances = nodes.map(
      (node, index): TopologyInstance => ({
        ...{ node, state: 'serving', health: 'healthy', reason: '' },
        ...(kind === 'database' && index === 0 && { primary: true }),
      }),
    );
    this.#vertices.set(name, { id: `service:${name}`, kind, name, detail, health: 'healthy', instances });
    return this;
  }

  host(name: string, balancer: string, backend: string, perSecond: number): this {
    const [id, backends] = [`entry:${name}`, [`service:${backend}`]];
    this.#vertices.set(name, {
      id,
      kind: 'entry',
      name,
      detail: '',
      health: 'healthy',
      instances: [],
      backends,
    });
    return this.link(name, balancer, perSecond);
  }

  /** Without `perSecond`, nothing measures it. */
  link(from: string, to: string, perSecond?: number, errorRate = 0): this {
    const ends = { from: this.#get(from).id, to: this.#get(to).id };
    if (perSecond === undefined) this.#edges.push({ ...ends, kind: 'needs' });
    else this.#edges.push({ ...ends, kind: 'http', traffic: figures({ perSecond, errorRate }) });
    return this;
  }

  instance(service: string, node: string, change: Partial<TopologyInstance>): this {
    const vertex = this.#get(service);
    const instances = vertex.instances.map((one) => (one.node === node ? { ...one, ...change } : one));
    this.#vertices.set(service, { ...vertex, instances });
    return this;
  }

  refusal(service: string, caller: string, node: string): this {
    const who = { client: `${caller} on ${node}`, caller, node, isInternet: false };
    const remedy = `in services.${caller}, add to needs: [${service}]`;
    const refused = [{ ...who, port: 'port 5432', outcome: 'refused', lastAt: Date.now(), remedy } as const];
    this.#vertices.set(service, { ...this.#get(service), refused });
    return this;
  }

  fault(service: string, node: string, text: string, affected: readonly string[] = []): this {
    const mark = (name: string, health: TopologyVertex['health']) => {
      this.#vertices.set(name, { ...this.#get(name), health });
      return this.#get(name).id;
    };
    const notice: Notice = {
      ...{ code: 'backend-errors', severity: 'critical', text, at: Date.now(), actions: [] },
      subject: { kind: 'service', name: service },
    };
    this.#faults.push({
      ...{ notice, logs: { service, node }, vertices: [mark(service, 'failing')] },
      affected: affected.map((name) => mark(name, 'affected')),
    });
    return this.instance(service, node, { health: 'failing', reason: text });
  }

  view(): TopologyView {
    const vertices = [...this.#vertices.values()].map(({ instances, ...vertex }): TopologyVertex => {
      const rollouts = instances.flatMap(({ rollout }) => rollout ?? []);
      return {
        ...vertex,
        counts: countBy(instances.map(({ health }) => health)),
        instances: instances.filter(({ health }) => instances.length <= 12 || health !== 'healthy'),
        ...(rollouts.length > 0 && { rollout: countBy(rollouts) }),
      };
    });
    return { vertices, edges: this.#edges, faults: this.#faults };
  }

  #get(name: string): Omit<TopologyVertex, 'counts'> {
    const vertex = this.#vertices.get(name);
    if (vertex === undefined) throw new Error(`The made-up map has no ${name}.`);
    return vertex;
  }
}

function harbor(perSecond: number, errorRate: number): MadeUpMap {
  return new MadeUpMap()
    .service('edge', 'balancer', 'haproxy', balancers)
    .service('shop', 'service', 'nginx', gateways)
    .service('auth', 'service', 'keycloak', ['gw-1'])
    .host('shop.example', 'edge', 'shop', perSecond)
    .host('login.example', 'edge', 'auth', 4)
    .link('edge', 'shop', perSecond, errorRate)
    .link('edge', 'auth', 4);
}

/** The map of `madeUpCluster`. */
export function topologyOf(trouble: Trouble): TopologyView {
  if (trouble === 'none') return harbor(305, 0).view();
  const text = 'shop on gw-3 answers 20% of its requests with an error';
  return harbor(305, 0.021).fault('shop', 'gw-3', text, ['edge', 'shop.example']).view();
}

/** Two host names, a balancer, two services and their database. */
export function smallMap(perSecond = 305, errorRate = 0): MadeUpMap {
  return harbor(perSecond, errorRate)
    .service('db', 'database', 'postgresql', numbered('db', 3))
    .link('shop', 'db')
    .link('auth', 'db');
}

/** 100 services on 500 nodes. `app-N` has the host names `www-M.app-N.example`, 1,020 in all. */
export function hugeMap(): MadeUpMap {
  const map = new MadeUpMap();
  const nodes = numbered('node', 500);
  for (const name of numbered('edge', 3)) map.service(name, 'balancer', 'haproxy', nodes.slice(0, 4));
  for (const name of numbered('db', 11)) map.service(name, 'database', 'postgresql', nodes.slice(4, 7));
  for (const [index, name] of numbered('app', 85).entries()) {
    const balancer = `edge-${(index % 3) + 1}`;
    map.service(name, 'service', 'app', nodes.slice(index * 5, index * 5 + 10));
    map.link(balancer, name, 24).link(name, `db-${(index % 11) + 1}`);
    for (const host of numbered('www', 12)) map.host(`${host}.${name}.example`, balancer, name, 2);
  }
  return map.service('exporter', 'service', 'app', nodes);
}
