// What plans and the status say about `adminNetworks`.

import { isDeepStrictEqual } from 'node:util';
import { memoizeByIdentity } from '../../base/memoize.js';
import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { serviceGraph } from '../references/service-graph.js';
import { nobody, withoutImpliedRoutes } from '../routing/admin-routes.js';
import { applicationRoutes } from '../routing/routes.js';
import { type BalancerParams, isGuarded, levelsOf, type VirtualHost } from '../routing/sites.js';
import { type AdminAccess, adminAccessOf, backendsTo, takesAllowRule } from './admin-networks.js';
import { balancerParamsOf } from './balancers.js';
import type { RuleBypass } from './rule-bypasses.js';

/** A virtual host with a route to an identity server. */
export interface AdminEntrance {
  readonly balancer: string;
  readonly params: BalancerParams;
  readonly site: VirtualHost;
}

function variantsOf({ spec, blueprints }: SpecContent): Omit<AdminEntrance, 'site'>[] {
  return Object.entries(spec.services).flatMap(([balancer, service]) =>
    balancerParamsOf({ spec: { services: { [balancer]: service } }, blueprints }).map((params) => ({
      balancer,
      params,
    })),
  );
}

/** Of all load balancers. */
export function adminEntrances(access: AdminAccess, content: SpecContent): AdminEntrance[] {
  return variantsOf(content).flatMap(({ balancer, params }) => {
    const backends = backendsTo(access, params);
    return (params.sites ?? [])
      .filter((site) =>
        applicationRoutes(site).some(({ shares }) => shares.some(([name]) => backends.includes(name))),
      )
      .map((site) => ({ balancer, params, site }));
  });
}

/** Whether `adminNetworks` has given it a rule. */
export function limitsAdmins({ site }: AdminEntrance): boolean {
  return (site.routes ?? []).some(({ implied }) => implied);
}

/** For people. */
export function adminNetworksWords(networks: readonly string[]): string {
  const words: Readonly<Record<string, string>> = {
    private: 'private addresses',
    nodes: "the cluster's nodes",
  };
  return listed(
    networks.map((one) => words[one] ?? one),
    8,
  );
}

/** A sentence for each identity server whose administration gets other clients. Both have what they imply. */
export function adminAccessChanges(running: SpecContent | undefined, next: SpecContent): string[] {
  const limitsIn = (content: SpecContent) =>
    new Map(
      adminAccessOf(content).map((access) => [
        access.service,
        adminEntrances(access, content).some(limitsAdmins) ? access.networks : undefined,
      ]),
    );
  const before = running && limitsIn(running);
  return [...limitsIn(next)].flatMap(([service, networks]) => {
    if (isDeepStrictEqual(before?.get(service), networks)) return [];
    const clients = networks
      ? `only answer ${adminNetworksWords(networks)}`
      : 'no longer be limited by adminNetworks';
    return `The admin console and the realm master of ${service} will ${clients}`;
  });
}

/** Where `adminNetworks` can't be enforced, or does more than it should. `content` has what it implies. */
export const adminAccessWarnings: (content: SpecContent) => readonly RuleBypass[] = memoizeByIdentity(
  (content) =>
    adminAccessOf(content).flatMap((access) => {
      const { service, networks } = access;
      if (networks === undefined) return [];
      const open = openWays(access, content).map(
        ([way, remedy]) =>
          `Shoal can't enforce adminNetworks of ${service} ${way}. ${remedy}. To accept that, set "adminNetworks: [all]"`,
      );
      const effects = adminEntrances(access, content)
        .filter(limitsAdmins)
        .flatMap((one) => sideEffects(service, one));
      return [...new Set([...open, ...effects])].map((text) => ({ service, text }));
    }),
);

function openWays(access: AdminAccess, content: SpecContent): (readonly [way: string, remedy: string])[] {
  const { service, params } = access;
  const { spec, blueprints } = content;
  const { publicPorts, reachableFrom } = spec.services[service] ?? {};
  const block = 'Limit /admin and /realms/master there';
  const useSite = 'Use a virtual host instead';
  const isDirect =
    reachableFrom === 'all' ||
    publicPorts?.some((port) => port === params['listenPort']) ||
    (Array.isArray(params['trustedProxies']) && params['trustedProxies'].length > 0);
  const proxies = serviceGraph(content)
    .to(service, 'backend')
    .filter(({ from }) => {
      const blueprint = blueprints.get(spec.services[from]?.blueprint ?? '');
      return ['load-balancer', 'gateway', 'other'].includes(kindOf(blueprint)) && !takesAllowRule(blueprint);
    });
  return [
    ...(isDirect
      ? [
          [
            "for clients that don't pass the cluster's load balancers",
            'Limit /admin and /realms/master in your own load balancer',
          ] as const,
        ]
      : []),
    ...proxies.map(({ from }) => [`on ${from}, whose blueprint has no access rules`, block] as const),
    ...variantsOf(content).flatMap(({ balancer, params: own }) => {
      const backends = backendsTo(access, own);
      const ports = (own.tcp ?? []).filter((one) =>
        levelsOf(one).some(({ backend = '' }) => backends.includes(backend)),
      );
      const isFallback = [own, ...(own.paths ?? [])].some((one) => one.service === service);
      return [
        ...ports.map(({ listenPort }) => [`on TCP port ${listenPort} of ${balancer}`, useSite] as const),
        ...(isFallback ? [[`for the parameters service and paths of ${balancer}`, useSite] as const] : []),
      ];
    }),
  ];
}

function sideEffects(service: string, { balancer, params, site }: AdminEntrance): string[] {
  const closed = (site.routes ?? []).find(({ implied, allow }) => implied && allow?.join() === nobody);
  const losesUsers = params.trustUserHeaders === true && !withoutImpliedRoutes(params).sites?.some(isGuarded);
  return [
    ...(closed
      ? [
          `Nobody can reach ${site.hosts[0]}${closed.path ?? '/'}, because no network is in both its rule allow and adminNetworks of ${service}`,
        ]
      : []),
    ...(losesUsers
      ? [
          `trustUserHeaders of ${balancer} has no effect, because adminNetworks of ${service} gives it access rules. Give ${service} a load balancer of its own`,
        ]
      : []),
  ];
}
