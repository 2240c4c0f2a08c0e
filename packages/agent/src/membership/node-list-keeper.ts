import {
  type ListedNode,
  type Logger,
  type NetworkPlan,
  readIfExists,
  SerialQueue,
  type SignedNodeList,
  verifyNodeList,
} from '@shoal/common';
import { dataFile } from '../host/data-files.js';
import { writeMirrored } from '../host/mirrored-file.js';
import { type EnrolledNodes, withChange } from './enrolled.js';

interface HeldList {
  readonly clusterId: string;
  readonly digest: string;
  readonly nodes: EnrolledNodes;
  readonly network?: NetworkPlan | undefined;
}

export function saveNodeList(path: string, list: HeldList): Promise<void> {
  return writeMirrored(path, { ...list, nodes: [...list.nodes] });
}

/** Keeps the controller's list of nodes, also on disk. It never expires, so an outage takes no node out of a pool. */
export class NodeListKeeper {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #changed: () => void;
  #held: HeldList | undefined;
  readonly #saving = new SerialQueue();

  constructor(dataDir: string, logger: Logger, changed: () => void) {
    this.#path = dataFile(dataDir, 'nodeList');
    this.#logger = logger;
    this.#changed = changed;
  }

  /** Undefined: this node has no list. */
  get nodes(): EnrolledNodes | undefined {
    return this.#held?.nodes;
  }

  /** Undefined: this node has no list, or its controller is older. */
  get network(): NetworkPlan | undefined {
    return this.#held?.network;
  }

  /** Empty: this node has no list. */
  get digest(): string {
    return this.#held?.digest ?? '';
  }

  /** Loads the list of an earlier run in this cluster. Never rejects. */
  async load(clusterId: string): Promise<void> {
    try {
      const text = await readIfExists(this.#path);
      if (text === undefined) return;
      const stored = JSON.parse(text) as Omit<HeldList, 'nodes'> & { nodes: [string, ListedNode][] };
      if (stored.clusterId === clusterId) this.#held = { ...stored, nodes: new Map(stored.nodes) };
    } catch (err) {
      this.#logger.warn(
        { err },
        "the node list can't be read; pools take any member until the controller sends it",
      );
    }
  }

  /** Takes the controller's list, or changes to it. An invalid one is logged and ignored. */
  receive(
    signed: SignedNodeList,
    trust: { readonly clusterId: string; readonly manifestPublicKeyPem: string },
  ): void {
    try {
      const change = verifyNodeList(signed, trust.manifestPublicKeyPem);
      // After a missed change, the old digest brings the whole list on the next connection.
      const digest = change.base === '' || change.base === this.digest ? change.digest : this.digest;
      if (digest !== '')
        this.#use({
          clusterId: trust.clusterId,
          digest,
          nodes: withChange(this.nodes, change),
          network: change.network,
        });
    } catch (err) {
      this.#logger.error({ err }, "the controller's node list was rejected; the previous one stays in force");
    }
  }

  /** Resolves when nothing is being written. */
  saved(): Promise<void> {
    return this.#saving.idle();
  }

  #use(held: HeldList): void {
    this.#held = held;
    void this.#saving
      .run(async () => {
        if (held === this.#held) await saveNodeList(this.#path, held);
      })
      .catch((err: unknown) => this.#logger.warn({ err }, 'saving the node list failed'));
    this.#changed();
  }
}
