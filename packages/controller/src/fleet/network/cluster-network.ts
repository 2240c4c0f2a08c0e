import { isDeepStrictEqual } from 'node:util';
import {
  createNotice,
  isTunnelKey,
  type ListedNode,
  type Logger,
  leavesPrivateNetwork,
  linksText,
  type NetworkPlan,
  type NetworkSpec,
  type NetworkView,
  type Notice,
  normalHost,
  parseAddress,
  plainLinks,
  plainText,
  SerialQueue,
  tunnelDefaults,
} from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterDefaults } from '../../records/cluster/cluster-defaults.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import { exposureNotices } from './exposure.js';
import { type NetworkNode, type NetworkNodes, networkNodes } from './network-node.js';
import { firstSourcePort, graceMs, offlineNodes, tunnelProblems, unfitNodes } from './obstacles.js';
import { advance, declinesTunnel, noTunnel, type Progress, wantsTunnel } from './phases.js';

export const networkKey = 'network';

export interface ClusterNetworkDeps {
  readonly store: Store;
  readonly config: Pick<BaseConfig, 'grpc' | 'gossip' | 'http' | 'store'>;
  readonly defaults: Pick<ClusterDefaults, 'privateAddresses'>;
  readonly nodes: NetworkNodes & Pick<Nodes, 'onChange'>;
  /** The oldest first. */
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

type Stored = Progress & Pick<NetworkPlan, 'port' | 'mtu'>;

const intervalMs = 500;
const show = { code: 'network', text: 'See all nodes', command: 'shoal network', link: null };

/** Leads the nodes through the phases of the tunnel. They learn each one from the list of nodes. */
export class ClusterNetwork {
  /** Undefined until it is known. */
  plan: NetworkPlan | undefined;
  readonly #deps: ClusterNetworkDeps;
  readonly #queue = new SerialQueue();
  readonly #listeners: (() => void)[] = [];
  #stored: Stored = { ...noTunnel, ...tunnelDefaults };
  #contents: readonly RevisionContent[] = [];
  #nodes: readonly NetworkNode[] = [];
  #isWanted = false;
  #isOutdated = true;
  #obstacles: { readonly texts: readonly string[]; readonly since: number } | undefined;
  #exposure: { readonly key: readonly unknown[]; readonly notices: Notice[] } | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: ClusterNetworkDeps) {
    this.#deps = deps;
    deps.nodes.onChange(() => {
      this.#isOutdated = true;
    }, ['presence', 'names', 'network']);
  }

  async start(): Promise<void> {
    this.#stored = (await getJson<Stored>(this.#deps.store, networkKey))?.value ?? this.#stored;
    await this.#update();
    this.#timer = setInterval(() => void this.#update(), intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#queue.idle();
  }

  /** Called when `plan` has changed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** What the list of nodes says about a node's network. */
  listing(name: string): Partial<ListedNode> {
    const { phase = 'off', privateAddresses = false } = this.plan ?? {};
    const { key = '', privateHost = '', isTranslated = false } = this.#deps.nodes.network(name) ?? {};
    const isUsed = privateHost !== '' && (phase !== 'off' || (privateAddresses && isTranslated));
    return {
      ...(isUsed && {
        privateHost: normalHost(privateHost).slice(0, 64),
        ...(isTranslated && { isTranslated }),
      }),
      ...(phase !== 'off' && isTunnelKey(key) && { key }),
    };
  }

  async view(): Promise<NetworkView> {
    await this.#update();
    const { phase, isSettled } = this.#stored;
    return {
      encryption: this.#isWanted ? 'wireguard' : (this.#setting.encryption ?? 'none'),
      phase,
      isSettled: isSettled && this.#isWanted === (phase === 'on'),
      isEncrypted: this.#isEncrypted,
      obstacles: this.#obstacles?.texts ?? [],
      exposure: this.#exposed(),
      nodes: this.#nodes.map(({ name, site, address, isConnected, state }) => ({
        ...{ name, site, address, connected: isConnected },
        privateAddress: plainText(state?.privateHost ?? '', 64),
        phase: plainText(state?.phase ?? 'off', 10),
        implementation: isConnected ? plainText(state?.implementation ?? '', 20) : '',
        reached: isConnected ? (state?.reached ?? 0) : 0,
      })),
    };
  }

  /** That services can't reach each other. */
  #failure(): Notice | undefined {
    const { phase } = this.#stored;
    if (phase === 'off' || phase === 'trial' || !this.#hasLasted) return undefined;
    const [first] = [...unfitNodes(this.#nodes), ...tunnelProblems(this.#nodes, this.#stored)];
    const text = `Services on some nodes can't reach each other. ${first}`;
    return first === undefined ? undefined : notice('tunnel-failing', text, 'critical');
  }

  notices(): Notice[] {
    const failure = this.#failure();
    return [...(failure ? [failure] : this.#progressNotices()), ...this.#exposed()];
  }

  #progressNotices(): Notice[] {
    const { phase, isSettled } = this.#stored;
    const [obstacle] = this.#hasLasted ? (this.#obstacles?.texts ?? []) : [];
    const isDone = this.#isWanted ? this.#isEncrypted : phase === 'off' && isSettled;
    if (isDone) return obstacle ? [notice('network-failing', obstacle)] : [];
    const content = this.#contents.at(-1);
    const isPlain = obstacle !== undefined && (phase === 'off' || phase === 'trial');
    const links = isPlain && content ? plainLinks(content, this.#nodes) : [];
    // Nobody has asked for the tunnel, and no known link needs it.
    const isHarmless =
      this.#isWanted && isPlain && links.length === 0 && this.#setting.encryption === undefined;
    const exposed = links.length === 0 ? '' : `. It is plain text ${linksText(links)}`;
    const state = this.#isWanted
      ? `Traffic between nodes isn't encrypted yet${exposed}`
      : 'The tunnel between nodes is being turned off';
    return [
      notice(
        'encryption-pending',
        `${state}. ${obstacle ?? `It is in the phase "${phase}"`}`,
        obstacle && !isHarmless ? 'warning' : 'info',
      ),
    ];
  }

  get #hasLasted(): boolean {
    return this.#deps.now() - (this.#obstacles?.since ?? Number.POSITIVE_INFINITY) >= graceMs;
  }

  get #isEncrypted(): boolean {
    return this.#stored.phase === 'on' && this.#stored.isSettled;
  }

  get #setting(): NetworkSpec {
    return this.#contents.at(-1)?.spec.network ?? {};
  }

  #exposed(): Notice[] {
    const content = this.#contents.at(-1);
    if (content === undefined) return [];
    const isCovered = this.#isWanted || this.#setting.encryption !== 'none';
    const places = this.#nodes.map(({ name, site, address }) => `${name} ${site} ${address}`).join();
    const key = [content.spec, isCovered, places];
    if (!this.#exposure?.key.every((part, at) => part === key[at]))
      this.#exposure = { key, notices: exposureNotices(content, this.#nodes, isCovered) };
    return this.#exposure.notices;
  }

  #update(): Promise<void> {
    return this.#queue
      .run(() => this.#step())
      .catch((err: unknown) => {
        this.#isOutdated = true;
        this.#deps.logger.warn({ err }, "the tunnel's next phase wasn't decided");
      });
  }

  async #step(): Promise<void> {
    const { store, nodes, config, revisionsInUse, isPaused, now, logger } = this.#deps;
    const contents = await revisionsInUse();
    const isSame =
      this.plan?.privateAddresses === this.#usesPrivateAddresses &&
      contents.length === this.#contents.length &&
      contents.every(({ spec }, at) => spec === this.#contents[at]?.spec);
    if (isSame && !this.#isOutdated) return;
    if (this.#isOutdated) this.#nodes = networkNodes(nodes);
    this.#isOutdated = isPaused();
    this.#contents = contents;
    const before = this.#stored;
    const settings = contents.map(({ spec }) => spec.network?.encryption);
    const isNeeded = leavesPrivateNetwork(this.#nodes);
    this.#isWanted = wantsTunnel(settings, before.phase, isNeeded);
    const { encryption } = this.#setting;
    // A spec that lacks the key must not move a working tunnel to a port that may be closed.
    const base =
      encryption === 'wireguard' || ['off', 'trial'].includes(before.phase) ? tunnelDefaults : before;
    const { port, mtu } = declinesTunnel(encryption) ? before : { ...base, ...this.#setting };
    const next = isPaused() ? before : { ...advance(before, this.#isWanted, this.#nodes), port, mtu };
    if (!isDeepStrictEqual(next, before)) {
      await store.transact({ writes: [putJson(networkKey, next)] });
      if (next.phase !== before.phase) logger.info({ phase: next.phase }, 'the tunnel is in a new phase');
      [this.#stored, this.#isOutdated] = [next, true];
      this.#isWanted = wantsTunnel(settings, next.phase, isNeeded);
    }
    const texts = this.#findObstacles();
    this.#obstacles = texts.length === 0 ? undefined : { texts, since: this.#obstacles?.since ?? now() };
    const privateAddresses = this.#usesPrivateAddresses;
    const { isSettled: _, ...tunnel } = next;
    const plan = { ...tunnel, outside: outsidePorts(config, this.#nodes), privateAddresses };
    if (isDeepStrictEqual(plan, this.plan)) return;
    this.plan = plan;
    for (const listener of this.#listeners) listener();
  }

  get #usesPrivateAddresses(): boolean {
    return this.#setting.privateAddresses ?? this.#deps.defaults.privateAddresses;
  }

  #findObstacles(): string[] {
    const { phase } = this.#stored;
    const isChanging = this.#isWanted ? !this.#isEncrypted : phase !== 'off';
    return [
      ...(isChanging ? offlineNodes(this.#nodes) : []),
      ...(this.#isWanted ? unfitNodes(this.#nodes) : []),
      ...tunnelProblems(this.#nodes, this.#stored),
    ];
  }
}

function notice(
  code: 'tunnel-failing' | 'network-failing' | 'encryption-pending',
  text: string,
  severity: Notice['severity'] = 'warning',
): Notice {
  return createNotice({ code, severity, subject: { kind: 'network', name: '' }, text, actions: [show] });
}

/** With these, an operator and the controllers can repair a mistake. */
function outsidePorts(
  { grpc, gossip, http, store }: ClusterNetworkDeps['config'],
  nodes: readonly NetworkNode[],
): number[] {
  const addresses = [
    grpc.listen,
    ...grpc.advertise,
    gossip.listen,
    gossip.advertise ?? [],
    http.listen,
  ].flat();
  const ofEtcd = (store?.etcd?.endpoints ?? []).flatMap((url) => [Number(new URL(url).port), 2380]);
  const ports = [
    ...[22, 9895, 9896, 9897, 9898],
    ...addresses.map((address) => parseAddress(address, 0).port),
    ...ofEtcd,
    ...nodes.map(({ port }) => port),
  ];
  return [...new Set(ports)].filter((port) => port > 0 && port < firstSourcePort).sort((a, b) => a - b);
}
