import {
  createNotice,
  type FirewallView,
  isNetworked,
  listed,
  meantOrKnown,
  type Notice,
  needsRules,
  plainText,
  type ServiceFirewallView,
  ShoalError,
  type VisitorView,
} from '@shoal/common';
import type { Nodes } from '../nodes/nodes.js';
import type { ClusterFirewall } from './cluster-firewall.js';
import { type FirewallSnapshot, serviceView } from './firewall-view.js';
import { lacksFirewall } from './host-ability.js';
import { firewallNotices, recentRefusals } from './notices.js';
import { servicesAt } from './policy-sender.js';

export interface FirewallReportsDeps {
  readonly firewall: ClusterFirewall;
  readonly nodes: Pick<Nodes, 'addressedPlaces' | 'facts' | 'hosts'>;
  readonly now: () => number;
}

/** Whether a caller may see a service. */
export type IsVisible = (service: string) => boolean;

/** Shows people who may connect to each service, and who else has tried. */
export class FirewallReports {
  readonly #deps: FirewallReportsDeps;

  constructor(deps: FirewallReportsDeps) {
    this.#deps = deps;
  }

  /**
   * It waits until the nodes have the present rules. Of a service that isn't visible, it shows only the refusals of those that are.
   * @throws ShoalError `not_found`
   */
  async view(
    { service, fresh = false }: { service?: string; fresh?: boolean },
    isVisible?: IsVisible,
  ): Promise<FirewallView> {
    const { firewall, nodes } = this.#deps;
    await firewall.settled();
    const { policy } = firewall;
    if (service !== undefined) this.#check([service], isVisible);
    const places = nodes.addressedPlaces();
    const asked = service === undefined ? places.map(({ name }) => name) : firewall.nodesOf(service, true);
    const snapshot = { policy, nodes: places, states: await firewall.states(fresh ? asked : []) };
    const views = policy.services
      .filter(({ name }) => name === (service ?? name))
      .map((one) => serviceView(one, snapshot));
    return isVisible
      ? { services: visibleParts(views, isVisible), problems: [] }
      : { services: views, problems: this.#problems(snapshot) };
  }

  /**
   * Ends the recording of these services, or of all. Returns those that were recording.
   * @throws ShoalError `not_found`
   */
  async close(services: readonly string[]): Promise<string[]> {
    const names = this.#check(services);
    return this.#deps.firewall.close(services.length > 0 ? services : names);
  }

  /** Returns the names of all visible services. */
  #check(services: readonly string[], isVisible?: IsVisible): string[] {
    const names = Object.keys(this.#deps.firewall.policy.nodes).filter((name) => isVisible?.(name) ?? true);
    const unknown = services.find((name) => !names.includes(name));
    if (unknown === undefined) return names;
    throw new ShoalError(
      'service-unknown',
      `No service "${unknown}" is running${meantOrKnown(unknown, names)}`,
    );
  }

  notices(isVisible?: IsVisible): Notice[] {
    const snapshot = this.#reported();
    const subject = { kind: 'network', name: '' } as const;
    const problems = isVisible ? [] : this.#problems(snapshot).slice(0, 5);
    return [
      ...problems.map((text) => createNotice({ code: 'firewall-failing', subject, text })),
      ...firewallNotices(notableServices(snapshot, isVisible), this.#deps.now()),
    ];
  }

  /** Whom each service has refused lately. */
  refusals(isVisible?: IsVisible): Map<string, VisitorView[]> {
    const views = notableServices(this.#reported(), isVisible);
    return new Map(
      views.map(({ service, visitors }) => [service, recentRefusals(visitors, this.#deps.now())]),
    );
  }

  #reported(): FirewallSnapshot {
    const { firewall, nodes } = this.#deps;
    return {
      policy: firewall.policy,
      nodes: nodes.addressedPlaces(),
      states: new Map(nodes.hosts.firewalls()),
    };
  }

  #problems({ policy, nodes: places, states }: FirewallSnapshot): string[] {
    const { nodes } = this.#deps;
    const closed = new Set(policy.services.filter(needsRules).map(({ name }) => name));
    return places.flatMap((place) => {
      const { problem = '' } = states.get(place.name) ?? {};
      if (problem !== '') return `The firewall of ${place.name} doesn't work: ${plainText(problem, 400)}`;
      if (!lacksFirewall(nodes.facts(place.name)) || !isNetworked(place)) return [];
      const open = servicesAt(place, policy).filter((name) => closed.has(name));
      if (open.length === 0) return [];
      return `Anyone can connect to ${listed(open, 5)} on ${place.name}, because its agent needs systemd and CAP_NET_ADMIN to close ports. If that is intended, write "reachableFrom: all"`;
    });
  }
}

/** Those that record, or have visitors. */
function notableServices(
  snapshot: FirewallSnapshot,
  isVisible: IsVisible | undefined,
): ServiceFirewallView[] {
  const visited = new Set(
    [...snapshot.states.values()].flatMap(({ visitors }) => visitors.map(({ service }) => service)),
  );
  const views = snapshot.policy.services
    .filter(({ name, recording }) => recording || visited.has(name))
    .map((one) => serviceView(one, snapshot));
  return isVisible ? visibleParts(views, isVisible) : views;
}

function visibleParts(views: readonly ServiceFirewallView[], isVisible: IsVisible): ServiceFirewallView[] {
  return views.flatMap((view): ServiceFirewallView | [] => {
    const own = view.visitors.filter(({ caller }) => caller !== '' && isVisible(caller));
    if (!isVisible(view.service))
      return own.length === 0
        ? []
        : {
            ...view,
            publicPorts: [],
            closedPorts: [],
            admits: [],
            closesInMs: null,
            scans: 0,
            visitors: own,
          };
    // The name of a node's client lists the services on it.
    const visitors = view.visitors.map((one) =>
      one.node === '' || own.includes(one)
        ? one
        : { ...one, client: 'a client outside your scope', caller: '', node: '', remedy: 'ask its team' },
    );
    return { ...view, admits: view.admits.filter((name) => name.includes('/') || isVisible(name)), visitors };
  });
}
