import { meantOrKnown, type SaferDefaults, ShoalError } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import { getJson, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

type Values = Required<BaseConfig['apply']> & { readonly privateAddresses: boolean };
type Key = keyof Values;

/** A new default could surprise an older cluster's pipelines, so that keeps the old one until an admin asks. */
const table: { readonly [K in Key]: readonly [old: Values[K], safer: Values[K], effect: string] } = {
  keepBlueprints: [
    false,
    true,
    'Services keep their blueprints until you update them. No apply restarts them for that',
  ],
  unconfirmed: [
    'warn',
    'stop',
    "A change that removes services or reverts other people's changes needs --yes",
  ],
  changedAnswers: ['warn', 'stop', 'A rollout fails if answers turn into 3xx or 4xx'],
  brokenAnswers: ['warn', 'stop', 'A rollout fails if pages become empty or broken'],
  brokenCallers: ['warn', 'stop', 'A rollout fails if the callers of the new version get worse'],
  restoreApplications: [
    false,
    true,
    'An application without data is rolled back if it goes bad after its rollout',
  ],
  parallelRollouts: [1, 20, "Rollouts of different services don't wait for each other"],
  privateAddresses: [
    false,
    true,
    'Nodes of one location behind NAT reach each other at their private addresses',
  ],
};
const allKeys = Object.keys(table) as Key[];

const nameOf = (key: Key): string => `${key === 'privateAddresses' ? 'network' : 'apply'}.${key}`;

/** The safer values, as the cluster's identity stores them. Default: all, for a new cluster. */
export function saferValues(some: readonly Key[] = allKeys): Partial<Values> {
  return Object.fromEntries(some.map((key) => [key, table[key][1]]));
}

/** The settings whose defaults depend on the age of the cluster. */
export class ClusterDefaults {
  readonly #store: Store;
  readonly #fixed: Partial<Values>;
  #stored: Partial<Values> = {};

  constructor(store: Store, fixed: BaseConfig['apply']) {
    this.#store = store;
    this.#fixed = fixed;
  }

  async load(): Promise<void> {
    this.#stored = (await getJson<Partial<Values>>(this.#store, keys.cluster))?.value ?? {};
  }

  /** The value in force. It can change during a term. */
  get<K extends Key>(key: K): Values[K] {
    return this.#fixed[key] ?? this.#stored[key] ?? table[key][0];
  }

  list(): SaferDefaults {
    const stateOf = (key: Key) => {
      if (this.#fixed[key] !== undefined) return 'fixed';
      return this.#stored[key] === undefined ? 'off' : 'on';
    };
    return {
      defaults: allKeys.map((key) => ({ name: nameOf(key), effect: table[key][2], state: stateOf(key) })),
    };
  }

  /** @throws ShoalError `argument-invalid` for an unknown name */
  async enable(names: readonly string[]): Promise<SaferDefaults> {
    const known = allKeys.map(nameOf);
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new ShoalError(
        'argument-invalid',
        `There is no default "${unknown}"${meantOrKnown(unknown, known)}`,
      );
    const values = saferValues(allKeys.filter((key) => names.includes(nameOf(key))));
    await updateJson<object>(this.#store, keys.cluster, (present) => ({ ...present, ...values }));
    await this.load();
    return this.list();
  }
}
