import { ShoalError } from '../base/errors/shoal-error.js';
import type { License, LicenseRefusal } from './license.js';

/** The error for a license that isn't accepted. */
export class LicenseRefused extends ShoalError {
  readonly refusal: LicenseRefusal;
  /** The license's content; null unless its signature is valid. */
  readonly license: License | null;

  constructor(refusal: LicenseRefusal, message: string, hint: string, license: License | null = null) {
    super(`license-${refusal}`, `the license ${message}`, { hint });
    this.refusal = refusal;
    this.license = license;
  }
}
