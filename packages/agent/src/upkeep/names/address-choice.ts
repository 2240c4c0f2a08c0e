import { lookup } from 'node:dns/promises';
import {
  type AddressRequest__Output,
  type AddressResult,
  formatAddress,
  type Logger,
  listed,
  messageOf,
  parseAddress,
} from '@shoal/common';
import { type AddressHints, hostAddresses, ownAddress, usableChoice } from '../../membership/own-address.js';
import type { PoolKeeper } from '../../membership/pool-keeper.js';
import { probeAddress } from './probe-address.js';

/** What the choice needs. */
export interface AddressChoiceOptions {
  readonly membership: {
    readonly address: string;
    readonly pool: Pick<PoolKeeper, 'nodes' | 'backendPorts'>;
  };
  readonly logger: Logger;
  /** The settings, with the stored choice. */
  stored(): AddressHints;
  store(chosen: string): Promise<void>;
  /** Announces this host:port from now on. */
  changed(address: string): void;
  /** Default: those of this host. */
  readonly addresses?: () => readonly string[];
  /** How long an address is tried, milliseconds. Default: a minute. */
  readonly trialMs?: number;
}

/**
 * The agent's part in `shoal node readdress`. A new address is only in memory until the controller confirms it,
 * so the node returns to the previous one if either side crashes or the link is lost.
 */
export class AddressChoice {
  readonly #options: AddressChoiceOptions;
  readonly #addresses: () => readonly string[];
  #trial: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: AddressChoiceOptions) {
    this.#options = options;
    this.#addresses = options.addresses ?? hostAddresses;
  }

  /** The settings, with the address that is being tried. */
  get hints(): AddressHints {
    const stored = this.#options.stored();
    return this.#trial === undefined ? stored : { ...stored, chosen: this.#trial };
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** Runs a step. An error is part of the answer. */
  async answer(request: AddressRequest__Output): Promise<AddressResult> {
    const result = await this.#run(request).catch((thrown: unknown) => ({ error: messageOf(thrown) }));
    return { ...result, id: request.id };
  }

  async #run(request: AddressRequest__Output): Promise<AddressResult> {
    const { membership } = this.#options;
    const { step, address: chosen } = request;
    switch (step) {
      case 'probe':
        return { error: await probeAddress(request, membership.pool.nodes(), membership.pool.backendPorts) };
      case 'check':
        return this.#check({ ...this.hints, chosen });
      case 'try':
        return this.#use(chosen);
      case 'keep':
        if (this.#trial !== chosen) return { error: "it wasn't confirmed in time" };
        await this.#options.store(chosen);
        this.#trial = undefined;
        this.stop();
        return {};
      case 'undo':
        return this.#use(undefined);
      default:
        return { error: `unknown step "${step}"` };
    }
  }

  async #check(hints: AddressHints): Promise<AddressResult> {
    const { chosen, listen } = hints;
    const isReachable = (host: string) => !/^(127\.|::1$|fe80:)/.test(host);
    if (chosen && !isReachable(chosen))
      return { error: "other hosts can't reach a loopback or link-local address" };
    if (chosen && !this.#addresses().includes(chosen)) {
      const own = listed(this.#addresses().filter(isReachable), 8);
      return {
        error: `the host doesn't have this address (it has ${own || 'no other'}). Add it there first; behind NAT, set gossip.advertise in agent.yaml`,
      };
    }
    if (chosen && usableChoice(hints, this.#addresses) === undefined)
      return { error: `its gossip only listens on ${listen}. Change gossip.listen in agent.yaml` };
    // The gossip announces the address of a name in gossip.advertise.
    const { host, port } = parseAddress(await ownAddress(hints, this.#addresses));
    return { address: formatAddress({ host: (await lookup(host)).address, port }) };
  }

  /** Starts a trial, or (undefined) ends it. */
  async #use(trial: string | undefined): Promise<AddressResult> {
    const { membership, logger, trialMs = 60_000 } = this.#options;
    this.stop();
    this.#trial = trial;
    if (trial !== undefined) this.#timer = setTimeout(() => void this.#use(undefined), trialMs).unref();
    const address = await ownAddress(this.hints, this.#addresses);
    if (address === membership.address) return {};
    logger.info(
      { address },
      trial === undefined ? 'returning to the previous address' : 'trying another address',
    );
    this.#options.changed(address);
    return {};
  }
}
