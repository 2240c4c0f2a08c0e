import { meantOrKnown } from '../../base/config/nearest.js';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import type { Problem } from '../../base/errors/shoal-error.js';
import { readNetwork } from '../../base/network.js';
import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import { runsOn } from '../manifest/resolve-params.js';
import { isExposed } from '../ports/inbound-ports.js';
import type { NodeWithAddress } from '../ports/spec-ports.js';
import { serviceGraph } from '../references/service-graph.js';
import type { ServiceSpec } from '../spec/spec.js';
import { compilePolicy, versionsIn } from './compile-policy.js';
import { type Link, linksFrom } from './links.js';
import { isForClients, portRule, type ServiceAccess } from './policy.js';
import { firewallSettings } from './settings.js';

/** A mistake in who may connect to a service. */
export interface FirewallMistake {
  readonly service: string;
  readonly key: 'reachableFrom' | 'publicPorts';
  readonly message: string;
}

const cannotEnforce = (nodes: readonly NodeWithAddress[], what: string): string => {
  const names = nodes.map(({ name }) => name);
  return `${listed(names, 5)} can't enforce ${what}. It needs systemd, and the right to change the firewall (CAP_NET_ADMIN)`;
};

function linksTo(service: string, content: SpecContent): Link[] {
  const users = new Set(
    serviceGraph(content)
      .to(service)
      .map(({ from }) => from),
  );
  return [...users].flatMap((from) => linksFrom(from, content)).filter(({ to }) => to === service);
}

/** The callers of a service whose `reachableFrom` says that it admits those. Empty without that setting. */
export function admittedCallers(service: string, content: SpecContent): string[] {
  const own = content.spec.services[service];
  if (own === undefined || !firewallSettings(own).only?.callers) return [];
  return [...new Set(linksTo(service, content).flatMap(({ from, as }) => (as === 'caller' ? from : [])))];
}

/** Where a setting would do nothing, or lock out a service. `unable`: the nodes that can't enforce it. */
export function firewallMistakes(
  content: SpecContent,
  unable: readonly NodeWithAddress[],
): FirewallMistake[] {
  return Object.entries(content.spec.services).flatMap(([service, own]) => {
    const lacking = unable.filter((node) => runsOn(own, node));
    const unenforced = lacking.length > 0 && cannotEnforce(lacking, 'this');
    const found = (key: 'reachableFrom' | 'publicPorts', messages: readonly (string | false)[]) =>
      messages.flatMap((message) => (message ? { service, key, message } : []));
    return [
      ...((own.reachableFrom ?? 'all') === 'all'
        ? []
        : found('reachableFrom', [unenforced, ...ofClients(service, own, content)])),
      ...(own.publicPorts === undefined ? [] : found('publicPorts', [unenforced, ...ofPorts(own, content)])),
    ];
  });
}

function ofPorts(
  { blueprint, publicPorts = [] }: ServiceSpec,
  { blueprints }: SpecContent,
): (string | false)[] {
  const found = blueprints.get(blueprint);
  const texts = publicPorts.flatMap((entry) => (typeof entry === 'number' ? [] : entry.from));
  return [
    found !== undefined &&
      !found.ports &&
      !found.process.container &&
      `blueprint "${found.name}" doesn't declare its ports`,
    ...texts.map(
      (text) => !readNetwork(text) && `expected an address or a network such as 10.0.0.0/24, found "${text}"`,
    ),
  ];
}

function ofClients(service: string, own: ServiceSpec, content: SpecContent): (string | false)[] {
  const { only, services } = firewallSettings(own);
  const names = Object.keys(content.spec.services);
  const unknown = services
    .filter((name) => !names.includes(name))
    .map(
      (name) =>
        `"${name}" is neither a service nor a network such as 10.0.0.0/24${meantOrKnown(name, names)}`,
    );
  if (only === undefined) return unknown;
  const links = linksTo(service, content);
  const admitted = links.filter(
    ({ as }) => as !== 'helper' && only[as === 'caller' ? 'callers' : 'balancers'],
  );
  const ports = [
    mainPort(content.spec, service, content.blueprints) ?? [],
    admitted.flatMap((one) => one.ports),
  ].flat();
  const lockedOut = (role: Link['as']): string => {
    const refused = links.filter(
      ({ from, as, ports: used }) =>
        as === role &&
        used.some((port) => ports.includes(port)) &&
        !services.includes(from) &&
        !admitted.some((one) => one.from === from),
    );
    return listed([...new Set(refused.map(({ from }) => from))], 5);
  };
  const [callers, balancers] = [lockedOut('caller'), lockedOut('balancer')];
  return [
    ...unknown,
    ports.length === 0 &&
      'the service has no parameter listenPort or port, and no load balancer or call names a port of it',
    callers !== '' &&
      `this would lock out ${callers}, which uses { address: ${service} }. To admit callers too, write "reachableFrom: balancers-and-callers"`,
    balancers !== '' &&
      `this would lock out the load balancer ${balancers}. To admit it too, write "reachableFrom: balancers-and-callers"`,
  ];
}

/** Whether a service has a port for clients that other hosts could reach, but shouldn't. */
export function needsRules(access: ServiceAccess): boolean {
  return access.ports.some((port) => isForClients(access.kind, port.name) && portRule(access, port));
}

/** Whether other hosts use a node. One that announces a loopback address is part of a trial on one machine. */
export const isNetworked = ({ address = '' }: NodeWithAddress): boolean => isExposed(address);

/**
 * Refuses a service that should be closed on a node that can't close it, unless it `isRunning` there already.
 * Throws `invalid_input` with positions in `source`.
 */
export async function checkEnforcement(
  content: SpecContent,
  unable: readonly NodeWithAddress[],
  isRunning: (service: string, node: NodeWithAddress) => boolean,
  source: YamlDocument,
): Promise<void> {
  const nodes = unable.filter(isNetworked);
  if (nodes.length === 0) return;
  const { policy } = await compilePolicy(versionsIn(content), {}, nodes);
  const problems = policy.services.filter(needsRules).flatMap(({ name: service }): Problem | [] => {
    const own = content.spec.services[service] ?? { nodes: [] };
    const lacking = nodes.filter((node) => runsOn(own, node) && !isRunning(service, node));
    const path = ['services', service];
    const message = `services.${service}: only the services that use it should reach it, but ${cannotEnforce(lacking, 'that')}. Let it listen on 127.0.0.1 only, or declare it open with "reachableFrom: all"`;
    return lacking.length === 0
      ? []
      : { message, path: pointer(path), position: source.positionOf(path, 'key') };
  });
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}
