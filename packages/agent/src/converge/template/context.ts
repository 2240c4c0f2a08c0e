import { userInfo } from 'node:os';
import type {
  Locality,
  MainPorts,
  ManifestService,
  MemberView,
  NodeSelector,
  PoolMemory,
  TemplateMember,
} from '@shoal/common';
import {
  allowsNodes,
  drainingOfTags,
  localityOf,
  mainPortsOf,
  originalNameIn,
  parseAddress,
  placeOfTags,
  poolMemory,
  servicesOfTags,
  sha256,
  withCompiled,
  withNodeAddresses,
} from '@shoal/common';
import type { SupervisorKind } from '../../host/config.js';
import { primaryGeneration } from '../../membership/primary-tag.js';
import { withoutVotes } from '../../membership/voter-tag.js';
import type { DigestOf } from '../files/file-digest.js';
import type { TemplateFacts } from '../model/facts.js';
import { type PoolVariants, poolVariants } from '../model/pool-variants.js';
import { type AskLevels, askLevel } from '../model/release-routing.js';

/** Key of the function that makes digests of the service's texts. */
export const digestOf: unique symbol = Symbol('digestOf');

/** Key of the function that returns `RenderedDrain.outerMs`. Call it after the templates are rendered. */
export const outerWaitOf: unique symbol = Symbol('outerWaitOf');

/** Key of the levels in `service.releases.asks` that the templates have read. */
export const usedAsks: unique symbol = Symbol('usedAsks');

/** What a service's templates see besides its own variables; docs/reference/blueprints.md describes each name. */
export interface TemplateContext extends Readonly<Record<string, unknown>> {
  readonly params: ManifestService['params'];
  readonly facts: TemplateFacts['facts'];
  readonly supervisor: SupervisorKind;
  readonly service: {
    /** The original one, because blueprints name directories, units and users after it. */
    readonly name: string;
    readonly directory: string;
    readonly nodes: number;
    readonly peers: readonly string[];
    readonly generation: number;
    readonly healthAddress: string;
    readonly proxyStatus?: Readonly<Record<string, string>>;
    readonly releases?: { readonly address: string; readonly asks: AskLevels } | undefined;
    readonly poolVariants?: Readonly<Record<string, PoolVariants>>;
  };
  readonly [poolMemory]: PoolMemory;
  /** Hidden from templates. */
  readonly [localityOf]?: () => Locality;
  readonly [mainPortsOf]?: MainPorts | undefined;
  readonly [digestOf]: DigestOf;
  readonly [outerWaitOf]: () => number | undefined;
  readonly [usedAsks]: AskLevels;
}

/** The number of nodes that run a service, for its templates. */
export type SizeOf = (service: string, members: readonly TemplateMember[]) => number;

/** Addresses of the load balancers on these nodes. */
export type ProxiesOn = (
  selectors: readonly NodeSelector[],
  members: readonly TemplateMember[],
) => readonly string[];

/** Creates the context for all templates of a service. `variables` are added as they are rendered. */
export function templateContext(
  service: ManifestService,
  facts: TemplateFacts,
  options: {
    readonly supervisor: SupervisorKind;
    readonly directory: string;
    /** For services with secrets. Default: without a key, if nothing leaves the process. */
    readonly keyedDigest?: DigestOf;
    readonly pools: PoolMemory;
    readonly sizeOf: SizeOf;
    readonly proxiesOn: ProxiesOn;
    /** Where the proxies to primaries show their status, by their addresses. Default: none. */
    readonly proxyStatus?: Readonly<Record<string, string>>;
  },
): TemplateContext {
  const members = facts.members.map(templateMember);
  const { name } = service;
  const { address = '', isExposed = false, drainWaitMs } = facts.health ?? {};
  let isChecked = isExposed;
  let asks: AskLevels | undefined;
  const used: Record<string, number> = {};
  const nodes = service.adapter && allowsNodes(service.params) && options.proxiesOn(['all'], members);
  const params = withCompiled(
    service.adapter,
    nodes ? withNodeAddresses(service.params, nodes) : service.params,
  );
  let variants: Record<string, PoolVariants> | undefined;
  let locality: Locality | undefined;
  const ownLocality = (): Locality => {
    locality ??= nodeLocality(facts);
    return locality;
  };
  return {
    params,
    node: { ...facts.node, listenAddress: facts.node.listenAddress ?? facts.node.address },
    facts: facts.facts,
    members,
    // Absent if the templates don't use it, because they may have a variable with this name.
    ...(service.proxies === undefined ? {} : { proxies: options.proxiesOn(service.proxies, members) }),
    lease: facts.lease,
    supervisor: options.supervisor,
    service: {
      name: originalNameIn(service),
      directory: options.directory,
      nodes: options.sizeOf(name, members),
      peers: service.peers ?? [],
      proxyStatus: options.proxyStatus ?? {},
      get generation(): number {
        return primaryGeneration(members, name);
      },
      // A service that uses the address passes the agent's answers on to load balancers outside the cluster.
      get healthAddress(): string {
        isChecked ||= address !== '';
        return address;
      },
      get releases() {
        asks ??= recordingAsks(members, used);
        return address === '' ? undefined : { address, asks };
      },
      get poolVariants() {
        const preferred = params['preferSite'] ? ownLocality() : undefined;
        variants ??= poolVariants(params, members, preferred, service.mainPorts);
        return variants;
      },
    },
    nodeBinary: process.execPath,
    agentUser: userName(),
    [poolMemory]: options.pools,
    [localityOf]: ownLocality,
    [mainPortsOf]: service.mainPorts,
    [usedAsks]: used,
    [outerWaitOf]: () => (isChecked ? drainWaitMs : undefined),
    [digestOf]: service.secrets === undefined ? sha256 : (options.keyedDigest ?? sha256),
  };
}

/** The level of each service that runs anywhere. Reading one adds it to `used`. */
function recordingAsks(members: readonly TemplateMember[], used: Record<string, number>): AskLevels {
  const asks = {};
  for (const name of new Set(members.flatMap(({ services }) => Object.keys(services)))) {
    const get = (): number | undefined => {
      if (!Object.hasOwn(used, name)) used[name] = askLevel(members, name);
      return used[name];
    };
    Object.defineProperty(asks, name, { get });
  }
  return asks;
}

/**
 * Adds what a member's tags say. `host` is the address without the gossip port, which templates rarely need.
 */
export function templateMember(member: MemberView): TemplateMember {
  const { address, tags } = member;
  return {
    ...member,
    host: parseAddress(address, 0).host,
    ...placeOfTags(tags),
    services: withoutVotes(servicesOfTags(tags), tags),
    draining: drainingOfTags(tags),
  };
}

/** What `preferSite` needs on this node. */
export function nodeLocality({
  node,
  members,
  lost,
}: Pick<TemplateFacts, 'node' | 'members' | 'lost'>): Locality {
  return { site: node.site, nodes: [...members, ...(lost?.() ?? [])].map(templateMember) };
}

/** A user id may have no name in the user database. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? '');
  }
}
