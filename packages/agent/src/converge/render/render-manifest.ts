import { mkdir } from 'node:fs/promises';
import {
  coded,
  exposedPorts,
  kindOfService,
  type ListeningPort,
  type Manifest,
  type ManifestService,
  mainPortIn,
  type PoolMemory,
  privateSources,
  withPrivateSources,
} from '@shoal/common';
import type { SupervisorKind } from '../../host/config.js';
import { StepError } from '../../host/step-error.js';
import type { SuppliedCredentials } from '../certificates/supplied.js';
import type { DigestOf } from '../files/file-digest.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { notReady } from '../proxy/call-proxy.js';
import { type LocalProxy, proxyStatuses } from '../proxy/local-proxy.js';
import { withProxySteps } from '../proxy/proxy-steps.js';
import { type ProxiesOn, type SizeOf, templateContext, templateMember } from '../template/context.js';
import { admittedAddresses, type ClosedPorts, firewallSteps } from './firewall.js';
import { RenderError, renderService } from './render-service.js';
import type { RenderedPools } from './rendered-pools.js';

type Pools = Pick<RenderedPools, keyof PoolMemory>;

/**
 * Renders all services of a manifest. Also creates their directories, because programs that validate a
 * configuration expect them. Throws StepFailed.
 */
export async function renderManifest(
  manifest: Manifest,
  facts: TemplateFacts,
  options: {
    readonly supervisor: SupervisorKind;
    readonly directoryOf: (service: string) => string;
    /** Where tasks record their runs. Default: in the service's directory. */
    readonly runsDirectory?: string;
    /** See the template context. */
    readonly keyedDigest?: DigestOf;
    readonly pools: Pools;
    readonly sizeOf: SizeOf;
    readonly proxiesOn: ProxiesOn;
    /** The cluster's CA for services, as PEM. Default: unknown. */
    readonly clusterCa?: string;
    /** A service's main port in the manifest in force. Default: unknown. */
    readonly portInForce?: (service: string) => number | undefined;
    /** The certificates and challenges of a service; default none. Throws StepFailed. */
    readonly suppliedOf?: (service: ManifestService) => Promise<SuppliedCredentials | undefined>;
  },
): Promise<readonly RenderedService[]> {
  const services: RenderedService[] = [];
  for (const service of manifest.services) {
    const directory = options.directoryOf(service.name);
    const supplied = await options.suppliedOf?.(service);
    const pools = withOwnNode(service.name, options.pools, facts, services);
    const own = { directory, pools, proxyStatus: proxyStatuses(service) };
    const context = templateContext(supplied?.service ?? service, facts, { ...options, ...own });
    try {
      const render = (one: ManifestService) => renderService(one, context, supplied, options.runsDirectory);
      const open = withProxies(service, facts, options.supervisor, options.clusterCa);
      // A container's ports follow from its rendered steps, and the rules must be among the steps of the digest.
      const ports = service.publicPorts && (await render(open)).ports;
      services.push(await render(withFirewall(open, facts, ports, options.portInForce?.(service.name))));
      await mkdir(directory, { recursive: true, mode: 0o700 });
    } catch (thrown) {
      throw StepFailed.of(service.name, thrown instanceof RenderError ? thrown.step : 'render', thrown);
    }
  }
  return services;
}

/** A proxy also asks nodes that are offline, so that it needs no agent when they return. Throws StepError. */
function withProxies(
  service: ManifestService,
  { members, enrolled }: TemplateFacts,
  supervisor: SupervisorKind,
  ca = '',
): ManifestService {
  if (ca === '' && service.addresses?.some(({ proxy }) => proxy?.tls))
    throw notReady(
      "the controller hasn't sent the cluster's CA, which its proxy needs to verify the database",
    );
  const hostsOf = ({ service: name, nodes }: LocalProxy) =>
    admittedAddresses({ nodes: [nodes], services: [name] }, members.map(templateMember), enrolled);
  const whole = withProxySteps(service, hostsOf, ca);
  if (whole !== service && supervisor !== 'systemd') throw new StepError(coded('proxy-needs-systemd', {}));
  return whole;
}

/**
 * The rules come first, so that the port is never open. The old version then still listens on `formerPort`, which stays
 * closed like the main port. Throws StepError on a host that can't enforce them.
 */
function withFirewall(
  service: ManifestService,
  { facts, members, enrolled, node }: TemplateFacts,
  ports: readonly ListeningPort[] = [],
  formerPort?: number,
): ManifestService {
  const { name, firewall, publicPorts = [], steps } = service;
  const internal = exposedPorts(kindOfService(service), ports).filter((port) => !publicPorts.includes(port));
  if (firewall === undefined && internal.length === 0) return service;
  if (facts['firewall'] === undefined) throw new StepError(coded('firewall-unavailable', {}));
  const admitted = (who: Parameters<typeof admittedAddresses>[0]): string[] =>
    withPrivateSources(
      admittedAddresses(who, members.map(templateMember), enrolled),
      privateSources(enrolled, node.name),
    );
  const main = mainPortIn(service.params);
  const withFormer = (closed: readonly number[]): readonly number[] =>
    formerPort && main && closed.includes(main) ? [...new Set([...closed, formerPort])] : closed;
  const groups: ClosedPorts[] = firewall
    ? [{ ports: withFormer(firewall.ports), addresses: admitted(firewall) }]
    : [];
  if (internal.length > 0)
    groups.push({
      ports: publicPorts.includes(formerPort ?? 0) ? internal : withFormer(internal),
      addresses: admitted({ nodes: ['all'], services: [] }),
      admitsContainers: true,
    });
  return { ...service, steps: [...firewallSteps(name, groups), ...steps] };
}

/**
 * A service that comes `earlier` is running when this one changes, but the gossip only shows that after the change.
 * Until then, this node stands in for its empty pool. Otherwise a new login or backend would answer 503.
 */
function withOwnNode(
  user: string,
  pools: Pools,
  facts: TemplateFacts,
  earlier: readonly RenderedService[],
): PoolMemory {
  return {
    took: (service, pool) => pools.took(service, pool, user),
    usesPort: (service, port) => pools.usesPort(service, port),
    last(service) {
      const known = pools.last(service);
      if (known?.length || !earlier.some(({ name }) => name === service)) return known;
      return facts.members
        .filter(({ name }) => name === facts.node.name)
        .map(templateMember)
        .map((own) => ({ ...own, services: { ...own.services, [service]: 'unknown' } }));
    },
  };
}
