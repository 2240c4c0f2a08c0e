import { isIP } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseAddress, presentNames, SerialQueue, type Spec, wordsInParams } from '@shoal/common';
import type { Session } from '../../fleet/nodes/session.js';
import type { NamesDeps } from './deps.js';
import { HostList } from './host-list.js';

/** Changes within this time are sent together, ms. */
const intervalMs = 1000;

/** Sends the nodes for /etc/hosts to all agents, if the spec has `hostsFile: true`. */
export class HostNamesSender {
  readonly #deps: NamesDeps;
  readonly #queue = new SerialQueue();
  /** The last digest that was sent on each connection. */
  readonly #sent = new WeakMap<Session, string>();
  readonly #timer: NodeJS.Timeout;
  #list = new HostList();
  /** The revisions of the last round; undefined: nodes have changed since. */
  #upToDateWith: string | undefined;

  constructor(deps: NamesDeps) {
    this.#deps = deps;
    const update = () =>
      void this.#queue
        .run(() => this.#update())
        .catch((err: unknown) => deps.logger.warn({ err }, 'names for /etc/hosts not sent'));
    const outdate = (): void => {
      this.#upToDateWith = undefined;
    };
    deps.nodes.onChange(outdate, ['presence', 'names']);
    // Services in the same revision may need the names.
    deps.rollouts.onCommit(update);
    this.#timer = setInterval(update, intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#queue.idle();
  }

  async #update(): Promise<void> {
    const { nodes, rollouts, manifests } = this.#deps;
    const changing = rollouts.running.flatMap(({ from, revision }) => [from, revision]);
    const revisions = [...new Set([...rollouts.versions.goodRevisions, ...changing])].filter(Boolean);
    if (nodes.holds.isHeld || this.#upToDateWith === revisions.join()) return;
    const specs = await Promise.all(revisions.map(async (one) => (await manifests.content(one)).spec));
    this.#upToDateWith = revisions.join();
    // A version that some node may still run, or return to, can rely on the names. So they stay until none has them.
    const isOn = specs.some(({ hostsFile }) => hostsFile === true);
    this.#list = new HostList(isOn ? this.#addresses(specs) : undefined, this.#list);
    for (const session of nodes.sessions()) {
      const digest = this.#sent.get(session) ?? nodes.hosts.naming(session.node)?.hostsDigest;
      const message = digest === undefined ? undefined : this.#list.messageFor(digest);
      if (message === undefined) continue;
      session.outbox.request({ hostNames: message });
      this.#sent.set(session, this.#list.digest);
      await nextTurn();
    }
  }

  #addresses(specs: readonly Spec[]): Map<string, string> {
    const { nodes, membership } = this.#deps;
    const places = nodes.addressedPlaces();
    const addresses = new Map<string, string>();
    for (const { name, address } of places) {
      // Without a link, the gossip has the newer address. It has also resolved a name in gossip.advertise.
      const isReported = nodes.presence(name) === 'connected' && isIP(address ?? '') !== 0;
      const member = isReported ? undefined : membership.member(name);
      const host = member === undefined ? address : parseAddress(member.address).host;
      if (host !== undefined) addresses.set(name, host);
    }
    // A former name stays as long as a service may connect to it.
    const renamed = presentNames(places);
    const words = renamed.size === 0 ? [] : specs.map(wordsInParams);
    for (const [former, present] of renamed) {
      const host = addresses.get(present);
      if (host !== undefined && words.some((used) => used.has(former))) addresses.set(former, host);
    }
    return addresses;
  }
}
