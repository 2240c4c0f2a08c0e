import {
  addressReferences,
  admittedCallers,
  blueprintHash,
  callOf,
  canonicalJson,
  filterOf,
  getOrAdd,
  inScope,
  mainPort,
  orderServices,
  proxiesOf,
  proxyTarget,
  resolveParams,
  runsOn,
  type Scope,
  type ServiceSpec,
  scopeListHas,
  secretReferences,
  sha256,
  usesProxies,
  withKind,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from '../../records/manifests/manifests.js';

/** The content before the first revision. */
export const noContent: RevisionContent = {
  spec: { cluster: '', services: {} },
  blueprints: { get: () => undefined, list: () => [] },
  secrets: {},
};

/** The nodes, and places for those that join later: one without a name at each site, and one at a new site. Those have every label. */
export function withFuturePlaces(
  nodes: readonly NodePlace[],
  contents: readonly RevisionContent[],
): NodePlace[] {
  const services = contents.flatMap(({ spec }) => Object.values(spec.services));
  const named = services.flatMap(({ nodes: selector, perSite = {} }) => [
    filterOf(selector).site ?? '',
    ...Object.keys(perSite),
  ]);
  const labels = [...new Set(services.flatMap(({ nodes: selector }) => filterOf(selector).labels ?? []))];
  const sites = new Set([...nodes.map(({ site }) => site), ...named.filter(Boolean), '']);
  return [...nodes, ...[...sites].map((site) => ({ name: '', site, ...(labels.length > 0 && { labels }) }))];
}

/** What a change affects outside a scope, now or when more nodes join, in words. `only`: the services to compare. */
export function changesOutside(
  scope: Scope,
  before: RevisionContent,
  after: RevisionContent,
  nodes: readonly NodePlace[],
  only?: readonly string[],
): string[] {
  const places = withFuturePlaces(nodes, [before, after]);
  const found = changesOutsideAt(scope, before, after, places, only);
  if (only) return found;
  // Someone else's apply would create them.
  if (!isSame(before.spec.create?.certificates ?? {}, after.spec.create?.certificates ?? {}))
    found.push("certificates from the cluster's CA (create.certificates)");
  if (!isSame(before.spec.rollout ?? {}, after.spec.rollout ?? {}))
    found.push("the cluster's rollout settings");
  if (Boolean(before.spec.hostsFile) !== Boolean(after.spec.hostsFile)) found.push('/etc/hosts on all nodes');
  if (!isSame(before.spec.network ?? {}, after.spec.network ?? {})) found.push("the cluster's network");
  if (!isSame(before.spec.offSite, after.spec.offSite)) found.push("the cluster's off-site backups");
  if (!isSame(before.spec.signingKeys ?? {}, after.spec.signingKeys ?? {}))
    found.push("the cluster's signing keys");
  if (found.length > 0) return found;
  // Edits of others' services that have no effect today could have one later.
  return namesOf(before, after)
    .filter((name) => !isSame(serviceOf(before, name), serviceOf(after, name)))
    .filter((name) => !places.some((place) => isOwnAt(scope, name, place, [before, after])))
    .map((name) => `service ${name}`);
}

/** What a change affects outside a scope at these places, in words. */
export function changesOutsideAt(
  scope: Scope,
  before: RevisionContent,
  after: RevisionContent,
  places: readonly NodePlace[],
  only?: readonly string[],
): string[] {
  const names = only ?? namesOf(before, after);
  const found = names.flatMap((service) => {
    const outside = places.filter(({ site }) => !inScope(scope, { site, service }));
    if (outside.length === 0) return [];
    const [was, will] = [effectsOf(before, service), effectsOf(after, service)];
    for (const place of outside) {
      const [old, next] = [was(place), will(place)];
      const aspect = aspects.find((one) => old[one] !== next[one]);
      if (aspect === undefined) continue;
      const where = scopeListHas(scope.services, service) ? ` ${placeText(place)}` : '';
      return [`${aspectTexts[aspect]}service ${service}${where}`];
    }
    return [];
  });
  const orders = [orderServices(before.spec.services), orderServices(after.spec.services)] as const;
  if (only || found.length > 0 || isSame(...orders)) return found;
  // The order is part of a node's manifest, so the rollout would go there.
  const reordered = places.find(
    (place) =>
      place.name !== '' &&
      !names.some((name) => isOwnAt(scope, name, place, [before, after])) &&
      !isSame(
        orders[0].filter((name) => runsAt(before, name, place)),
        orders[1].filter((name) => runsAt(after, name, place)),
      ),
  );
  return reordered === undefined ? [] : [`the order of the services ${placeText(reordered)}`];
}

const aspectTexts = {
  settings: '',
  blueprint: 'the blueprint of ',
  params: '',
  secrets: 'the value of a secret of ',
  proxies: 'the load balancers in front of ',
  addresses: 'an address in ',
  callers: 'the callers that are admitted to ',
} as const;
const aspects = Object.keys(aspectTexts) as (keyof typeof aspectTexts)[];

/** Hashes of everything that determines what a service does at one place. */
type Effect = Partial<Record<keyof typeof aspectTexts, string>>;

function effectsOf(content: RevisionContent, name: string): (place: NodePlace) => Effect {
  const service = serviceOf(content, name);
  const blueprint = service && content.blueprints.get(service.blueprint);
  if (service === undefined || blueprint === undefined) return () => ({});
  const { nodes: _nodes, params: _params, perSite: _perSite, perNode: _perNode, ...settings } = service;
  const ports = addressReferences(service, content.blueprints).map((reference) => {
    const { key, name: other, via } = reference;
    const call = callOf(reference, content.spec, content.blueprints);
    if (via) return call?.port ?? JSON.stringify(proxyTarget(content.spec, other, content.blueprints));
    return key === 'address' ? mainPort(content.spec, other, content.blueprints) : undefined;
  });
  const everywhere = {
    addresses: ports.join(),
    settings: hashOf(settings),
    blueprint: blueprintHash(withKind(blueprint)),
    callers: admittedCallers(name, content).sort().join(),
    proxies: usesProxies(blueprint) ? hashOf(proxiesOf(name, content.spec, content.blueprints)) : '',
  };
  return byPlacement(service, (place) => {
    const overrides = [own(service.perSite, place.site) ?? null, own(service.perNode, place.name) ?? null];
    // Overrides count also where the service doesn't run: they apply as soon as it does.
    if (!runsOn(service, place)) return overrides.some(Boolean) ? { params: hashOf(overrides) } : {};
    const params = resolveParams(blueprint, service, place);
    const versions = [...secretReferences([params, service.logs])].map(
      (secret) => own(content.secrets, secret.name) ?? '',
    );
    return { ...everywhere, params: hashOf([params, overrides]), secrets: hashOf(versions.sort()) };
  });
}

/** Computes a value once for all places that get the same parameters of a service. */
export function byPlacement<T>(
  service: ServiceSpec,
  compute: (place: NodePlace) => T,
): (place: NodePlace) => T {
  const known = new Map<string, T>();
  return (place) => {
    const key = JSON.stringify([
      runsOn(service, place),
      own(service.perSite, place.site) && place.site,
      own(service.perNode, place.name) && place.name,
    ]);
    return getOrAdd(known, key, () => compute(place));
  };
}

function isOwnAt(
  scope: Scope,
  service: string,
  place: NodePlace,
  contents: readonly RevisionContent[],
): boolean {
  return (
    inScope(scope, { site: place.site, service }) &&
    contents.some((content) => runsAt(content, service, place))
  );
}

function runsAt(content: RevisionContent, name: string, place: NodePlace): boolean {
  const service = serviceOf(content, name);
  return service !== undefined && runsOn(service, place);
}

function placeText({ name, site }: NodePlace): string {
  if (name !== '') return `on node ${name} (location ${site})`;
  return site === '' ? 'at locations that are added later (nodes: all)' : `at location ${site}`;
}

function namesOf(...contents: readonly RevisionContent[]): string[] {
  return [...new Set(contents.flatMap(({ spec }) => Object.keys(spec.services)))];
}

function serviceOf({ spec }: RevisionContent, name: string): ServiceSpec | undefined {
  return own(spec.services, name);
}

/** Names come from users, and could be `constructor`. */
function own<T>(record: Readonly<Record<string, T>> | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}

function hashOf(value: unknown): string {
  return sha256(canonicalJson(value));
}

function isSame(a: unknown, b: unknown): boolean {
  return canonicalJson(a ?? null) === canonicalJson(b ?? null);
}
