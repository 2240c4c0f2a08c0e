import { randomUUID } from 'node:crypto';
import {
  type ClaimMessage,
  type ControllerPlace,
  type ControllerRole,
  exchangeClaims,
  inParallel,
  readStatement,
  signStatement,
} from '@shoal/common';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';

/** A running controller's signed statement about itself. */
interface Sender extends ControllerPlace {
  readonly kind: 'controller-running';
  readonly process: string;
  readonly role: ControllerRole;
  /** The process that this answers, so that an earlier answer can't be replayed. Empty in requests. */
  readonly to: string;
}

export interface ClaimExchangesDeps {
  readonly cluster: Pick<ClusterIdentity, 'id' | 'signingKey'>;
  /** gossip.listen */
  readonly listen: string;
  /** What this controller reports about itself. */
  readonly own: () => ControllerPlace & { readonly role: ControllerRole; readonly claim: string | undefined };
  /** A controller that made no contact for this time has stopped, ms. */
  readonly goneAfterMs: number;
  /** Aborts when the controller stops. */
  readonly stopping: AbortSignal;
}

const callsAtOnce = 128;

/** This controller's exchanges of claims with nodes and with other controllers. */
export class ClaimExchanges {
  readonly #deps: ClaimExchangesDeps;
  readonly #process = randomUUID();
  readonly #standby = new Map<string, { readonly place: ControllerPlace; readonly at: number }>();

  constructor(deps: ClaimExchangesDeps) {
    this.#deps = deps;
  }

  /** Calls members. Returns their claims, not yet verified, and those of other active controllers (`rivals`). */
  async call(addresses: readonly string[]): Promise<Record<'claims' | 'rivals', (string | undefined)[]>> {
    const { listen, stopping } = this.#deps;
    const request = this.#message('');
    const answers: ClaimMessage[] = [];
    await inParallel(new Set(addresses), callsAtOnce, async (address) => {
      if (stopping.aborted) return;
      const answer = await exchangeClaims(address, request, listen);
      if (answer !== undefined) answers.push(answer);
    });
    const isFromRival = (answer: ClaimMessage): boolean => {
      const sender = this.#senderOf(answer);
      return sender?.role === 'active' && sender.to === this.#process;
    };
    return {
      claims: [...new Set(answers.map(({ claim }) => claim))],
      rivals: answers.filter(isFromRival).map(({ claim }) => claim),
    };
  }

  /** The answer to a request. Notes a sender that is on standby. */
  answer(request: ClaimMessage): ClaimMessage {
    const sender = this.#senderOf(request);
    if (sender?.role === 'standby') {
      const { host, addresses } = sender;
      this.#standby.set(addresses.join(), { place: { host, addresses }, at: performance.now() });
    }
    return this.#message(sender?.process ?? '');
  }

  /** Other controllers that are running on standby. */
  standby(): ControllerPlace[] {
    const since = performance.now() - this.#deps.goneAfterMs;
    return [...this.#standby.values()].filter(({ at }) => at > since).map(({ place }) => place);
  }

  #senderOf(message: ClaimMessage): Sender | undefined {
    const { publicKeyPem } = this.#deps.cluster.signingKey;
    const sender = readStatement<Sender>('controller-running', message.sender, publicKeyPem);
    return sender?.process === this.#process ? undefined : sender;
  }

  #message(to: string): ClaimMessage {
    const { cluster, own } = this.#deps;
    const { claim, role, host, addresses } = own();
    const sender: Sender = { kind: 'controller-running', process: this.#process, role, host, addresses, to };
    return { clusterId: cluster.id, claim, sender: signStatement(sender, cluster.signingKey.privateKeyPem) };
  }
}
