import type { Profile } from '@shoal/gossip';
import type { Test } from 'tap';
import { Child } from './child.js';
import { accusationOf, complaintsOf } from './go-log.js';
import type { Accusation, Kind, MemberSnapshot, Peer, View } from './peer.js';
import { decodeTags, encodeTags } from './serf-payloads.js';

/** How to run a controlled peer, and its options. */
export interface DrivenOptions {
  readonly kind: Exclude<Kind, 'serf'>;
  readonly command: readonly string[];
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly profile: Profile;
  readonly tags: Readonly<Record<string, string>>;
  /** memberlist only: metadata that isn't tags. Default: the tags. */
  readonly meta?: string;
  readonly keys?: readonly Uint8Array[];
  readonly label?: string;
  readonly delegateVersions?: readonly [min: number, max: number, current: number];
  /** memberlist only; version 1 adds padding before encryption. Default 2. */
  readonly protocolVersion?: number;
  readonly compress?: boolean;
  /** Its data in each push-pull. */
  readonly userState?: string;
  /** Whether to leave like Serf; Shoal only. Default true. */
  readonly serf?: boolean;
  readonly pushPullIntervalMs?: number;
  readonly gossipToTheDeadMs?: number;
  readonly rejoinIntervalMs?: number;
}

/** A node in the output of the two programs: memberlist's with metadata, Shoal's with tags. */
interface WrittenNode {
  readonly name: string;
  readonly address: string;
  readonly state: MemberSnapshot['state'];
  readonly incarnation: number;
  readonly meta?: string;
  readonly tags?: Record<string, string>;
}

interface Written {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: string;
  readonly event?: string;
  readonly node?: WrittenNode;
  readonly body?: string;
}

/** A key as in options and requests. */
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

/** A peer controlled by lines of JSON: `memberlist-peer`, or `shoal-peer.js` for Shoal's library. */
export class DrivenPeer implements Peer {
  readonly kind: Exclude<Kind, 'serf'>;
  readonly name: string;
  readonly address: string;
  readonly accusations: Accusation[] = [];
  /** Bodies of the received user messages, including duplicates. */
  readonly received: Buffer[] = [];
  /** User states from push-pulls. */
  readonly states: Buffer[] = [];
  readonly #child: Child;
  readonly #waiting = new Map<number, (written: Written) => void>();
  #lastId = 0;
  #logRead = 0;

  private constructor(t: Test, options: DrivenOptions) {
    this.kind = options.kind;
    this.name = options.name;
    this.address = `${options.host}:${options.port}`;
    this.#child = new Child(t, options, (line) => this.#read(JSON.parse(line) as Written));
    this.#child.process.on('exit', () => {
      for (const settle of this.#waiting.values()) settle({ error: `${this.name} has ended` });
    });
  }

  /** Starts a node as its own cluster. */
  static async start(t: Test, options: DrivenOptions): Promise<DrivenPeer> {
    const { kind: _kind, command: _command, namespace: _namespace, keys = [], userState, ...rest } = options;
    const peer = new DrivenPeer(t, options);
    const meta = options.meta === undefined ? encodeTags(options.tags) : Buffer.from(options.meta);
    await peer.request('start', {
      options: {
        ...rest,
        keys: keys.map(base64),
        meta: base64(meta),
        ...(userState !== undefined && { userState: base64(Buffer.from(userState)) }),
      },
    });
    return peer;
  }

  /** Sends a request and waits for the answer. Throws an Error with the peer's reason. */
  async request(what: string, fields: object = {}): Promise<unknown> {
    if (!this.#child.running)
      throw new Error(`${this.name} does not run: ${this.#child.log.slice(-3).join('\n')}`);
    const id = ++this.#lastId;
    const answered = new Promise<Written>((resolve) => this.#waiting.set(id, resolve));
    this.#child.process.stdin?.write(`${JSON.stringify({ id, do: what, ...fields })}\n`);
    const { error, result } = await answered;
    this.#waiting.delete(id);
    if (error !== undefined) throw new Error(error);
    return result;
  }

  async join(address: string): Promise<void> {
    await this.request('join', { addresses: [address] });
  }

  async view(): Promise<View> {
    const nodes = (await this.request('members')) as readonly WrittenNode[];
    return new Map(nodes.map((node) => [node.name, snapshotOf(node)]));
  }

  async setTags(tags: Readonly<Record<string, string>>): Promise<void> {
    await this.request('setMeta', { tags, meta: base64(encodeTags(tags)) });
  }

  /** Sends one message to one node, over UDP or (`reliable`) TCP. */
  async send(to: string, body: Uint8Array, reliable: boolean): Promise<void> {
    await this.request('send', { to, reliable, body: base64(body) });
  }

  async broadcast(body: Uint8Array): Promise<void> {
    await this.request('broadcast', { body: base64(body) });
  }

  /** Changes the keyring. Returns its keys in base64, the primary one first. */
  async changeKeys(change: 'installKey' | 'useKey' | 'removeKey', key: Uint8Array): Promise<string[]> {
    return (await this.request(change, { key: base64(key) })) as string[];
  }

  async leave(): Promise<void> {
    await this.request('leave');
    await this.kill();
  }

  kill(): Promise<void> {
    return this.#child.end('SIGKILL');
  }

  complaints(): string[] {
    return complaintsOf(this.#child.log);
  }

  /** Lines of its log. */
  get log(): readonly string[] {
    return this.#child.log;
  }

  #read(written: Written): void {
    this.#readLog();
    const body = Buffer.from(written.body ?? '', 'base64');
    switch (written.event) {
      case undefined:
        this.#waiting.get(written.id ?? 0)?.(written);
        break;
      case 'user':
        this.received.push(body);
        break;
      case 'state':
        this.states.push(body);
        break;
      case 'suspect':
      case 'dead':
        this.accusations.push({ accused: written.node?.name ?? '', verdict: written.event });
        break;
    }
  }

  #readLog(): void {
    for (const line of this.#child.log.slice(this.#logRead)) {
      const accusation = accusationOf(line);
      if (accusation) this.accusations.push(accusation);
    }
    this.#logRead = this.#child.log.length;
  }
}

function snapshotOf({ state, address, incarnation, tags, meta = '' }: WrittenNode): MemberSnapshot {
  return { state, address, incarnation, tags: tags ?? decodeTags(Buffer.from(meta, 'base64')) };
}
