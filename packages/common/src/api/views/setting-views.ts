import type { Integer, Timestamp } from '../../base/numbers.js';

/** A section of `controller.yaml` that can also be set while the controller runs. */
export type SettingsName = 'alerts' | 'backup' | 'sso';

/**
 * Keys as in `controller.yaml`, but with contents instead of files: `token` for `tokenFile`. Such a content, and the
 * address of a webhook, is returned as `{ "sealed": ID }`. Send that back to keep it.
 */
export type SettingValues = Readonly<Record<string, unknown>>;

/** One section of the controller's settings. */
export interface SettingsView {
  readonly name: SettingsName;
  /** What is stored, without `fixedKeys`. */
  readonly settings: SettingValues;
  /** What the leader got from `controller.yaml`, its environment or its flags. It wins. */
  readonly fixed: SettingValues;
  /** The keys that can't be set: those in `fixed`, and those that belong with them. */
  readonly fixedKeys: readonly string[];
  readonly defaults: SettingValues;
  /** Rises with each change; 0: never set. */
  readonly version: Integer;
  readonly updatedAt: Timestamp | null;
  readonly updatedBy: string | null;
  /** Why the stored settings aren't in force; null: they are. */
  readonly problem: string | null;
  /** The console's public address, to which a sign-on provider redirects. */
  readonly consoleUrl: string;
}

/** A setting that is safe by default. */
export interface SaferDefault {
  /** The key in `controller.yaml`, or for `network`, in the spec. */
  readonly name: string;
  /** What its default does. */
  readonly effect: string;
  /** `on`: it has its default. `fixed`: that file has the key. `off`: an upgrade has left it off. */
  readonly state: 'on' | 'off' | 'fixed';
  /** The value in force, as the file would have it. */
  readonly value: string;
}

/** All safety settings. */
export interface SaferDefaults {
  readonly defaults: readonly SaferDefault[];
}
