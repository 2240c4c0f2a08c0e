import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { formatAddress, type Logger, parseAddress, routedAddress, ShoalError } from '@shoal/common';
import { untilNextRound } from '../host/next-round.js';
import { OpenProblem } from '../host/open-problem.js';
import { type AddressHints, hostAddresses, ownAddress, usableChoice } from './own-address.js';

/** The present state of the host's network. */
export interface HostNetwork {
  /** All addresses of the host. */
  addresses(): readonly string[];
  /** The source address of packets to a host or host:port; undefined if there is no route. */
  routed(destination: string): Promise<string | undefined>;
  /** The address of a name; undefined if it has none. */
  resolve(name: string): Promise<string | undefined>;
}

/** What the watch needs. */
export interface AddressWatchOptions {
  readonly hints: AddressHints;
  readonly logger: Logger;
  /** The announced host:port, at which other nodes look for this one. */
  announced(): string;
  /** Announces this host:port from now on. */
  changed(address: string): void;
  /** `privateAddress` has changed. */
  translated(): void;
  /** Default: the real one. */
  readonly network?: HostNetwork;
  /** Time between two checks, milliseconds. Default 2000. */
  readonly intervalMs?: number;
}

/** For how many checks an IPv6 address remains a guess. */
const ipv4Checks = 60;

const hostNetwork: HostNetwork = {
  addresses: hostAddresses,
  routed: routedAddress,
  resolve: async (name) => (await lookup(name).catch(() => undefined))?.address,
};

/**
 * Notices when the host loses the address that its agent announces. It announces the new one or, if the old
 * one is configured, reports what to change.
 */
export class AddressWatch {
  /** What is wrong with the announced address, until it is fixed. */
  readonly problem: OpenProblem = new OpenProblem();
  /** Behind NAT: the host's address to which a router forwards the announced one. */
  privateAddress: string | undefined;
  readonly #options: AddressWatchOptions;
  readonly #network: HostNetwork;
  /** The host once had the announced address. Otherwise it belongs to a router in front of the host. */
  #had = false;
  /** The address is a guess until there is a route to the controller. */
  #isGuess: boolean;
  #ipv6Checks = 0;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(options: AddressWatchOptions) {
    this.#options = options;
    this.#network = options.network ?? hostNetwork;
    this.#isGuess = configured(options.hints) === undefined;
  }

  /** Finds `privateAddress`. Call it before any template is rendered. */
  async prepare(): Promise<void> {
    const { host } = parseAddress(this.#options.announced());
    const address = isIP(host) === 0 ? await this.#network.resolve(host) : host;
    if (address !== undefined) await this.#followTranslation(address);
  }

  start(): void {
    this.#had ||= this.#network.addresses().includes(parseAddress(this.#options.announced()).host);
    this.#next();
  }

  #next(): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(
      () => void this.check().finally(() => this.#next()),
      untilNextRound(this.#options.intervalMs ?? 2000, performance.now()),
    );
    this.#timer.unref();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** Compares the announced address with those of the host. */
  async check(): Promise<void> {
    const isChosen = this.#options.hints.chosen && (await this.#followChoice());
    const { host, port } = parseAddress(this.#options.announced());
    if (isIP(host) === 0) return;
    await this.#followTranslation(host);
    if (isChosen) return;
    const has = this.#network.addresses().includes(host);
    if (has) {
      this.#had = true;
      this.problem.clear();
    }
    if (has ? !this.#isGuess : !this.#had) return;
    const present = await this.#present();
    if (this.#stopped) return;
    if (present !== undefined && !this.#mayGetIPv4(present)) this.#isGuess = false;
    if (present !== undefined && present !== host) {
      this.#options.logger.warn({ before: host, now: present }, "this host's address has changed");
      this.#options.changed(formatAddress({ host: present, port }));
    } else if (!has) this.#report(host);
  }

  /** At boot, IPv6 can be ready before IPv4, which comes first if the controller's name has both. */
  #mayGetIPv4(present: string): boolean {
    this.#ipv6Checks += 1;
    return isIP(present) === 6 && this.#ipv6Checks < ipv4Checks;
  }

  /** A change restarts services, so the address stays while the host has it, or has no route. */
  async #followTranslation(announced: string): Promise<void> {
    const { advertise, listen } = this.#options.hints;
    const last = this.privateAddress;
    const addresses = advertise === undefined ? [announced] : this.#network.addresses();
    const isOwn = this.#had || addresses.includes(announced) || announced.startsWith('127.');
    if (!isOwn && last !== undefined && addresses.includes(last)) return;
    const bound = configured({ listen })?.host ?? '';
    const found = isOwn ? announced : isIP(bound) ? bound : ((await this.#network.routed(announced)) ?? last);
    this.privateAddress = found === announced ? undefined : found;
    if (this.privateAddress !== last) this.#options.translated();
  }

  /** Leaves the chosen address when the host loses it, and returns to it later. False if it plays no part now. */
  async #followChoice(): Promise<boolean> {
    const { hints, logger } = this.#options;
    const addresses = () => this.#network.addresses();
    const before = this.#options.announced();
    const isUsable = usableChoice(hints, addresses) !== undefined;
    if (isUsable) this.problem.clear();
    if (isUsable === (parseAddress(before).host === hints.chosen)) return isUsable;
    const now = await ownAddress(hints, addresses);
    if (this.#stopped || now === before) return false;
    this.#had = false;
    this.#isGuess = configured(hints) === undefined;
    logger.warn(
      { before, now },
      isUsable ? 'the chosen address is back' : 'this host lost the chosen address',
    );
    this.#options.changed(now);
    return true;
  }

  /**
   * The address to announce; undefined if it isn't known, or if the configuration names an address that the
   * host doesn't have.
   */
  async #present(): Promise<string | undefined> {
    const { hints } = this.#options;
    const fixed = configured(hints);
    if (fixed !== undefined) return isIP(fixed.host) === 0 ? this.#network.resolve(fixed.host) : undefined;
    return hints.controller === undefined ? undefined : this.#network.routed(hints.controller);
  }

  #report(host: string): void {
    if (this.problem.text !== '') return;
    const fixed = configured(this.#options.hints);
    const lost = `other nodes look for this one at ${host}, an address that this host no longer has`;
    const error = new ShoalError('gossip-address-lost', lost, { hint: remedy(fixed) });
    this.problem.set('address', error);
    this.#options.logger.error({ hint: error.hint }, lost);
  }
}

/** The key of agent.yaml that determines the announced address, and its host part. */
interface Configured {
  readonly key: string;
  readonly host: string;
}

function configured({ advertise, listen }: AddressHints): Configured | undefined {
  if (advertise !== undefined) return { key: 'gossip.advertise', host: parseAddress(advertise).host };
  const { host } = parseAddress(listen);
  return host === '0.0.0.0' || host === '::' ? undefined : { key: 'gossip.listen', host };
}

function remedy(fixed: Configured | undefined): string {
  if (fixed === undefined) return 'there is no route to the controller: check the network of this host';
  if (isIP(fixed.host) === 0)
    return `${fixed.key} in agent.yaml is ${fixed.host}: change its DNS record to the new address`;
  return `set ${fixed.key} in agent.yaml to the new address, or remove it, and restart the agent`;
}
