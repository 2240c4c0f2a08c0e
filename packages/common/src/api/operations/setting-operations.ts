import type { Integer } from '../../base/numbers.js';
import type { SaferDefaults, SettingsName, SettingsView, SettingValues } from '../views/setting-views.js';
import type { Name, NoInput } from './inputs.js';

/** Settings that apply without a restart. No operation returns their secrets. */
export interface SettingOperations {
  'setting.get': { input: { name: SettingsName }; output: SettingsView };
  /** Replaces what is stored for the section. Without keys, it returns to the defaults. */
  'setting.set': {
    input: {
      name: SettingsName;
      /** @writeOnly */
      settings: SettingValues;
      /** The version that the change is based on. If it is no longer the newest, the request is refused. @minimum 0 */
      basedOn?: Integer;
    };
    output: SettingsView;
  };
  'setting.list-defaults': { input: NoInput; output: SaferDefaults };
  /** Applies at once. It only changes those that are `off`. */
  'setting.enable-defaults': {
    input: {
      /** @minItems 1 @maxItems 100 */
      names: readonly Name[];
    };
    output: SaferDefaults;
  };
}
