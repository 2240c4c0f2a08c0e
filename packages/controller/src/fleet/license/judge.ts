import {
  installLicense,
  type LicenseContext,
  type LicenseProblemView,
  LicenseRefused,
  type LicenseSummaryView,
  removeLicense,
  ShoalError,
  type TrustedLicenseKeys,
  verifyLicense,
} from '@shoal/common';
import { adviceOf } from './advice.js';
import { installedSource, type JudgedLicense } from './effective-license.js';

/** The text of a license and its source. */
export interface LicenseText {
  /** `installed`, or the file's path. */
  readonly source: string;
  readonly text: string;
  /** Its content when it was installed or last valid; null: unknown. */
  readonly known: LicenseSummaryView | null;
  /** Its id, if only that is known. Default: from `known`. */
  readonly id?: string;
}

/**
 * Checks a license: returns its content if the signature is valid, and why it isn't in use. Never rejects
 * because of the text.
 */
export async function judgeText(
  { source, text, known, id }: LicenseText,
  trust: TrustedLicenseKeys,
  context: LicenseContext,
): Promise<JudgedLicense> {
  const takenId = known?.licenseId;
  try {
    const held = takenId === undefined ? context : { ...context, takenId };
    return { source, license: (await verifyLicense(text, trust, held)).license };
  } catch (thrown) {
    const license = thrown instanceof LicenseRefused ? thrown.license : null;
    const reason = thrown instanceof LicenseRefused ? thrown.refusal : undefined;
    if (license !== null && reason === 'not-yet-valid') return { source, license };
    const problem = problemOf(source, thrown, known, id);
    const isOfTime = reason === 'expired' || reason === 'clock-doubtful';
    return license !== null && isOfTime ? { source, license, problem } : { source, problem };
  }
}

/** Describes why a license, or the file that contains it, can't be used. */
export function problemOf(
  source: string,
  thrown: unknown,
  known: LicenseSummaryView | null,
  id: string | undefined = known?.licenseId,
): LicenseProblemView {
  const { message, hint = '' } = ShoalError.from(thrown);
  if (thrown instanceof LicenseRefused) {
    const licenseId = thrown.license?.id ?? id ?? null;
    const actions =
      source === installedSource && licenseId !== null ? [installLicense(), removeLicense(licenseId)] : [];
    return { source, licenseId, known, reason: thrown.refusal, message, ...adviceOf(hint, actions) };
  }
  const toDo =
    hint === '' ? `Put a license there, or remove "license: ${source}" from controller.yaml` : hint;
  return { source, licenseId: null, known, reason: 'unreadable', message, ...adviceOf(toDo) };
}
