import type { Manifest, ManifestService } from '@shoal/common';
import { privateSources, withPrivateSources } from '@shoal/common';
import type { SecretStore, SecretValue } from '../../trust/secrets/secret-store.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { DryRunCredentials } from '../certificates/service-supply.js';
import type { HostAccess } from '../context/host-access.js';
import { withFollowed } from '../follow/followed.js';
import type { HostAddresses } from '../follow/host-addresses.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState, ProxyNode } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import type { ProxiesOn, SizeOf } from '../template/context.js';
import { type Conflict, conflictsOf } from './conflicts.js';
import { ProxyNodes, proxyAddresses } from './proxy-nodes.js';
import { renderManifest } from './render-manifest.js';
import { RenderedPools } from './rendered-pools.js';
import { ServiceSizes } from './service-sizes.js';
import { chosenPrimaries, withAddresses } from './with-addresses.js';

/** What a manifest requires on this host now. */
export interface Rendering {
  readonly services: readonly RenderedService[];
  /** The service pools that templates received. */
  readonly pools: ConvergeState['pools'];
  /** Whether a service may depend on one of these pools. */
  readonly usesPool: (service: string, pool: string) => boolean;
  /** The ports that load balancers use. */
  readonly ports: ConvergeState['ports'];
  /** The service sizes that templates received. */
  readonly sizes: ConvergeState['sizes'];
  /** The load balancer nodes whose addresses templates received. */
  readonly proxies: ConvergeState['proxies'];
  /**
   * The manifest may render differently in that many milliseconds, without other changes; infinity: never.
   */
  readonly changesInMs: number;
  /** Units and paths that two of the services need. A rollback can restore any conflict. */
  readonly conflicts: (isRollback?: boolean) => Promise<readonly Conflict[]>;
}

export interface HostRenderingOptions {
  readonly host: HostAccess;
  readonly secrets: SecretStore;
  readonly supply: Pick<NodeSupply, 'services' | 'ca'>;
  readonly addresses: HostAddresses;
  readonly facts: () => TemplateFacts;
}

/** Renders manifests with what this host knows now: secrets, certificates, members, and earlier renderings. */
export class HostRendering {
  readonly #options: HostRenderingOptions;
  readonly #sizes = new ServiceSizes();
  readonly #proxies = new ProxyNodes();

  constructor(options: HostRenderingOptions) {
    this.#options = options;
  }

  /**
   * Also writes the files of certificates, because validations read them. `values` and `borrowed`: secrets and
   * certificates that this host doesn't have yet. Throws StepFailed.
   */
  async render(
    manifest: Manifest,
    values: readonly SecretValue[] = [],
    borrowed?: DryRunCredentials,
  ): Promise<Rendering> {
    const { host, secrets, supply, addresses } = this.#options;
    const { state, paths } = host;
    const now = host.clock.elapsed();
    const facts = this.#options.facts();
    const pools = new RenderedPools(state.current.pools, facts.enrolled);
    const sizes: Record<string, number> = {};
    let changesInMs = Number.POSITIVE_INFINITY;
    const sizeOf: SizeOf = (service, members) => {
      const known = state.current.sizes[service];
      const answer = this.#sizes.ask({ service, node: facts.node.name, members, known, now });
      changesInMs = Math.min(changesInMs, answer.againIn ?? changesInMs);
      sizes[service] = answer.size;
      return answer.size;
    };
    const proxies = new Map<string, ProxyNode>();
    const proxiesOn: ProxiesOn = (selectors, members) => {
      const nodes = this.#proxies.ask({
        selectors,
        members,
        known: state.current.proxies,
        enrolled: facts.enrolled,
        now,
      });
      for (const node of nodes) proxies.set(node.name, node);
      return withPrivateSources(proxyAddresses(nodes), privateSources(facts.enrolled, facts.node.name));
    };
    const suppliedOf = async (service: ManifestService) => {
      const supplied = await supply.services.prepare(service, borrowed).catch((thrown: unknown) => {
        throw StepFailed.of(service.name, 'certificates', thrown);
      });
      changesInMs = Math.min(changesInMs, supplied?.againInMs ?? changesInMs);
      return supplied;
    };
    const rendered = await renderManifest(this.#filled(manifest, values, facts, pools), facts, {
      keyedDigest: (text) => secrets.digest(text),
      supervisor: host.supervisor.kind,
      directoryOf: paths.service,
      runsDirectory: paths.taskRuns,
      pools,
      sizeOf,
      proxiesOn,
      clusterCa: supply.ca || (borrowed?.ca ?? ''),
      suppliedOf,
    });
    const followed = await withFollowed(rendered, state.current, addresses);
    const services = followed.map((service, at) => {
      const primaries = chosenPrimaries(manifest.services[at] ?? {}, pools.received);
      return primaries === undefined ? service : { ...service, primaries };
    });
    return {
      services,
      pools: pools.received,
      usesPool: (service, pool) => pools.isUsedBy(service, pool),
      ports: pools.ports,
      sizes,
      proxies: [...proxies.values()],
      changesInMs,
      conflicts: (isRollback = false) => this.#conflicts(services, isRollback),
    };
  }

  async #conflicts(services: readonly RenderedService[], isRollback: boolean): Promise<readonly Conflict[]> {
    const { state, supervisor } = this.#options.host;
    const { manifest } = state.current;
    const found = conflictsOf(services, supervisor.kind);
    if (found.length === 0 || manifest === null) return found;
    const before = await this.render(manifest).catch(() => undefined);
    const known = new Set(conflictsOf(before?.services ?? [], supervisor.kind).map(({ key }) => key));
    return found.map((conflict) => ({ ...conflict, isKnown: isRollback || known.has(conflict.key) }));
  }

  /** The manifest with addresses and secret values, for memory only. Throws StepFailed. */
  #filled(
    manifest: Manifest,
    values: readonly SecretValue[],
    facts: TemplateFacts,
    pools: RenderedPools,
  ): Manifest {
    const services = manifest.services.map((service) => {
      let step = 'addresses';
      try {
        const addressed = withAddresses(service, facts, pools);
        step = 'secrets';
        return this.#options.secrets.fill(addressed, values);
      } catch (thrown) {
        throw StepFailed.of(service.name, step, thrown);
      }
    });
    return { ...manifest, services };
  }
}
