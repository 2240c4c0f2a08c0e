import type { Gossip } from '@shoal/gossip';
import type { BanRecord } from './ban-list.js';
import type { BanStore } from './ban-store.js';
import { decodeBanMessage, encodeBanMessage } from './ban-wire.js';

/** Time to collect news before it is sent, milliseconds. */
const collectMs = 100;
/** Time between two messages with news, milliseconds. The gossip's datagrams carry about one broadcast a second. */
const pauseMs = 1000;
/** More news in one message means that this member has caught up with the others, who don't need it. */
const mostNews = 5000;
/** How many members get what isn't broadcast. Each passes it on, so about 3 in 10,000 have to wait for an exchange. */
const fanOut = 8;

/** Spreads bans: news by broadcast, or by TCP if there is much of it; everything else in the exchange of states. */
export class BanGossip {
  readonly #store: BanStore;
  #gossip: Gossip | undefined;
  #waiting: BanRecord[] = [];
  #isReceiving = false;
  #spreadAt = Number.NEGATIVE_INFINITY;

  constructor(store: BanStore) {
    this.#store = store;
    store.on('news', (records) => {
      if (this.#isReceiving && records.length > mostNews) return;
      const waitMs = Math.max(collectMs, this.#spreadAt + pauseMs - performance.now());
      if (this.#waiting.length === 0) setTimeout(() => this.#spread(), waitMs).unref();
      this.#waiting = this.#waiting.concat(records);
    });
  }

  /** For the gossip's option of that name. Only a digest: a member with another one answers with its list. */
  readonly localState = (): Uint8Array =>
    encodeBanMessage({ from: this.#gossip?.self.name ?? '', digest: this.#store.digest() });

  /** Call this for each new member, before it joins. Undefined: it is about to stop. */
  use(gossip: Gossip | undefined): void {
    this.#gossip = gossip;
    if (gossip === undefined) return;
    this.#store.belongTo(gossip.self.tags['id'] ?? '');
    gossip.on('message', ({ body }) => this.#receive(body));
    gossip.on('remoteState', ({ state }) => this.#receive(state));
  }

  #receive(bytes: Uint8Array): void {
    const store = this.#store;
    const message = decodeBanMessage(bytes, store.now(), (network) => store.list.knows(network));
    if (message === undefined) return;
    if ('records' in message) {
      this.#isReceiving = true;
      store.merge(message.records);
      this.#isReceiving = false;
    } else if (message.digest !== store.digest()) {
      const records = store.list.records(store.now());
      if (records.length > 0) this.#send(message.from, encodeBanMessage({ records }));
    }
  }

  #spread(): void {
    const body = encodeBanMessage({ records: this.#waiting });
    const gossip = this.#gossip;
    this.#waiting = [];
    this.#spreadAt = performance.now();
    if (gossip === undefined) return;
    if (body.length <= gossip.maxMessageBytes) {
      gossip.broadcast(body);
      return;
    }
    const others = gossip.members().filter(({ self, state }) => !self && state === 'alive');
    for (let sent = 0; sent < fanOut && others.length > 0; sent += 1) {
      for (const { name } of others.splice(Math.random() * others.length, 1)) this.#send(name, body);
    }
  }

  /** The next exchange of states makes up for a failure. */
  #send(member: string, body: Uint8Array): void {
    this.#gossip?.send(member, body, { reliable: true }).catch(() => undefined);
  }
}
