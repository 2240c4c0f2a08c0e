import { type ChannelCredentials, connectivityState, credentials } from '@grpc/grpc-js';
import {
  type CertificateAuthority,
  controllerChannelOptions,
  fromServiceError,
  isConnectionFailure,
  messageOf,
  type PeersClient,
  parseAddress,
  presentedChain,
  ShoalError,
  services,
} from '@shoal/common';
import type { Roster } from '../roster/roster.js';

export interface PeerDeps {
  readonly roster: Pick<Roster, 'self' | 'members'>;
  readonly cluster: { readonly id: string; readonly authority: CertificateAuthority };
  readonly now: () => number;
}

/** The call that returns the name of the controller at an address. */
export const nameCall = 'peers.name';

const connectMs = 3000;
/** A failed connection isn't tried again for this long, however many requests wait, ms. */
const retryMs = 200;

/** A controller that is frozen or without power is disconnected within 6 s. */
const channelOptions = {
  ...controllerChannelOptions,
  'grpc.keepalive_time_ms': 1000,
  'grpc.keepalive_timeout_ms': 5000,
  'grpc.max_receive_message_length': -1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_retries': 0,
} as const;

/** The error that the controller sent, or `controller-unreachable` if the connection failed. */
export function peerError(controller: string, thrown: unknown): ShoalError {
  const error = fromServiceError(thrown);
  if (!isConnectionFailure(thrown)) return error;
  return unreachable(controller, error.code === 'deadline_exceeded' ? 'no answer in time' : error.message);
}

function unreachable(controller: string, why: string): ShoalError {
  return new ShoalError('controller-unreachable', `The controller ${controller} can't be reached: ${why}`, {
    hint: 'Check that it is running, and that the controllers can reach each other on the gRPC port.',
  });
}

/** Keeps one connection to each other controller, at the first of its addresses that answers. */
export class PeerConnections {
  readonly #deps: PeerDeps;
  readonly #ready = new Map<string, PeersClient>();
  readonly #dialing = new Map<string, Promise<PeersClient>>();
  #isClosed = false;

  constructor(deps: PeerDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError `controller-unreachable`, or `controllers-only` if it refuses this controller */
  async to(controller: string): Promise<PeersClient> {
    const known = this.#ready.get(controller);
    if (known?.getChannel().getConnectivityState(false) === connectivityState.READY) return known;
    known?.close();
    this.#ready.delete(controller);
    const started = this.#dialing.get(controller);
    if (started !== undefined) return started;
    const dialing = this.#dial(controller);
    this.#dialing.set(controller, dialing);
    const forget = () => this.#dialing.delete(controller);
    dialing.then(forget, () => setTimeout(forget, retryMs).unref());
    return dialing;
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#ready.values()) client.close();
  }

  async #dial(controller: string): Promise<PeersClient> {
    const addresses = this.#deps.roster.members().find(({ name }) => name === controller)?.grpc ?? [];
    if (addresses.length === 0) throw unreachable(controller, 'its address is unknown');
    const identity = await this.#credentials();
    const clients = addresses.map((address) => new (services().Peers)(address, identity, channelOptions));
    try {
      const client = await Promise.any(
        clients.map((each, index) => expectName(each, addresses[index] ?? '', controller)),
      );
      if (!this.#isClosed) this.#ready.set(controller, client);
      return client;
    } catch (thrown) {
      throw peerError(controller, (thrown as AggregateError).errors[0]);
    } finally {
      for (const client of clients) if (client !== this.#ready.get(controller)) client.close();
    }
  }

  /** Each connection gets a new certificate, so there is nothing to store or renew. */
  async #credentials(): Promise<ChannelCredentials> {
    const { cluster, roster, now } = this.#deps;
    const { authority, id: clusterId } = cluster;
    const own = await authority.issueController({ clusterId, name: roster.self.name, days: 30, now: now() });
    return credentials.createSsl(
      Buffer.from(authority.certificatePem),
      Buffer.from(own.keyPem),
      Buffer.from(own.certificatePem),
    );
  }
}

/** An address can lead to another controller: that of a balancer, or of a bridge that every host has. */
async function expectName(client: PeersClient, address: string, controller: string): Promise<PeersClient> {
  // grpc-js never gives up a handshake, so each attempt would leave a socket to a frozen controller open.
  await presentedChain({ ...parseAddress(address), timeoutMs: connectMs }).catch((thrown: unknown) => {
    throw unreachable(controller, messageOf(thrown));
  });
  const request = { name: nameCall, inputJson: Buffer.from('null') };
  const [answer] = await client.Ask(request, { deadline: Date.now() + connectMs }).toArray();
  const found: unknown = JSON.parse(String(answer.data));
  if (found !== controller) throw unreachable(controller, `${found} answers at its address`);
  return client;
}
