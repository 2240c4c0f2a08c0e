import { randomBytes } from 'node:crypto';
import {
  type Logger,
  type OperationInput,
  openText,
  SerialQueue,
  type SettingsName,
  type SettingsView,
  type SettingValues,
  ShoalError,
  sealText,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { BaseConfig } from '../../base/config/base-config.js';
import { changedMeanwhile } from '../../base/store/changed-meanwhile.js';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../audit/audit.js';
import { type Contents, hideContents, takeContents } from './contents.js';
import { defaultValues, described, fixedKeys, readSection, type StorableSection } from './read-section.js';

/** What stored settings need. */
export interface SettingsDeps {
  readonly config: Pick<BaseConfig, 'fixed'>;
  readonly store: Store;
  readonly sealingKey: Buffer | ShoalError;
  readonly consoleAddress: { readonly url: string };
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** Key `settings/<name>`. Its contents are sealed in `setting-secrets/<name>`. */
type SettingsRecord = Pick<SettingsView, 'settings' | 'version' | 'updatedAt' | 'updatedBy'>;

/** One section of the settings in the store. Only the leader writes it, so it is read once in a term. */
export class StoredSection<Config> {
  readonly #deps: SettingsDeps;
  readonly #rules: StorableSection<Config>;
  readonly #name: SettingsName;
  readonly #fixed: SettingValues;
  readonly #changes = new SerialQueue();
  #record: SettingsRecord = { settings: {}, version: 0, updatedAt: null, updatedBy: null };
  #contents: Contents = {};
  #problem: string | null = null;

  constructor(deps: SettingsDeps, rules: StorableSection<Config>) {
    this.#deps = deps;
    this.#rules = rules;
    this.#name = rules.section.storedAs;
    this.#fixed = deps.config.fixed?.[this.#name] ?? {};
  }

  /** Undefined if nothing stored applies. Unusable settings are left out, so that the controller still starts. */
  async load(): Promise<Config | undefined> {
    const { store, logger } = this.#deps;
    this.#record = (await getJson<SettingsRecord>(store, keys.settings(this.#name)))?.value ?? this.#record;
    const values = this.view().settings;
    if (Object.keys(values).length === 0) return undefined;
    const sealed = (await getJson<string>(store, keys.settingSecret(this.#name)))?.value;
    try {
      if (sealed !== undefined) {
        const text = openText(
          Buffer.from(sealed, 'base64'),
          this.#key(),
          ['settings', this.#name],
          'A secret',
        );
        this.#contents = JSON.parse(text) as Contents;
      }
      return readSection(this.#rules, { values, contents: this.#contents }, this.#fixed);
    } catch (thrown) {
      this.#problem = ShoalError.from(thrown).message;
      logger.error({ section: this.#name, why: this.#problem }, 'stored settings not used');
      return undefined;
    }
  }

  view(): SettingsView {
    const closed = fixedKeys(this.#rules, this.#fixed);
    return {
      name: this.#name,
      ...this.#record,
      settings: Object.fromEntries(
        Object.entries(this.#record.settings).filter(([key]) => !closed.includes(key)),
      ),
      fixed: hideContents(described(this.#rules, this.#fixed)),
      fixedKeys: closed,
      defaults: defaultValues(this.#rules),
      problem: this.#problem,
      consoleUrl: this.#deps.consoleAddress.url,
    };
  }

  /** Checks the settings, stores them with their audit record, and puts them in force. */
  set(input: OperationInput<'setting.set'>, actor: Actor): Promise<SettingsView> {
    return this.#changes.run(async () => {
      const { store, now } = this.#deps;
      const [name, rules] = [this.#name, this.#rules];
      this.#checkAllowed(input);
      const newId = () => randomBytes(8).toString('hex');
      const { values: settings, contents } = takeContents(
        described(rules, input.settings),
        this.#contents,
        newId,
      );
      const config = readSection(rules, { values: settings, contents }, this.#fixed);
      await rules.check?.(config, actor);
      const record = { settings, version: this.#record.version + 1, updatedAt: now(), updatedBy: actor.name };
      const audit = auditWrite({
        at: now(),
        actor,
        operation: 'setting.set',
        input: { name, settings },
        outcome: 'ok',
      });
      await store.transact({ writes: [putJson(keys.settings(name), record), this.#sealed(contents), audit] });
      this.#record = record;
      this.#contents = contents;
      this.#problem = null;
      await rules.apply(config);
      return this.view();
    });
  }

  #checkAllowed({ name, settings, basedOn }: OperationInput<'setting.set'>): void {
    const { version, updatedBy, fixedKeys } = this.view();
    if (basedOn !== undefined && basedOn !== version)
      throw changedMeanwhile(`These settings were changed by ${updatedBy ?? 'someone'}`, 'setting-changed');
    const fixed = fixedKeys.find((key) => key in settings);
    if (fixed === undefined) return;
    throw new ShoalError('setting-fixed', `${name}.${fixed} is fixed by controller.yaml`, {
      hint: 'Change or remove it there, and restart the controller.',
    });
  }

  #sealed(contents: Contents): Write {
    const key = keys.settingSecret(this.#name);
    if (Object.keys(contents).length === 0) return { type: 'delete', key };
    return putJson(
      key,
      sealText(JSON.stringify(contents), this.#key(), ['settings', this.#name]).toString('base64'),
    );
  }

  #key(): Buffer {
    if (ShoalError.is(this.#deps.sealingKey)) throw this.#deps.sealingKey;
    return this.#deps.sealingKey;
  }
}
