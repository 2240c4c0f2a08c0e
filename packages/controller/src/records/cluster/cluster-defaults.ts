import { meantOrKnown, type SaferDefault, type SaferDefaults, ShoalError } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

type ApplySettings = Required<BaseConfig['apply']>;

const table: { readonly [K in keyof ApplySettings]: readonly [value: ApplySettings[K], effect: string] } = {
  keepBlueprints: [
    true,
    'Services keep their blueprints until you update them. No apply restarts them for that',
  ],
  unconfirmed: ['stop', "A change that removes services or reverts other people's changes needs --yes"],
  changedAnswers: ['stop', 'A rollout fails if answers turn into 3xx or 4xx'],
  brokenAnswers: ['stop', 'A rollout fails if pages become empty or broken'],
  brokenCallers: ['stop', 'A rollout fails if the callers of the new version get worse'],
  restoreApplications: [true, 'An application without data is rolled back if it goes bad after its rollout'],
  parallelRollouts: [20, "Rollouts of different services don't wait for each other"],
};

const privateAddresses = {
  name: 'network.privateAddresses',
  effect: 'Nodes of one location behind NAT reach each other at their private addresses',
};

export interface ClusterDefaultsDeps {
  readonly store: Store;
  /** What `controller.yaml` sets. */
  readonly configured: BaseConfig['apply'];
  /** `network.privateAddresses` in the newest spec. */
  readonly specified: () => Promise<boolean | undefined>;
}

/** The safety settings, and who has overridden their defaults. */
export class ClusterDefaults {
  readonly apply: ApplySettings;
  /** Unless the spec says otherwise. A migration records it as off where it could cut nodes off. */
  privateAddresses = true;
  readonly #deps: ClusterDefaultsDeps;

  constructor(deps: ClusterDefaultsDeps) {
    this.#deps = deps;
    const defaults = Object.fromEntries(Object.entries(table).map(([key, [value]]) => [key, value]));
    this.apply = { ...(defaults as ApplySettings), ...deps.configured };
  }

  async load(): Promise<void> {
    this.privateAddresses = (await this.#deps.store.get(keys.privateAddressesOff)) === undefined;
  }

  async list(): Promise<SaferDefaults> {
    const { configured, specified } = this.#deps;
    const ofApply = (Object.keys(table) as (keyof ApplySettings)[]).map(
      (key): SaferDefault => ({
        name: `apply.${key}`,
        effect: table[key][1],
        state: configured[key] === undefined ? 'on' : 'fixed',
        value: String(this.apply[key]),
      }),
    );
    const inSpec = await specified();
    const recorded = this.privateAddresses ? 'on' : 'off';
    const value = String(inSpec ?? this.privateAddresses);
    return {
      defaults: [
        ...ofApply,
        { ...privateAddresses, state: inSpec === undefined ? recorded : 'fixed', value },
      ],
    };
  }

  /** @throws ShoalError `argument-invalid` for an unknown name */
  async enable(names: readonly string[]): Promise<SaferDefaults> {
    const known = (await this.list()).defaults.map(({ name }) => name);
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new ShoalError(
        'argument-invalid',
        `There is no default "${unknown}"${meantOrKnown(unknown, known)}`,
      );
    if (names.includes(privateAddresses.name)) {
      await this.#deps.store.transact({ writes: [{ type: 'delete', key: keys.privateAddressesOff }] });
      await this.load();
    }
    return this.list();
  }
}
