import { memoizeByIdentity } from '../../base/memoize.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import type { Edge } from '../references/service-edges.js';
import { serviceGraph } from '../references/service-graph.js';
import type { ServiceSpec } from '../spec/spec.js';
import { textsOf } from '../template/template-texts.js';

/** Why the firewall admits one service to another. */
export interface Link {
  readonly from: string;
  readonly to: string;
  /** `helper`: it checks or extends the other, or brings clients to it. That says nothing about who the clients are. */
  readonly as: 'balancer' | 'caller' | 'helper';
  /** Those that the spec names. */
  readonly ports: readonly number[];
}

/** Blueprints that lead the programs on their nodes to the store that their parameter `service` names. */
export const clientKinds: readonly BlueprintKind[] = ['key-value-client', 'directory-client'];

/** The links that start at a service, by the graph's edges. */
export function linksFrom(from: string, content: SpecContent): Link[] {
  const graph = serviceGraph(content);
  const service = content.spec.services[from];
  const base = service?.extends;
  const edges = graph.from(from);
  const kind = kindOf(content.blueprints.get(service?.blueprint ?? ''));
  const roleOf = (edge: Edge): Link['as'] => {
    if (edge.kind === 'backend') return 'balancer';
    if (edge.reference !== undefined || clientKinds.includes(kind)) return 'caller';
    const others = edges.filter(({ to }) => to === edge.to);
    if (others.some((other) => other.kind === 'backend')) return 'balancer';
    const helps =
      edge.to === base || kind === 'ban-enforcer' || others.some((other) => other.kind === 'named');
    return helps ? 'helper' : 'caller';
  };
  const portsOf = ({ port, path, kind: edgeKind }: Edge): number[] => {
    const beside = path.slice(0, -1).reduce<unknown>((place, key) => Object(place)[key], service);
    return [port, edgeKind === 'backend' && Object(beside).checkPort].filter((one) => one > 0);
  };
  // A worker has its base's variables, so it uses what that needs.
  const inherited = base === undefined ? [] : [base, ...graph.from(base, 'needs').map(({ to }) => to)];
  return [
    ...edges.map((edge) => ({ from, to: edge.to, as: roleOf(edge), ports: portsOf(edge) })),
    ...inherited.map((to): Link => ({ from, to, as: 'helper', ports: [] })),
  ].filter(({ to }) => to !== from);
}

/** An address that a service has as text. */
export interface LiteralAddress {
  /** Lowercase, without brackets. */
  readonly host: string;
  readonly port: number;
}

const hostAndPort = /(?<![\w.-])(?:([\w.-]{1,253})|\[([\da-f:]{2,39})\]):(\d{2,5})(?![\w.])/gi;

/** Each `HOST:PORT` in a service's parameters: in variables, or in the files of an adopted load balancer. */
export const literalAddresses: (service: ServiceSpec) => readonly LiteralAddress[] = memoizeByIdentity(
  ({ params, perSite, perNode, tasks }: ServiceSpec) =>
    [...textsOf([params, perSite, perNode, tasks], [])].flatMap(({ text }) =>
      [...text.matchAll(hostAndPort)].map(([, name, v6 = '', port]) => ({
        host: (name ?? v6).toLowerCase(),
        port: Number(port),
      })),
    ),
);
