import {
  compareVersions,
  createNotice,
  listed,
  type Notice,
  originalNameIn,
  usesPeerName,
} from '@shoal/common';
import type { Nodes } from '../nodes/nodes.js';
import type { NodeNeeds } from './node-needs.js';

export interface ServiceIdentitiesDeps {
  readonly nodes: Pick<Nodes, 'places' | 'measured' | 'agentVersion' | 'certificates'>;
  readonly needs: Pick<NodeNeeds, 'replicated'>;
}

/** See `ServiceIdentity` in proto/shoal/v1/link.proto. */
export interface ServiceIdentity {
  readonly service: string;
  readonly certificates: string[];
  readonly required: boolean;
}

/** Earlier agents give all services of a node the same key. */
const firstVersion = '0.5.0';

/**
 * Decides when the nodes of a replicated service may require its peer name of each other: once none of them runs it with
 * a certificate that lacks the name. An offline node counts with its last report, so that it can rejoin.
 */
export class ServiceIdentities {
  readonly #deps: ServiceIdentitiesDeps;

  constructor(deps: ServiceIdentitiesDeps) {
    this.#deps = deps;
  }

  /** One for each replicated service of the node that has certificates, by its original name. */
  of(node: string): ServiceIdentity[] {
    const services = Map.groupBy(this.#deps.needs.replicated(node), (one) => originalNameIn(one));
    return [...services].map(([service, versions]) => ({
      service,
      certificates: [...new Set(versions.flatMap((one) => one.certificates?.map(({ name }) => name) ?? []))],
      required: !versions.some(({ peers }) => peers?.some((peer) => this.#lacksName(peer, service))),
    }));
  }

  /** The services that would require their peer name, and wait for nodes. */
  notices(): Notice[] {
    const { nodes, needs } = this.#deps;
    const waiting = nodes
      .places()
      .filter(({ name }) => this.#isOutdated(name) || nodes.measured(name)?.supply?.withoutIdentity)
      .flatMap(({ name: node }) =>
        needs
          .replicated(node)
          .filter((one) => usesPeerName(one) && this.#lacksName(node, originalNameIn(one)))
          .map(({ name: service }) => ({ service, node })),
      );
    return [...Map.groupBy(waiting, ({ service }) => service)].map(([service, found]) => {
      const names = [...new Set(found.map(({ node }) => node))];
      return createNotice({
        code: 'service-identity-waits',
        severity: 'warning',
        subject: { kind: 'service', name: service },
        text: `${service} accepts other services' certificates as peers until it has its own on ${listed(names, 3)}`,
        actions: [
          {
            code: 'node-show',
            text: `Start and upgrade ${names[0]}, or take it out of the nodes of ${service}`,
            command: `shoal node show ${names[0]}`,
            link: `/nodes/${names[0]}`,
          },
        ],
      });
    });
  }

  #lacksName(node: string, service: string): boolean {
    const { nodes } = this.#deps;
    // A removed node keeps running while the spec lists it, and the others may need it for their majority.
    if (nodes.agentVersion(node) === undefined)
      return nodes.certificates.removed.some(({ name }) => name === node);
    const measured = nodes.measured(node);
    return this.#isOutdated(node)
      ? (measured?.services.some((one) => one.service === service) ?? true)
      : (measured?.supply?.withoutIdentity?.includes(service) ?? false);
  }

  #isOutdated(node: string): boolean {
    return compareVersions(this.#deps.nodes.agentVersion(node) || firstVersion, firstVersion) < 0;
  }
}
