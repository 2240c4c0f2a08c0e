import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { inParallel, normalHost } from '@shoal/common';
import type { NetworkSetup, Peer } from './setup.js';

/** See `TunnelFailure` in link.proto. */
export type ProbeFailure = 'handshake' | 'answer' | 'size';

export interface ProbeDeps {
  readonly port: number;
  /** The keys of the peers with a recent handshake. */
  greeted(): Promise<ReadonlySet<string>>;
  /** The time for one answer, in milliseconds. Default: 1000. */
  readonly waitMs?: number;
}

type Tunnel = Pick<NetworkSetup, 'family' | 'listenHost' | 'mtu' | 'peers'>;

const [question, answer] = [1, 2];
const headBytes = 9;
/** How many peers that answered last time are asked again in a round. */
const repeated = 8;
const atOnce = 64;

/** Sends packets of the tunnel's full size to the agents of the peers, and returns theirs. */
export class TunnelProbes {
  readonly #deps: ProbeDeps;
  readonly #waiting = new Map<string, () => void>();
  /** By `#idOf`, the one that was asked longest ago first. */
  #results = new Map<string, ProbeFailure | 'reached'>();
  #tunnel: Tunnel | undefined;
  #hosts: ReadonlySet<string> = new Set();
  #socket: Socket | undefined;

  constructor(deps: ProbeDeps) {
    this.#deps = deps;
  }

  /** Undefined: there is no tunnel. Rejects if the port can't be used. */
  async use(tunnel: Tunnel | undefined): Promise<void> {
    if (tunnel?.listenHost !== this.#tunnel?.listenHost) {
      this.#socket?.close();
      this.#socket = undefined;
    }
    this.#tunnel = tunnel;
    this.#hosts = new Set(tunnel?.peers.map(({ host }) => host));
    const ids = new Set(tunnel?.peers.map((peer) => this.#idOf(peer)));
    this.#results = new Map([...this.#results].filter(([id]) => ids.has(id)));
    if (tunnel !== undefined) this.#socket ??= await this.#listen(tunnel);
  }

  /** What the last probe of each peer found. Those that weren't asked are missing. */
  get results(): Map<string, ProbeFailure | 'reached'> {
    const found = (this.#tunnel?.peers ?? []).map(
      (peer) => [peer.name, this.#results.get(this.#idOf(peer))] as const,
    );
    return new Map(found.flatMap(([name, result]) => (result ? [[name, result]] : [])));
  }

  /** Asks the living peers that haven't answered, and some of the others. */
  async round(isAlive: (name: string) => boolean): Promise<void> {
    const { peers = [], mtu = 0, family = 4 } = this.#tunnel ?? {};
    const byId = new Map(
      peers.flatMap((peer) => (peer.key && isAlive(peer.name) ? [[this.#idOf(peer), peer]] : [])),
    );
    for (const id of this.#results.keys()) if (!byId.has(id)) this.#results.delete(id);
    const reached = [...this.#results.keys()].filter((id) => this.#results.get(id) === 'reached');
    const resting = new Set(reached.slice(repeated));
    let greeted: Promise<ReadonlySet<string>> | undefined;
    const due = [...byId].filter(([id]) => !resting.has(id));
    await inParallel(due, atOnce, async ([id, { host, key = '' }]) => {
      let result: ProbeFailure | 'reached' = 'reached';
      const fullBytes = mtu - (family === 4 ? 28 : 48);
      if (!(await this.#ask(host, fullBytes))) {
        if (await this.#ask(host, headBytes))
          result = (await this.#ask(host, fullBytes)) ? 'reached' : 'size';
        else {
          greeted ??= this.#deps.greeted();
          result = (await greeted).has(key) ? 'answer' : 'handshake';
        }
      }
      this.#results.delete(id);
      this.#results.set(id, result);
    });
  }

  /** A result holds only for one path. */
  #idOf({ key, host, endpoint }: Peer): string {
    return `${key} ${host} ${endpoint} ${this.#tunnel?.mtu}`;
  }

  async #ask(host: string, bytes: number): Promise<boolean> {
    const { port, waitMs = 1000 } = this.#deps;
    const packet = Buffer.concat([Buffer.of(question), randomBytes(headBytes - 1)], bytes);
    const id = `${host} ${packet.toString('hex', 1, headBytes)}`;
    for (let tries = 0; tries < 2 && this.#socket !== undefined; tries += 1) {
      const isAnswered = await new Promise<boolean>((resolve) => {
        const timer = setTimeout(resolve, waitMs, false);
        this.#waiting.set(id, () => {
          clearTimeout(timer);
          resolve(true);
        });
        this.#socket?.send(packet, port, host, () => {});
      });
      this.#waiting.delete(id);
      if (isAnswered) return true;
    }
    return false;
  }

  async #listen({ family, listenHost }: Tunnel): Promise<Socket> {
    const socket = createSocket(family === 4 ? 'udp4' : 'udp6').unref();
    socket.on('message', (packet, { address }) => {
      const host = normalHost(address);
      if (packet[0] === answer) this.#waiting.get(`${host} ${packet.toString('hex', 1, headBytes)}`)?.();
      else if (packet[0] === question && this.#hosts.has(host))
        socket.send(packet.fill(answer, 0, 1), this.#deps.port, host, () => {});
    });
    try {
      await once(socket.bind(this.#deps.port, listenHost), 'listening');
      return socket.on('error', () => {});
    } catch (error) {
      socket.close();
      throw error;
    }
  }
}
