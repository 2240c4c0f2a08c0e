import {
  type LicenseContext,
  type LicenseSummaryView,
  readLicenseFile,
  type TrustedLicenseKeys,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { JudgedLicense } from './effective-license.js';
import { type StoredLicense, textHash } from './installed-licenses.js';
import { judgeText, problemOf } from './judge.js';
import { summaryOf } from './summary.js';

export const licenseFileKey = 'license/file';

/** The last valid license in the file, as stored. */
interface KnownFile {
  readonly path: string;
  /** Hash of its text. */
  readonly hash: string;
  readonly known: LicenseSummaryView;
  readonly isInstalled?: boolean;
}

/**
 * The license file from the configuration. Each check reads it again. Its last valid content is stored, to
 * identify it if it is refused later.
 */
export class LicenseFile {
  readonly path: string;
  readonly #installs: boolean;
  #known: KnownFile | undefined;

  private constructor(path: string, known: KnownFile | undefined, installs: boolean) {
    this.#installs = installs;
    this.path = path;
    this.#known = known;
  }

  /** `installs`: a valid license is also stored as an installed one. */
  static async open(store: Store, path: string, installs = false): Promise<LicenseFile> {
    const known = (await getJson<KnownFile>(store, licenseFileKey))?.value;
    return new LicenseFile(path, known?.path === path ? known : undefined, installs);
  }

  /**
   * Reads and checks the file. A file that can't be read is reported as a problem. `writes`: what to store.
   */
  async judge(
    trust: TrustedLicenseKeys,
    context: LicenseContext,
  ): Promise<{ readonly judged: JudgedLicense; readonly writes: readonly Write[] }> {
    const { path } = this;
    let text: string;
    try {
      text = await readLicenseFile(path);
    } catch (thrown) {
      return { judged: { source: path, problem: this.#replaced(problemOf(path, thrown, null)) }, writes: [] };
    }
    const hash = textHash(text);
    const isSame = this.#known?.hash === hash;
    const judged = await judgeText(
      { source: path, text, known: isSame ? (this.#known?.known ?? null) : null },
      trust,
      context,
    );
    const { license, problem } = judged;
    if (problem !== undefined)
      return { judged: isSame ? judged : { ...judged, problem: this.#replaced(problem) }, writes: [] };
    const isStored = isSame && (!this.#installs || this.#known?.isInstalled);
    if (license === undefined || isStored) return { judged, writes: [] };
    this.#known = { path, hash, known: summaryOf(license), ...(this.#installs && { isInstalled: true }) };
    const install = this.#installs ? [installWrite(this.#known, text, context.now, 'controller')] : [];
    return { judged, writes: [putJson(licenseFileKey, this.#known), ...install] };
  }

  /** Adds the last valid license to the problem of a file whose content has changed. */
  #replaced(problem: NonNullable<JudgedLicense['problem']>): NonNullable<JudgedLicense['problem']> {
    const known = this.#known?.known ?? null;
    if (known === null || problem.licenseId === known.licenseId) return problem;
    return {
      ...problem,
      known,
      message: `${problem.message}; the last valid license there was ${known.licenseId} (${known.tier})`,
    };
  }
}

/** The writes that install the text of the license file; none unless it was valid at its last check. */
export async function installFileWrites(
  store: Store,
  text: string,
  at: number,
  by: string,
): Promise<Write[]> {
  const file = (await getJson<KnownFile>(store, licenseFileKey))?.value;
  return file?.hash === textHash(text) ? [installWrite(file, text, at, by)] : [];
}

function installWrite({ known, hash }: KnownFile, text: string, at: number, by: string): Write {
  const stored: StoredLicense = { id: known.licenseId, text, installedAt: at, installedBy: by, known };
  return putJson(keys.license(hash), stored);
}
