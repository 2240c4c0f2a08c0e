import {
  admitsVisitor,
  compilePolicy,
  type FirewallPolicy,
  isPlacedOn,
  type Loss,
  listed,
  policyKey,
  portRule,
  publicPortsOf,
  renamesBetween,
  type ServiceAccess,
  type SpecContent,
  versionsIn,
  withRenamedKeys,
} from '@shoal/common';
import type { Nodes } from '../nodes/nodes.js';
import type { ClusterFirewall } from './cluster-firewall.js';
import { visitorsAt } from './firewall-view.js';

export interface PortChangesDeps {
  readonly firewall: Pick<ClusterFirewall, 'settled' | 'exposures' | 'states' | 'nodesOf'>;
  readonly nodes: Pick<Nodes, 'addressedPlaces'>;
}

/** The policy before a change, and once it has succeeded. */
type Policies = readonly [before: FirewallPolicy, after: FirewallPolicy];

const portNames = (access: ServiceAccess | undefined): string[] => [
  ...new Set(
    (access ? publicPortsOf(access) : []).map(({ protocol, port }) =>
      protocol === 'udp' ? `${port}/udp` : `${port}`,
    ),
  ),
];

const accessIn = ({ services }: FirewallPolicy, service: string) =>
  services.find(({ name }) => name === service);

/** Tells a plan which ports a change opens, and whom it would lock out. */
export class PortChanges {
  readonly #deps: PortChangesDeps;

  constructor(deps: PortChangesDeps) {
    this.#deps = deps;
  }

  /** Sentences about the ports that become public or closed. `running`: undefined for the first spec. */
  async describe(running: SpecContent | undefined, next: SpecContent): Promise<string[]> {
    const [before, after] = (await this.#policies(running, next)) ?? [];
    return (after?.services ?? []).flatMap((access) => {
      const [was, is] = [portNames(before && accessIn(before, access.name)), portNames(access)];
      const closed = was.filter(
        (port) => !is.includes(port) && access.ports.some((one) => one.port === Number.parseInt(port, 10)),
      );
      const say = (ports: readonly string[], state: string) =>
        ports.length === 0
          ? []
          : `${ports.length === 1 ? 'Port' : 'Ports'} ${listed(ports, 8)} of ${access.name} will be ${state}`;
      return [
        say(
          is.filter((port) => !was.includes(port)),
          'public',
        ),
        say(closed, 'closed to undeclared clients'),
      ].flat();
    });
  }

  /** The clients that have lately used a port that the change closes for them. */
  async losses(running: SpecContent | undefined, next: SpecContent): Promise<Loss[]> {
    const { firewall } = this.#deps;
    const [before, after] = (running && (await this.#policies(running, next))) ?? [];
    if (before === undefined || after === undefined) return [];
    const networksOf = ({ networks }: ServiceAccess) => JSON.stringify(networks);
    const narrowed = after.services.filter((access) => {
      const old = accessIn(before, access.name);
      const isLess =
        old &&
        (portNames(old).some((port) => !portNames(access).includes(port)) ||
          (old.networks.length > 0 && networksOf(old) !== networksOf(access)));
      // What still records refuses nobody.
      return isLess && access.recording !== 'anyone';
    });
    if (narrowed.length === 0) return [];
    const nodes = this.#deps.nodes.addressedPlaces();
    const states = await firewall.states([
      ...new Set(narrowed.flatMap(({ name }) => firewall.nodesOf(name, false))),
    ]);
    const hostsOf = (service: string): string[] =>
      nodes.flatMap((node) => (isPlacedOn(after, service, node) && node.address) || []);
    return narrowed.flatMap((access): Loss | [] => {
      const clients = visitorsAt(access, { policy: before, nodes, states }, (visitor) => {
        const port = access.ports.find(
          (one) => one.port === visitor.port && one.protocol === visitor.protocol,
        );
        return (
          visitor.outcome === 'admitted' &&
          port !== undefined &&
          !admitsVisitor(portRule(access, port), visitor, hostsOf)
        );
      }).sort((a, b) => Number(a.isInternet) - Number(b.isInternet));
      if (clients[0] === undefined) return [];
      const names = listed(
        clients.map(({ client, port }) => `${client} (${port})`),
        5,
      );
      const text = `It locks out clients that have lately connected to ${access.name}: ${names}. To keep ${clients[0].client}: ${clients[0].remedy}.`;
      return { kind: 'lockout', service: access.name, text };
    });
  }

  /** Undefined: the change has no effect on the firewall, like most releases. */
  async #policies(running: SpecContent | undefined, next: SpecContent): Promise<Policies | undefined> {
    const { firewall, nodes } = this.#deps;
    const [old, wanted] = [running ? versionsIn(running) : [], versionsIn(next)];
    if ((await policyKey(old)) === (await policyKey(wanted))) return undefined;
    await firewall.settled();
    const places = nodes.addressedPlaces();
    const before = await compilePolicy(old, firewall.exposures, places);
    const renames = renamesBetween((running ?? next).spec, next.spec);
    const after = await compilePolicy(wanted, withRenamedKeys(before.exposures, renames), places);
    const services = before.policy.services.map((one) => ({
      ...one,
      name: renames.get(one.name) ?? one.name,
    }));
    return [{ ...before.policy, services }, after.policy];
  }
}
