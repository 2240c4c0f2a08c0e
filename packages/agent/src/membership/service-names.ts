import {
  digestOfNames,
  jsonObject,
  type MemberView,
  namesDigestOf,
  servicesOfTags,
  withAllServices,
  withFormerServices,
} from '@shoal/common';
import type { Gossip } from '@shoal/gossip';
import { portsDigestTag } from './tags.js';

type Tags = MemberView['tags'];

/** Starts each message. Serf's messages start with a byte below 16. */
const prefix = 'services/1 ';
/** Wait before an unanswered question is repeated, milliseconds. */
const askAgainMs = 1000;

const digestsOf = (tags: Tags): string[] => [namesDigestOf(tags) ?? [], tags[portsDigestTag] ?? []].flat();

/**
 * Completes the tags of members whose services or ports don't fit into them (see `allServicesTag` and `portsDigestTag`).
 * Members ask each other for the lists. A list is identified by its digest, so any member can answer, and late answers do no harm.
 */
export class ServiceNames {
  readonly #changed: () => void;
  /** Sorted names by digest. */
  readonly #lists = new Map<string, readonly string[]>();
  /** The last tags of each member that could be completed, before that. */
  readonly #last = new Map<string, Tags>();
  /** The last ports of each member that were known, for the tag `prt`. */
  readonly #lastPorts = new Map<string, string | undefined>();
  readonly #asked = new Set<string>();
  #gossip: Gossip | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** `changed` is called when names have arrived. */
  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** Takes the names from members that an earlier run has completed. */
  restore(members: readonly MemberView[]): void {
    for (const { name, tags } of members) {
      this.#last.set(name, tags);
      this.#lastPorts.set(name, tags['prt']);
      if (namesDigestOf(tags) !== undefined) this.add(Object.keys(servicesOfTags(tags)));
      if (portsDigestTag in tags && tags['prt']) this.add(tags['prt'].split(','));
    }
  }

  /** Knows this list from now on, as long as a member has it. */
  add(names: readonly string[]): void {
    const sorted = names.toSorted();
    const digest = digestOfNames(sorted);
    if (this.#lists.has(digest)) return;
    const current = (this.#gossip?.members() ?? []).map(({ tags }) => tags);
    const used = new Set([...this.#last.values(), ...current].flatMap(digestsOf));
    for (const known of this.#lists.keys()) if (!used.has(known)) this.#lists.delete(known);
    this.#lists.set(digest, sorted);
  }

  /** Call this for each new member, before it joins. Undefined: it is about to stop. */
  use(gossip: Gossip | undefined): void {
    this.#gossip = gossip;
    gossip?.on('message', ({ body }) => this.#receive(body));
    gossip?.on('change', ({ type, member }) => {
      if (type === 'forget') for (const map of [this.#last, this.#lastPorts]) map.delete(member.name);
      else this.#ask(member, member.name);
    });
  }

  /** The member with all services in `svc`, `drain` and `prt`. Until a list arrives, it keeps its former one. */
  complete(member: MemberView): MemberView {
    return this.#withPorts(this.#withServices(member));
  }

  #withPorts(member: MemberView): MemberView {
    const { name, tags } = member;
    const digest = tags[portsDigestTag];
    const prt =
      digest === undefined ? tags['prt'] : (this.#lists.get(digest)?.join() ?? this.#lastPorts.get(name));
    this.#lastPorts.set(name, prt);
    return prt === undefined || prt === tags['prt'] ? member : { ...member, tags: { ...tags, prt } };
  }

  #withServices(member: MemberView): MemberView {
    const tags = this.#completed(member.tags);
    if (tags !== undefined) {
      this.#last.set(member.name, member.tags);
      return tags === member.tags ? member : { ...member, tags };
    }
    const last = this.#last.get(member.name) ?? {};
    return { ...member, tags: withFormerServices(member.tags, this.#completed(last) ?? last) };
  }

  #completed(tags: Tags): Tags | undefined {
    const digest = namesDigestOf(tags);
    if (digest === undefined) return tags;
    const names = this.#lists.get(digest);
    return names && withAllServices(tags, names);
  }

  #ask({ tags }: Pick<MemberView, 'tags'>, whom: string): void {
    for (const digest of digestsOf(tags)) {
      if (this.#lists.has(digest) || this.#asked.has(digest)) continue;
      this.#asked.add(digest);
      this.#send(whom, { from: this.#gossip?.self.name, digest });
      this.#timer ??= setTimeout(() => this.#askAgain(), askAgainMs).unref();
    }
  }

  /** Also asks other members, because the owner may be out of reach. */
  #askAgain(): void {
    this.#timer = undefined;
    this.#asked.clear();
    const others = (this.#gossip?.members() ?? []).filter(({ self, state }) => !self && state === 'alive');
    for (const member of others) {
      const whom = Math.random() < 0.5 ? member : others[Math.floor(Math.random() * others.length)];
      this.#ask(member, (whom ?? member).name);
    }
  }

  #receive(body: Uint8Array): void {
    const text = new TextDecoder().decode(body);
    if (!text.startsWith(prefix)) return;
    const { from, digest, names } = jsonObject(text.slice(prefix.length)) ?? {};
    if (typeof from === 'string' && typeof digest === 'string' && this.#lists.has(digest)) {
      this.#send(from, { names: this.#lists.get(digest) });
    } else if (Array.isArray(names) && names.every((name) => typeof name === 'string')) {
      this.#asked.delete(digestOfNames(names));
      this.add(names);
      this.#changed();
    }
  }

  /** The next question makes up for a failure. */
  #send(member: string, message: object): void {
    const body = Buffer.from(prefix + JSON.stringify(message));
    this.#gossip?.send(member, body, { reliable: true }).catch(() => undefined);
  }
}
