import { mkdir } from 'node:fs/promises';
import { coded, type Manifest, type ManifestService, originalNameIn, type PoolMemory } from '@shoal/common';
import type { SupervisorKind } from '../../host/config.js';
import { StepError } from '../../host/step-error.js';
import { serviceHosts } from '../../membership/service-hosts.js';
import type { SuppliedCredentials } from '../certificates/supplied.js';
import type { DigestOf } from '../files/file-digest.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { notReady } from '../proxy/call-proxy.js';
import { type LocalProxy, proxyStatuses } from '../proxy/local-proxy.js';
import { withProxySteps } from '../proxy/proxy-steps.js';
import { type ProxiesOn, type SizeOf, templateContext, templateMember } from '../template/context.js';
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
    /** The certificates and challenges of a service; default none. Throws StepFailed. */
    readonly suppliedOf?: (service: ManifestService) => Promise<SuppliedCredentials | undefined>;
  },
): Promise<readonly RenderedService[]> {
  const services: RenderedService[] = [];
  for (const service of manifest.services) {
    const directory = options.directoryOf(originalNameIn(service));
    const supplied = await options.suppliedOf?.(service);
    const pools = withOwnNode(service.name, options.pools, facts, services);
    const own = { directory, pools, proxyStatus: proxyStatuses(service) };
    const context = templateContext(supplied?.service ?? service, facts, { ...options, ...own });
    try {
      const whole = withProxies(service, facts, options.supervisor, options.clusterCa);
      services.push(await renderService(whole, context, supplied, options.runsDirectory));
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
    serviceHosts(name, [nodes], members.map(templateMember), enrolled);
  const whole = withProxySteps(service, hostsOf, ca);
  if (whole !== service && supervisor !== 'systemd') throw new StepError(coded('proxy-needs-systemd', {}));
  return whole;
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
