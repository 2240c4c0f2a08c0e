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
import { askConsumerUse } from '../../fleet/nodes/consumer-use.js';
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
    const { lastUses, unreached } = await askConsumerUse(nodes, this.sender.readers());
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
    return this.#change(names, by, () => {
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
    return this.#change([name], by, () => {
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
  revoke(name: string): Promise<ConsumerChange> {
    return this.#change([name], undefined, () => this.#keysOf(name).slice(0, 0));
  }

  #withKeys(): string[] {
    return [...this.#records.values()].flatMap(({ name, keys }) => (keys.length > 0 ? name : []));
  }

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

  /** `kept`: the keys that stay; it may throw. `createdBy`: each name also gets a new key. */
  async #change(
    names: readonly string[],
    createdBy: string | undefined,
    kept: () => Keys,
  ): Promise<ConsumerChange> {
    const { store, now } = this.#deps;
    const made =
      createdBy === undefined
        ? []
        : names.map((name) => ({ name, key: `shoalk_${randomBytes(32).toString('base64url')}` }));
    await this.#queue.run(async () => {
      const [staying, changedAt] = [kept(), now()];
      const records = names.map((name, index): ConsumerRecord => {
        const key = made[index]?.key;
        return {
          name,
          changedAt,
          keys:
            key && createdBy
              ? [...staying, { hash: hashSecret(key), createdAt: changedAt, createdBy }]
              : staying,
        };
      });
      await store.transact({ writes: records.map((record) => putJson(keys.consumer(record.name), record)) });
      for (const record of records) this.#records.set(record.name, record);
    });
    return { keys: made, unconfirmed: await this.sender.use([...this.#records.values()]) };
  }
}
