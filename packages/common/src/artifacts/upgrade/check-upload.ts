import { compareVersions } from '../../base/compare-versions.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { parseSignature, trustedStatement } from './package-signature.js';
import { mostPackageBytes } from './staged-packages.js';

/** The host that receives an upload. */
export interface ReceivingHost {
  readonly trusted: readonly string[];
  /** Of the installed Shoal. */
  readonly version: string;
}

/**
 * Checks an uploaded package before any of it is read. The controller uses this to refuse early, and root's helper
 * because it doesn't trust the controller.
 * @returns the signed file name, and the checksum that the content must have
 * @throws ShoalError
 */
export function checkPackageUpload(
  { name, bytes, signature }: { readonly name: string; readonly bytes: number; readonly signature: string },
  { trusted, version }: ReceivingHost,
): { readonly file: string; readonly sha256: string } {
  if (trusted.length === 0) {
    throw new ShoalError(
      'upgrade-package-untrusted',
      "Uploads are refused, because the controller's host trusts no signing key",
      {
        hint: 'As root on that host, run once: shoal upgrade key trust FILE',
      },
    );
  }
  if (bytes > mostPackageBytes) throw new ShoalError('file-too-large', `${name} is larger than 1 GiB`);
  if (!Number.isInteger(bytes) || bytes < 1)
    throw new ShoalError('upgrade-package-invalid', `${name} is empty`);
  const { file, sha256 } = trustedStatement(name, parseSignature(signature, name), trusted);
  const signed = file.split('_')[1]?.replace('~', '-') ?? '';
  if (compareVersions(signed, version) >= 0) return { file, sha256 };
  throw new ShoalError(
    'upgrade-impossible',
    `${name} has version ${signed}, which is older than the installed ${version}`,
  );
}
