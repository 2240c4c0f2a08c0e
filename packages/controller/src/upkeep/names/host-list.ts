import { type HostNames, sha256 } from '@shoal/common';

/** One version of the nodes for /etc/hosts, with the messages that bring a node to it. */
export class HostList {
  /** Empty: switched off. */
  readonly digest: string;
  readonly #addresses: ReadonlyMap<string, string>;
  readonly #whole: HostNames;
  readonly #delta: HostNames | undefined;

  /** `addresses`: by name, always in the same order; undefined: switched off. */
  constructor(addresses?: ReadonlyMap<string, string>, previous?: HostList) {
    const entries = [...(addresses ?? [])];
    const digest = addresses ? sha256(entries.join()).slice(0, 16) : '';
    this.digest = digest;
    this.#addresses = addresses ?? new Map();
    this.#whole = { digest, addresses: Object.fromEntries(entries) };
    if (addresses === undefined || previous === undefined) return;
    const changed = entries.filter(([name, address]) => previous.#addresses.get(name) !== address);
    const gone = [...previous.#addresses.keys()]
      .filter((name) => !addresses.has(name))
      .map((name) => [name, '']);
    this.#delta = { digest, base: previous.digest, addresses: Object.fromEntries([...changed, ...gone]) };
  }

  /** What to send to a node with this digest; undefined: it is up to date. */
  messageFor(digest: string): HostNames | undefined {
    if (digest === this.digest) return undefined;
    return digest === this.#delta?.base ? this.#delta : this.#whole;
  }
}
