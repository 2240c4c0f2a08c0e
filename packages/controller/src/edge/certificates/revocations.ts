import { createNotice, type Logger, type Notice } from '@shoal/common';
import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { RemovedNode } from '../../fleet/nodes/service-serials.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

export interface RevocationsDeps {
  readonly nodes: Pick<Nodes, 'certificates' | 'has'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'revoke'>;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
}

/** Nodes that are removed within this time cause one reload of the services, ms. */
const intervalMs = 2000;

/**
 * Revokes the certificates of removed nodes' services. It waits while the spec lists a node as a peer, because its
 * service keeps running, and the other peers may need it for their majority.
 */
export class Revocations {
  readonly #deps: RevocationsDeps;
  readonly #revoked = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;

  constructor(deps: RevocationsDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#timer = setInterval(() => {
      this.#running ??= this.#revoke()
        .catch((err: unknown) => this.#deps.logger.error({ err }, 'certificates not revoked'))
        .finally(() => {
          this.#running = undefined;
        });
    }, intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#running;
  }

  async notices(): Promise<Notice[]> {
    return (await this.#pending()).flatMap(({ name, peerOf }) =>
      peerOf === undefined
        ? []
        : createNotice({
            code: 'removed-node-has-access',
            severity: 'warning',
            subject: { kind: 'service', name: peerOf },
            text: `Node ${name} was removed, but its certificates stay valid while the spec lists it for ${peerOf}`,
            actions: [
              {
                code: 'spec-edit',
                text: `Take it out of the nodes of ${peerOf} in the spec`,
                command: 'shoal apply cluster.yaml',
                link: `/services/${peerOf}`,
              },
            ],
          }),
    );
  }

  async #revoke(): Promise<void> {
    const { certificateDelivery, isPaused } = this.#deps;
    if (isPaused()) return;
    const due = (await this.#pending()).filter(({ peerOf }) => peerOf === undefined);
    if (due.length > 0) for (const id of await certificateDelivery.revoke(due)) this.#revoked.add(id);
  }

  async #pending(): Promise<(RemovedNode & { readonly peerOf: string | undefined })[]> {
    const { nodes, revisionsInUse } = this.#deps;
    const pending = nodes.certificates.removed.filter(({ id }) => !this.#revoked.has(id));
    const services = peerServices(pending.length === 0 ? [] : await revisionsInUse());
    // If a new node has the name, the spec means that one.
    return pending.map((one) => ({
      ...one,
      peerOf: nodes.has(one.name) ? undefined : services.get(one.name),
    }));
  }
}

/** For each node, one of the services that list it as a peer. */
function peerServices(revisions: readonly RevisionContent[]): Map<string, string> {
  const services = new Map<string, string>();
  for (const { spec, blueprints } of revisions) {
    for (const [service, { blueprint, nodes }] of Object.entries(spec.services)) {
      if (blueprints.get(blueprint)?.peers === undefined || !Array.isArray(nodes)) continue;
      for (const node of nodes) services.set(node, service);
    }
  }
  return services;
}
