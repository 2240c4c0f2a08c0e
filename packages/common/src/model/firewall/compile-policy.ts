import { sha256 } from '../../base/files/sha256.js';
import { firstOfEach, getOrAdd, groupBy } from '../../base/maps.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { mainPort } from '../manifest/backend-ports.js';
import { runsOn } from '../manifest/resolve-params.js';
import { isExposed } from '../ports/inbound-ports.js';
import type { ListeningPort } from '../ports/listening-port.js';
import type { NodeWithAddress } from '../ports/spec-ports.js';
import { internService, memoizeByService } from '../spec/intern-services.js';
import type { ServiceSpec } from '../spec/spec.js';
import { type Exposure, type Exposures, nextExposure } from './exposure.js';
import { clientKinds, type Link, linksFrom, literalAddresses } from './links.js';
import type { FirewallPolicy, ServiceAccess } from './policy.js';
import { servicePorts } from './service-ports.js';
import { type FirewallSettings, firewallSettings } from './settings.js';

/** A version of a service that runs on some node, or is about to. */
export interface LiveVersion {
  readonly name: string;
  /** Any spec that has this version. */
  readonly content: SpecContent;
  /** It has succeeded. Only such a version closes the public port of a service that runs. */
  readonly isGood: boolean;
}

/** A policy, and what to remember for the next one. */
export interface CompiledPolicy {
  readonly policy: FirewallPolicy;
  readonly exposures: Exposures;
}

interface Version extends LiveVersion {
  readonly service: ServiceSpec;
  readonly blueprint: Blueprint;
  readonly settings: FirewallSettings;
  readonly ports: readonly ListeningPort[];
  readonly links: readonly Link[];
  /** The floating addresses that it holds. */
  readonly floating: readonly string[];
  /** All of the service's names, while nodes have it under several. Default: only `name`. */
  readonly names?: readonly string[];
}

/** Each service of a spec, as if its rollout had succeeded. */
export function versionsIn(content: SpecContent): LiveVersion[] {
  return Object.keys(content.spec.services).map((name) => ({ name, content, isGood: true }));
}

/**
 * Admits whatever any of the versions declares. So a caller is admitted before its rollout begins, and stays admitted until
 * its last instance is gone, in whatever order the nodes change. `before`: the `exposures` of the last result.
 */
export async function compilePolicy(
  live: readonly LiveVersion[],
  before: Exposures,
  nodes: readonly NodeWithAddress[],
): Promise<CompiledPolicy> {
  const versions = underAllNames((await Promise.all(live.map(describe))).flat());
  const byName = groupBy(versions, ({ name }) => name);
  const declared = [...versions.flatMap(({ links }) => links), ...literalLinks(versions, nodes)];
  const linksTo = groupBy(withClientServices(declared, versions), ({ to }) => to);
  const usedBy = (users: readonly Version[]) =>
    new Set(users.flatMap(({ links }) => links.flatMap(({ to, as }) => (as === 'helper' ? [] : to))));
  const [used, usedByGood] = [usedBy(versions), usedBy(versions.filter(({ isGood }) => isGood))];
  const holders = versions.filter(({ floating }) => floating.length > 0);
  const exposures: Record<string, Exposure> = {};
  const services = [...byName].flatMap(([name, own]): ServiceAccess | [] => {
    const good = own.find(({ isGood }) => isGood);
    const { blueprint, settings } = good ?? (own.at(-1) as Version);
    const [known] = [name, ...(own[0]?.names ?? [])].flatMap(
      (one) => (Object.hasOwn(before, one) && before[one]) || [],
    );
    const isUsed = (good ? usedByGood : used).has(name);
    const exposure = nextExposure(known, { blueprint, isDeclared: settings.isWayIn, isUsed });
    exposures[name] = exposure;
    if (kindOf(blueprint) === 'adopted') return [];
    const access = accessOf(name, own, linksTo.get(name) ?? [], exposure);
    const others = holders.filter(({ links }) => !links.some(({ to }) => to === name));
    return {
      ...access,
      kind: kindOf(blueprint),
      foreign: distinct(others.flatMap(({ floating }) => floating)),
    };
  });
  const selectors = [...byName].map(([name, own]) => [
    name,
    distinct(own.map(({ service }) => service.nodes)),
  ]);
  const sorted = services.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { policy: { services: sorted, nodes: Object.fromEntries(selectors) }, exposures };
}

const signatures = memoizeByService(() => new Map<string, string>());

/** Equal for versions from which the same policy follows. Most releases don't change it, so they needn't compile one. */
export async function policyKey(live: readonly LiveVersion[]): Promise<string> {
  const keys = new Map<string, boolean>();
  for (const version of live) {
    const { name, content, isGood } = version;
    const service = content.spec.services[name];
    const blueprint = service && content.blueprints.get(service.blueprint);
    if (service === undefined || blueprint === undefined) continue;
    const known = signatures(blueprint, service);
    const signature = known.get(name) ?? signatureOf((await describe(version)) as Version);
    known.set(name, signature);
    keys.set(signature, isGood || keys.get(signature) === true);
  }
  return JSON.stringify([...keys].map(String).sort());
}

function signatureOf({
  name,
  content,
  service,
  blueprint,
  settings,
  ports,
  links,
  floating,
}: Version): string {
  const own = [
    kindOf(blueprint),
    blueprint.peers !== undefined,
    mainPort(content.spec, name, content.blueprints),
  ];
  return sha256(
    JSON.stringify([name, own, service.nodes, settings, ports, links, floating, literalAddresses(service)]),
  ).slice(0, 16);
}

async function describe(version: LiveVersion): Promise<Version | []> {
  const { name, content } = version;
  const written = Object.hasOwn(content.spec.services, name) ? content.spec.services[name] : undefined;
  const blueprint = written && content.blueprints.get(written.blueprint);
  if (written === undefined || blueprint === undefined) return [];
  const service = internService(written);
  const ports = await servicePorts(name, service, blueprint);
  const [settings, links] = [firewallSettings(service), linksFrom(name, content)];
  const held = kindOf(blueprint) === 'floating-address' && service.params?.['addresses'];
  const floating = Array.isArray(held) ? held.map(String) : [];
  return { ...version, service, blueprint, settings, ports, links, floating };
}

/** During a rename, each instance has the rules and the rights of both names, and admits its peers under either. */
function underAllNames(versions: readonly Version[]): readonly Version[] {
  const namesByName = new Map<string, string[]>();
  for (const same of groupBy(versions, ({ name, service }) => service.originalName ?? name).values()) {
    const names = [...new Set(same.map(({ name }) => name))];
    for (const name of names.length > 1 ? names : []) namesByName.set(name, names);
  }
  if (namesByName.size === 0) return versions;
  const namesOf = (name: string): string[] => namesByName.get(name) ?? [name];
  return versions.flatMap((version) => {
    const names = namesOf(version.name);
    const settings = { ...version.settings, services: version.settings.services.flatMap(namesOf) };
    return names.map((name) => {
      const links = version.links.flatMap((link) =>
        namesOf(link.to).map((to) => ({ ...link, from: name, to })),
      );
      return { ...version, name, names, settings, links };
    });
  });
}

function distinct<T>(values: readonly T[]): T[] {
  return firstOfEach(values, (value) => JSON.stringify(value));
}

function accessOf(
  name: string,
  own: readonly Version[],
  links: readonly Link[],
  { isWayIn, isRecording }: Exposure,
): Omit<ServiceAccess, 'kind' | 'foreign'> {
  const settings = own.map((version) => version.settings);
  const admitted = (some: readonly Link[]): string[] =>
    [
      ...new Set([
        ...(own[0]?.names ?? [name]),
        ...some.map(({ from }) => from),
        ...settings.flatMap((one) => one.services),
      ]),
    ].sort();
  const named = [...new Set(links.flatMap(({ ports }) => ports))].sort((a, b) => a - b);
  const chosen = links.filter(({ as }) =>
    settings.some(({ only }) => as === 'helper' || only?.[as === 'caller' ? 'callers' : 'balancers']),
  );
  const mainPorts = own.flatMap(({ content, names = [name] }) =>
    names.flatMap((one) => mainPort(content.spec, one, content.blueprints) ?? []),
  );
  const restricted = {
    ports: [...new Set([...mainPorts, ...chosen.flatMap(({ ports }) => ports)])].sort((a, b) => a - b),
    services: admitted(chosen),
  };
  const exposed = own.flatMap(({ ports }) => ports.filter(({ address }) => isExposed(address)));
  const hasList = settings.every(({ publicPorts }) => publicPorts !== undefined);
  return {
    name,
    ports: distinct(exposed.map(({ address: _, ...port }) => port)),
    isWayIn: isWayIn || settings.some((one) => one.isWayIn),
    publicPorts: distinct(settings.flatMap(({ publicPorts = [] }) => publicPorts)),
    linked: admitted(links),
    trusted: admitted([]),
    ...(settings.every(({ only }) => only) && { restricted }),
    named,
    networks: distinct(settings.flatMap(({ networks }) => networks)),
    ...(isRecording && { recording: hasList ? 'nodes' : 'anyone' }),
  };
}

/** A link for each address in a service's parameters that is another service's: on one of its nodes, or on a shared loopback. */
function literalLinks(versions: readonly Version[], nodes: readonly NodeWithAddress[]): Link[] {
  const listeners = new Map<number, Version[]>();
  for (const version of versions)
    for (const { port } of version.ports) getOrAdd(listeners, port, () => []).push(version);
  return versions.flatMap(({ name: from, service, blueprint }) =>
    literalAddresses(service).flatMap(({ host, port }) => {
      const isMeant = (node: NodeWithAddress): boolean =>
        isExposed(host) && host !== '0.0.0.0'
          ? host === node.address || `${host}.`.startsWith(`${node.name}.`)
          : runsOn(service, node);
      const isBalancer = ['load-balancer', 'adopted'].includes(kindOf(blueprint));
      return (listeners.get(port) ?? [])
        .filter((to) => to.name !== from && nodes.some((node) => runsOn(to.service, node) && isMeant(node)))
        .map(({ name: to }): Link => ({ from, to, as: isBalancer ? 'balancer' : 'caller', ports: [port] }));
    }),
  );
}

/** Programs reach a store through its client service. So a link to either of the two is one to the other as well. */
function withClientServices(links: readonly Link[], versions: readonly Version[]): Link[] {
  const pairs = versions
    .filter(({ blueprint }) => clientKinds.includes(kindOf(blueprint)))
    .map(({ name, service }) => [name, String(service.params?.['service'])] as const);
  const partners = groupBy(
    [...pairs, ...pairs.map(([client, store]) => [store, client] as const)],
    ([one]) => one,
  );
  const further = links.flatMap((link) =>
    (partners.get(link.to) ?? []).map(([, to]): Link => ({ ...link, to, ports: [] })),
  );
  return [...links, ...further];
}
