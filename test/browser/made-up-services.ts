import type { BackendView, ServiceMember, ServiceView } from '@shoal/common';
import { noticesOf } from './made-up-events.js';
import { balancers, gateways, siteOf, type Trouble } from './made-up-nodes.js';
import { figures, type MadeUpTraffic } from './made-up-traffic.js';

const minute = 60_000;
const failing: MadeUpTraffic = { perSecond: 31, errorRate: 0.2, failingFor: 4 * minute };

/** The services of a made-up cluster. `auth` has no access log. */
export function servicesOf(trouble: Trouble): readonly ServiceView[] {
  return [auth(), edge(trouble), shop(trouble)];
}

function trafficOf(node: string, trouble: Trouble): MadeUpTraffic {
  if (trouble === 'backend' && node === 'gw-10') return { perSecond: 0 };
  return trouble === 'backend' && node === 'gw-3' ? failing : { perSecond: 31, errorRate: 0.0004 };
}

function shop(trouble: Trouble): ServiceView {
  const nodes = gateways.map((node): ServiceMember => {
    const isOffline = trouble === 'backend' && node === 'gw-10';
    const hasErrors = trafficOf(node, trouble) === failing;
    return {
      ...{ node, site: siteOf(node), state: isOffline ? 'offline' : 'serving' },
      health: isOffline || hasErrors ? 'failing' : 'healthy',
      reason: isOffline ? 'other nodes can’t reach the host' : hasErrors ? '20 % of its requests fail' : '',
      since: isOffline ? Date.now() - 9 * minute : null,
      traffic: figures(trafficOf(node, trouble)),
    };
  });
  const backends = balancers.flatMap((balancerNode) =>
    gateways.map((node, index): BackendView => {
      const isDown = trouble === 'backend' && node === 'gw-10';
      const traffic = trafficOf(node, trouble);
      return {
        ...{ balancer: 'edge', balancerNode, address: `10.0.0.${index + 1}:8080`, node },
        ...{ state: isDown ? 'down' : 'up', connections: isDown ? 0 : 6 },
        isFailing: traffic === failing,
        traffic: figures({ ...traffic, perSecond: traffic.perSecond / 2 }),
      };
    }),
  );
  return {
    ...{ name: 'shop', blueprint: 'nginx@1.1.0', hasTraffic: true, nodes, backends },
    verdict: trouble === 'backend' ? 'failing' : 'healthy',
    serving: trouble === 'backend' ? { healthy: 8, failing: 1 } : { healthy: 10 },
    members: trouble === 'backend' ? { serving: 9, offline: 1 } : { serving: 10 },
    traffic: figures({ perSecond: 305, errorRate: trouble === 'backend' ? 0.021 : 0.0004 }),
    notices: noticesOf(trouble).filter(({ subject }) => subject.name === 'shop'),
  };
}

function edge(trouble: Trouble): ServiceView {
  const member = (node: string): ServiceMember => ({
    ...{ node, site: siteOf(node), state: 'serving', health: 'healthy', reason: '', since: null },
    traffic: figures({ perSecond: 152, errorRate: 0.0005 }),
  });
  return {
    ...{ name: 'edge', blueprint: 'haproxy@1.1.0', hasTraffic: true, members: { serving: 2 }, notices: [] },
    traffic: figures({ perSecond: 305, errorRate: 0.0005 }),
    ...{ verdict: 'healthy', serving: { healthy: 2 } },
    nodes: balancers.map(member),
    backends: shop(trouble).backends,
  };
}

function auth(): ServiceView {
  const traffic = figures({ perSecond: 0 });
  return {
    ...{ name: 'auth', blueprint: 'keycloak@1.1.0', hasTraffic: false, members: { serving: 1 }, notices: [] },
    ...{ traffic, backends: [], verdict: 'healthy', serving: { healthy: 1 } },
    nodes: [
      { node: 'gw-1', site: 'lisbon', state: 'serving', health: 'healthy', reason: '', since: null, traffic },
    ],
  };
}

/** Traffic by what the console asks for. */
export function groupsOf(input: URLSearchParams, trouble: Trouble): Readonly<Record<string, MadeUpTraffic>> {
  const total = { perSecond: 305, errorRate: trouble === 'backend' ? 0.021 : 0.0004, failingFor: 4 * minute };
  switch (input.get('by')) {
    case 'all':
      return { '': total };
    case 'node':
      return Object.fromEntries(gateways.map((node) => [node, trafficOf(node, trouble)]));
    case 'backend':
      return Object.fromEntries(
        gateways.map((node, index) => [`10.0.0.${index + 1}:8080`, trafficOf(node, trouble)]),
      );
    case 'route':
      return {
        '/orders/{id}': { perSecond: 170, latency: 0.02 },
        '/search': { perSecond: 90, latency: 0.08 },
        '/<script>alert(1)</script>\u202e': { perSecond: 1 },
        other: { perSecond: 44 },
      };
    case 'client':
      return {
        '192.0.2.0/24': { perSecond: 180 },
        '2001:db8::/48': { perSecond: 120 },
        other: { perSecond: 5 },
      };
    default:
      return { edge: total, shop: total };
  }
}
