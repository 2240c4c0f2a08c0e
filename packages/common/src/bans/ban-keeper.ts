import type { OperationInput, OperationOutput } from '../api/operations.js';
import type { Ban } from '../api/views/ban-views.js';
import { parseDuration } from '../base/config/duration.js';
import { ShoalError } from '../base/errors/shoal-error.js';
import { type Network, overlaps } from '../base/network.js';
import { kindOfService } from '../model/blueprint/kind.js';
import { banOf } from './ban-list.js';
import { banLimits, checkBan, checkOwnAddress, needNetwork } from './ban-rules.js';
import type { BanStore } from './ban-store.js';
import { type BanContext, ProtectedNetworks } from './protected-networks.js';

/** Who adds or removes a ban, and from which IP address. */
export interface BanAuthor {
  readonly name: string;
  readonly address?: string;
}

/** A program's decision. `durationMs` counts from `decidedAt`, whose default is now. */
export interface AutomaticBan {
  readonly network: string;
  readonly durationMs: number;
  readonly reason?: string;
  readonly decidedAt?: number;
}

/** Why a program's decision was refused. */
export interface RefusedBan {
  readonly network: string;
  readonly reason: string;
  readonly message: string;
}

const cut = (text: string): string => text.slice(0, banLimits.textLength);

/** Lists, adds and removes bans, on the controller or on a node. */
export class BanKeeper {
  readonly #store: BanStore;
  readonly #context: () => Promise<BanContext>;

  constructor(store: BanStore, context: () => Promise<BanContext>) {
    this.#store = store;
    this.#context = context;
  }

  /** @throws ShoalError `invalid_input` */
  async list({ network, limit }: OperationInput<'ban.list'>): Promise<OperationOutput<'ban.list'>> {
    const bans = network === undefined ? this.#store.active() : this.#overlapping([needNetwork(network)]);
    return {
      bans: bans.slice(0, limit),
      total: bans.length,
      enforcedBy: enforcers(await this.#context()),
    };
  }

  /** @throws ShoalError `invalid_input`, `resource_exhausted` */
  async add(input: OperationInput<'ban.add'>, author: BanAuthor): Promise<OperationOutput<'ban.add'>> {
    const { duration = '4h', reason = '', force = false } = input;
    const store = this.#store;
    const banContext = await this.#context();
    const never = new ProtectedNetworks(banContext);
    const durationMs = parseDuration(duration);
    const networks = new Map(input.networks.map(needNetwork).map((network) => [network.text, network]));
    for (const network of networks.values()) checkBan(network, durationMs, never);
    if (!force) checkOwnAddress(input.networks, author.address);
    const now = store.now();
    const others = store.list.records(now).filter((one) => !one.isAutomatic && !networks.has(one.network));
    if (others.length + networks.size > banLimits.ofOperators) {
      const hint =
        'Ban whole networks instead of addresses. Removed bans count until they would have expired.';
      throw new ShoalError('bans-too-many', `Operators can add at most ${banLimits.ofOperators} bans`, {
        hint,
      });
    }
    const decision = {
      until: now + durationMs,
      by: cut(author.name),
      reason: cut(reason),
      isAutomatic: false,
    };
    const records = [...networks.keys()].map((network) => store.list.decide({ network, ...decision }, now));
    store.merge(records);
    await store.save();
    return { bans: records.map(banOf), enforcedBy: enforcers(banContext) };
  }

  /** A decision that is known, or older than an operator's removal, is neither added nor refused. */
  async addAutomatic(
    bans: readonly AutomaticBan[],
    by: string,
  ): Promise<{ readonly added: readonly Ban[]; readonly refused: readonly RefusedBan[] }> {
    const never = new ProtectedNetworks(await this.#context());
    const now = this.#store.now();
    const refused: RefusedBan[] = [];
    const records = bans.flatMap(({ network: text, durationMs, reason = '', decidedAt: at = now }) => {
      try {
        const network = needNetwork(text);
        checkBan(network, durationMs, never);
        const decidedAt = Math.round(Math.min(at, now));
        const until = decidedAt + Math.round(durationMs);
        const words = { by: cut(by), reason: cut(reason) };
        return [{ network: network.text, decidedAt, until, keepUntil: until, isAutomatic: true, ...words }];
      } catch (thrown) {
        const { reason, message } = ShoalError.from(thrown);
        refused.push({ network: text, reason, message });
        return [];
      }
    });
    return {
      added: this.#store
        .merge(records)
        .filter(({ until }) => until > now)
        .map(banOf),
      refused,
    };
  }

  /** @throws ShoalError `invalid_input`, `not_found` */
  async remove(
    input: OperationInput<'ban.remove'>,
    author: BanAuthor,
  ): Promise<OperationOutput<'ban.remove'>> {
    const store = this.#store;
    const networks = input.networks.map(needNetwork);
    const records = networks.flatMap((network) => {
      const lifted = store.list.lift(network.text, cut(author.name), store.now());
      if (lifted.length > 0) return lifted;
      const [other] = this.#overlapping([network]);
      const hint =
        other && `The ban of ${other.network} overlaps it. To remove that: shoal ban rm ${other.network}`;
      throw new ShoalError('ban-unknown', `There is no ban of ${network.text}`, {
        hint: hint ?? 'List them: shoal ban ls',
      });
    });
    store.merge(records);
    await store.save();
    return {
      removed: [...new Set(networks.map(({ text }) => text))],
      remaining: this.#overlapping(networks),
    };
  }

  #overlapping(networks: readonly Network[]): Ban[] {
    return this.#store.active().filter((ban) => {
      const banned = needNetwork(ban.network);
      return networks.some((network) => overlaps(network, banned));
    });
  }
}

function enforcers({ services }: BanContext): string[] {
  return [
    ...new Set(services.filter((one) => kindOfService(one) === 'ban-enforcer').map(({ name }) => name)),
  ];
}
