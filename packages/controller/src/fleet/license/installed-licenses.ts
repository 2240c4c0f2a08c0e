import { type License, type LicenseSummaryView, ShoalError, sha256 } from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { summaryOf } from './summary.js';

/** How many licenses can be installed at the same time. */
export const maxLicenses = 10;

/** An installed license, as the store keeps it. */
export interface StoredLicense {
  readonly id: string;
  readonly text: string;
  readonly installedAt: number;
  readonly installedBy: string;
  /** Its content when it was installed, to identify it if it is refused later. */
  readonly known: LicenseSummaryView;
}

/** All installed licenses. */
export function readInstalled(store: Store): Promise<readonly StoredLicense[]> {
  return listJson<StoredLicense>(store, keys.licenses);
}

/** A license in its stored form. `text`: the original text. */
export function toStored(text: string, license: License, at: number, by: string): StoredLicense {
  const known = summaryOf(license);
  return { id: license.id, text: text.trim(), installedAt: at, installedBy: by, known };
}

/**
 * The writes that change the stored licenses from `installed` to `next`.
 * @throws ShoalError `resource_exhausted` if there are too many
 */
export function installedWrites(
  installed: readonly StoredLicense[],
  next: readonly StoredLicense[],
): Write[] {
  if (next.length > maxLicenses && next.length > installed.length) {
    throw new ShoalError('licenses-too-many', `${installed.length} licenses are already installed`, {
      hint: 'Find one that is no longer needed (shoal license show) and remove it: shoal license rm ID',
    });
  }
  const keyOf = ({ text }: StoredLicense) => keys.license(textHash(text));
  const kept = new Set(next.map(keyOf));
  const gone = installed.map(keyOf).filter((key) => !kept.has(key));
  return [
    ...gone.map((key) => ({ type: 'delete', key }) as const),
    ...next.filter((one) => !installed.includes(one)).map((one) => putJson(keyOf(one), one)),
  ];
}

/** Identifies a license by its text. */
export function textHash(text: string): string {
  return sha256(text.trim()).slice(0, 32);
}

/**
 * Finds the installed licenses with this id; several texts can share one. `id` is optional if only one is
 * installed. `file`: the license file from the configuration, which is not an installed license.
 *
 * @throws ShoalError `not_found`, or `failed_precondition` if `id` is needed
 */
export function findInstalled(
  installed: readonly StoredLicense[],
  id: string | undefined,
  file: string | undefined,
): readonly StoredLicense[] {
  const ids = [...new Set(installed.map((one) => one.id))];
  const ofFile =
    file === undefined ? '' : ` To stop using the one in ${file}, remove "license" from controller.yaml.`;
  if (ids.length === 0) {
    throw new ShoalError('license-none', 'No license is installed', {
      hint: file === undefined ? 'Install one: shoal license install FILE' : ofFile.trim(),
    });
  }
  if (id === undefined && ids.length > 1) {
    throw new ShoalError('license-ambiguous', `${ids.length} licenses are installed: ${ids.join(', ')}`, {
      hint: 'Specify which one to remove: shoal license rm ID',
    });
  }
  const found = installed.filter((one) => one.id === (id ?? ids[0]));
  if (found.length > 0) return found;
  throw new ShoalError('license-unknown', `No license "${id}" is installed`, {
    hint: `Installed: ${ids.join(', ')}.${ofFile}`,
  });
}
