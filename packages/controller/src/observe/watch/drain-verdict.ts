import {
  type BalancerUsage,
  type DrainObstacle,
  formatDuration,
  kindOfService,
  type ManifestService,
  mainPortIn,
  type NodeView,
  type ReportValues,
  serviceMetric,
  usageWords,
} from '@shoal/common';

/** A node's newest metrics. */
export interface Figures {
  readonly at: number;
  readonly values: Readonly<Record<string, number>>;
}

/** What is known about a service that its node has drained. */
export interface DrainedService {
  readonly status: Pick<NodeView['services'][number], 'service' | 'primary' | 'stopped' | 'outerDrainMs'>;
  readonly definition: Pick<ManifestService, 'blueprint' | 'kind' | 'params' | 'health'> | undefined;
  /** The same service on the other nodes. */
  readonly others: readonly Pick<NodeView['services'][number], 'primary'>[];
  /** Without the load balancers whose hosts are unreachable from the node. */
  readonly usages: readonly BalancerUsage[];
  readonly hasBalancers: boolean;
  readonly drainedMs: number;
  readonly figures: Figures | undefined;
  /** They were reported after the drain began. */
  readonly isFresh: boolean;
}

/** Their ports are only for their own nodes. */
const internalKinds = ['shared-folders', 'key-value-client', 'directory-client'];

export const pending = (kind: DrainObstacle['kind'], text: string): DrainObstacle => ({
  kind,
  text,
  isFinal: false,
});
export const final = (kind: DrainObstacle['kind'], text: string): DrainObstacle => ({
  kind,
  text,
  isFinal: true,
});

/** What speaks against the drain of a service, apart from open requests and the addresses that lead to its node. */
export function judgeDrain(drained: DrainedService): DrainObstacle[] {
  const { status, definition, usages } = drained;
  const ofBalancers = usages
    .filter(({ state }) => state !== 'unused')
    .map((usage) =>
      usage.state === 'last-resort'
        ? final('balancer', usageWords(usage))
        : { ...pending('balancer', usageWords(usage)), ...(usage.node && { node: usage.node }) },
    );
  // A last resort's requests never stop.
  if (status.stopped || ofBalancers.some(({ isFinal }) => isFinal)) return ofBalancers;
  const own = definition?.health?.primary ? judgePrimary(drained) : judgeRequests(drained);
  return own ? [...ofBalancers, own] : ofBalancers;
}

function judgePrimary({ status: { service, primary }, others }: DrainedService): DrainObstacle | undefined {
  if (others.length === 0) return final('primary', `no other node can become the primary of ${service}`);
  if (primary) return pending('primary', `it is still the primary of ${service}`);
  return others.some((one) => one.primary)
    ? undefined
    : pending('primary', `${service} has no new primary yet`);
}

function judgeRequests(drained: DrainedService): DrainObstacle | undefined {
  const { status, definition, hasBalancers, drainedMs, figures, isFresh } = drained;
  const { service, outerDrainMs } = status;
  if (outerDrainMs !== undefined && drainedMs < outerDrainMs)
    return pending(
      'balancer',
      `outer load balancers need ${formatDuration(outerDrainMs)} to notice the drain`,
    );
  const rate = figures?.values[serviceMetric(service, 'requests_per_s')];
  const hasClients =
    definition &&
    mainPortIn(definition.params) !== undefined &&
    !internalKinds.includes(kindOfService(definition));
  if (rate === undefined && (hasBalancers || outerDrainMs !== undefined || !hasClients)) return undefined;
  if (!isFresh) return pending('new-requests', "it hasn't reported request rates since the drain began");
  if (rate === undefined)
    return final('new-requests', `neither an access log nor a load balancer reports on ${service}`);
  if (rate === 0) return undefined;
  return pending('new-requests', `${service} still gets ${Number(rate.toPrecision(2))} requests per second`);
}

/** `rows`: the report of a floating address on the drained node. */
export function heldAddresses(rows: readonly ReportValues[]): string[] {
  return rows.flatMap(({ address, role }) => {
    if (role === 'standby') return [];
    return `it ${role === 'holder' ? 'still holds' : 'is handing over'} the address ${address}`;
  });
}

/**
 * `rows`: the report of a DNS failover. `isSiteDrained`: no other load balancer serves in the node's site, so the
 * site's shared addresses lead to it too.
 */
export function publishedAddresses(
  rows: readonly ReportValues[],
  {
    host,
    site,
    isSiteDrained,
  }: { readonly host: string; readonly site: string; readonly isSiteDrained: boolean },
): string[] {
  return rows.flatMap((row) => {
    const { address, published, cachedSeconds } = row;
    const leadsHere = address === host || (isSiteDrained && row['site'] === site);
    if (!leadsHere || cachedSeconds === 0) return [];
    if (published === false) return `DNS resolvers may still have ${address} in their caches`;
    return published
      ? `DNS still has the address ${address}`
      : `the DNS record of ${address} can't be looked up`;
  });
}
