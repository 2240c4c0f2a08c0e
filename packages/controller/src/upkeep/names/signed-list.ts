import { type ListedNode, type NetworkPlan, type SignedNodeList, sha256, signNodeList } from '@shoal/common';

type Nodes = ReadonlyMap<string, ListedNode>;

export function isSameListing(a: ListedNode | undefined, b: ListedNode | undefined): boolean {
  return (
    a?.labels?.join() === b?.labels?.join() &&
    (['site', 'host', 'privateHost', 'isTranslated', 'key'] as const).every((part) => a?.[part] === b?.[part])
  );
}

/** One version of the list of nodes, with the messages that bring a node to it. Each is signed once, if needed. */
export class SignedList {
  readonly digest: string;
  readonly nodes: Nodes;
  readonly #network: NetworkPlan | undefined;
  readonly #privateKeyPem: string;
  readonly #previous: Pick<SignedList, 'digest' | 'nodes'> | undefined;
  #whole: SignedNodeList | undefined;
  #delta: SignedNodeList | undefined;

  /** `nodes`: always in the same order. */
  constructor(nodes: Nodes, privateKeyPem: string, previous?: SignedList, network?: NetworkPlan) {
    this.digest = sha256(JSON.stringify([...nodes, network])).slice(0, 32);
    this.#network = network;
    this.nodes = nodes;
    this.#privateKeyPem = privateKeyPem;
    this.#previous = previous && { digest: previous.digest, nodes: previous.nodes };
  }

  /** What to send to a node with this digest; undefined: it is up to date. */
  messageFor(digest: string): SignedNodeList | undefined {
    if (digest === this.digest) return undefined;
    if (digest === this.#previous?.digest) {
      this.#delta ??= this.#sign(digest, this.#previous.nodes);
      return this.#delta;
    }
    this.#whole ??= this.#sign('', new Map());
    return this.#whole;
  }

  #sign(base: string, before: Nodes): SignedNodeList {
    const changed = [...this.nodes].filter(([name, node]) => !isSameListing(node, before.get(name)));
    const gone = [...before.keys()].filter((name) => !this.nodes.has(name)).map((name) => [name, null]);
    const nodes = Object.fromEntries([...changed, ...gone]);
    return signNodeList(
      { digest: this.digest, base, nodes, ...(this.#network && { network: this.#network }) },
      this.#privateKeyPem,
    );
  }
}
