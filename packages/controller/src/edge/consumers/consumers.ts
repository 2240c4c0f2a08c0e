import { randomBytes } from 'node:crypto';
import {
  type ConsumerChange,
  hashSecret,
  listed,
  meantOrKnown,
  type OperationInput,
  type OperationOutput,
  parseDuration,
  SerialQueue,
  ShoalError,
} from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { askLastUses } from '../../fleet/nodes/consumer-use.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { type ConsumerRecord, validKeys } from '../../records/cluster/consumer-record.js';
import { KeySender } from './key-sender.js';

export interface ConsumersDeps {
  readonly store: Store;
  readonly nodes: Nodes;
  readonly now: () => number;
}

type Keys = ConsumerRecord['keys'];

const mostConsumers = 10_000;
/** A rotation ends the oldest of more keys. */
const mostKeys = 3;
const longestOverlapMs = 90 * 86_400_000;

/** Creates, rotates and revokes the API keys of consumers. */
export class Consumers {
  readonly #deps: ConsumersDeps;
  readonly #queue = new SerialQueue();
  #records = new Map<string, ConsumerRecord>();
  readonly sender: KeySender;

  constructor(deps: ConsumersDeps) {
    this.#deps = deps;
    this.sender = new KeySender(deps.nodes, deps.now);
  }

  /** Reads the store, and sends what it has to the nodes. */
  load(): Promise<void> {
    return this.#queue.run(async () => {
      const records = await listJson<ConsumerRecord>(this.#deps.store, keys.consumers);
      this.#records = new Map(records.map((record) => [record.name, record]));
      void this.sender.use(records);
    });
  }

  async list({
    search = '',
    limit,
  }: OperationInput<'consumer.list'>): Promise<OperationOutput<'consumer.list'>> {
    const { nodes, now } = this.#deps;
    const { rows, unreached } = await askLastUses(nodes, this.sender.readers());
    const lastUses = new Map(rows.toSorted((a, b) => a[1] - b[1]));
    const names = [...new Set([...this.#withKeys(), ...lastUses.keys()])]
      .filter((name) => name.includes(search))
      .sort();
    const consumers = names.slice(0, limit).map((name) => ({
      name,
      keys: validKeys(this.#records.get(name), now()).map(({ hash: _, ...key }) => key),
      lastUsedAt: lastUses.get(name) ?? null,
    }));
    return { consumers, total: names.length, unreached };
  }

  /** @throws ShoalError `consumer-exists`, `consumer-limit-reached` */
  create(wanted: readonly string[], by: string): Promise<ConsumerChange> {
    const names = [...new Set(wanted)];
    return this.#issue(names, by, () => {
      const present = new Set(this.#withKeys());
      const taken = names.filter((name) => present.has(name));
      if (taken.length > 0)
        throw new ShoalError('consumer-exists', `${listed(taken, 5)} already has a key`, {
          hint: `To replace it: shoal consumer rotate ${taken[0]}`,
        });
      if (present.size + names.length > mostConsumers)
        throw new ShoalError(
          'consumer-limit-reached',
          `A cluster can have ${mostConsumers} consumers with keys, and this one has ${present.size}`,
          {
            hint: 'Revoke unused ones, or let consumers use tokens.',
          },
        );
      return [];
    });
  }

  /** @throws ShoalError `consumer-unknown`, `input-invalid` */
  rotate({ name, overlap = '7d' }: OperationInput<'consumer.rotate'>, by: string): Promise<ConsumerChange> {
    return this.#issue([name], by, () => {
      const ms = parseDuration(overlap);
      if (ms > longestOverlapMs)
        throw new ShoalError('input-invalid', `overlap: expected at most 90d, found ${overlap}`);
      const end = this.#deps.now() + ms;
      return this.#keysOf(name)
        .slice(1 - mostKeys)
        .map((key) => ({ ...key, expiresAt: Math.min(key.expiresAt ?? end, end) }));
    });
  }

  /** @throws ShoalError `consumer-unknown` */
  async revoke(name: string): Promise<ConsumerChange> {
    const unconfirmed = await this.#write(() => {
      this.#keysOf(name);
      return [{ name, keys: [] }];
    });
    return { keys: [], unconfirmed };
  }

  #withKeys(): string[] {
    return [...this.#records.values()].flatMap(({ name, keys }) => (keys.length > 0 ? name : []));
  }

  /** @throws ShoalError `consumer-unknown` */
  #keysOf(name: string): Keys {
    const found = validKeys(this.#records.get(name), this.#deps.now());
    if (found.length > 0) return found;
    throw new ShoalError(
      'consumer-unknown',
      `No consumer "${name}" has a key${meantOrKnown(name, this.#withKeys())}`,
      {
        hint: 'A token ends at its provider, or when its consumer leaves the rule "consumers".',
      },
    );
  }

  /** Gives each name a new key. `kept`: the keys that stay; it may throw. */
  async #issue(names: readonly string[], createdBy: string, kept: () => Keys): Promise<ConsumerChange> {
    const made = names.map((name) => ({ name, key: `shoalk_${randomBytes(32).toString('base64url')}` }));
    const unconfirmed = await this.#write(() => {
      const [staying, createdAt] = [kept(), this.#deps.now()];
      return made.map(({ name, key }) => ({
        name,
        keys: [...staying, { hash: hashSecret(key), createdAt, createdBy }],
      }));
    });
    return { keys: made, unconfirmed };
  }

  /** `decide` runs between other changes. Resolves with the nodes that haven't confirmed this one. */
  async #write(decide: () => Omit<ConsumerRecord, 'changedAt'>[]): Promise<string[]> {
    const { store, now } = this.#deps;
    await this.#queue.run(async () => {
      const changedAt = now();
      const records = decide().map((record) => ({ ...record, changedAt }));
      await store.transact({ writes: records.map((record) => putJson(keys.consumer(record.name), record)) });
      for (const record of records) this.#records.set(record.name, record);
    });
    return this.sender.use([...this.#records.values()]);
  }
}
