import { ShoalError } from '../../base/errors/shoal-error.js';
import { signDocument, verifyDocument } from '../../wire/identity/signing.js';
import { packageKeyId, publicPackageKey } from './package-keys.js';
import { type PackageSignature, packageFileName, type StagedPackage } from './staged-packages.js';

/** What is signed. */
interface Statement {
  readonly kind: string;
  /** With name, version and architecture, so that a package can't pass for another one. */
  readonly file: string;
  readonly sha256: string;
  /** The public keys of all signers. Each vouches for the others. */
  readonly keys: readonly string[];
}

const kind = 'shoal-package';

/** Signs a package with each of these Ed25519 keys, PEM. */
export function signPackage(one: StagedPackage, privateKeys: readonly string[]): PackageSignature {
  const keys = privateKeys.flatMap((key) => publicPackageKey(key) ?? []);
  const statement: Statement = { kind, file: packageFileName(one), sha256: one.sha256, keys };
  const signed = privateKeys.map((key) => signDocument(statement, key));
  return {
    statement: signed[0]?.payload.toString() ?? '',
    signatures: signed.map(({ signature }) => signature.toString('base64')),
  };
}

/**
 * Checks that a trusted key has signed each package. Without trusted keys, all pass.
 * @returns the keys that have signed all of them together with a trusted one
 * @throws ShoalError `upgrade-package-untrusted`
 */
export function checkSignatures(packages: readonly StagedPackage[], trusted: readonly string[]): string[] {
  if (trusted.length === 0) return [];
  const [first = [], ...others] = packages.map((one) => signersOf(one, trusted));
  return first.filter((key) => others.every((keys) => keys.includes(key)));
}

/**
 * The keys that an agent trusts after an order whose packages have passed. Its first keys are the controller's. Later it
 * drops those that the controller has dropped, but never all, and adds only those that a trusted key has vouched for.
 */
export function followKeys(
  own: readonly string[],
  controller: readonly string[],
  vouched: readonly string[],
): readonly string[] {
  if (own.length === 0) return controller;
  const next = controller.filter((key) => own.includes(key) || vouched.includes(key));
  return next.length === 0 ? own : next;
}

/**
 * Reads the `.sig` file of the package `file`.
 * @throws ShoalError `upgrade-package-invalid`
 */
export function parseSignature(text: string, file: string): PackageSignature {
  try {
    const { statement, signatures } = JSON.parse(text.trim()) as {
      statement: unknown;
      signatures: unknown[];
    };
    if (typeof statement === 'string' && signatures.every((one) => typeof one === 'string'))
      return { statement, signatures };
  } catch {
    // Reported below.
  }
  throw new ShoalError('upgrade-package-invalid', `${file}.sig isn't a signature from "shoal upgrade sign"`, {
    hint: 'Copy it again, or remove it. Nothing was changed.',
  });
}

/**
 * What a trusted key has signed for the package `file`. Without trusted keys, nothing passes.
 * @throws ShoalError `upgrade-package-untrusted`
 */
export function trustedStatement(
  file: string,
  signature: PackageSignature,
  trusted: readonly string[],
): Statement {
  const statement = verified(signature, trusted);
  if (statement?.kind === kind) return statement;
  throw untrusted(
    `${file} has no valid signature from a key that this host trusts (${trusted.map(packageKeyId).join(', ')})`,
  );
}

/** For a package that isn't the one in its statement. */
export function changedAfterSigning(file: string): ShoalError {
  return untrusted(`${file} was changed after it was signed, or has the signature of another package`);
}

function untrusted(message: string): ShoalError {
  return new ShoalError('upgrade-package-untrusted', message, {
    hint: 'Stage it together with its .sig file from "shoal upgrade sign". To see the keys that a host trusts: shoal upgrade key ls',
  });
}

function signersOf(one: StagedPackage, trusted: readonly string[]): readonly string[] {
  const file = packageFileName(one);
  if (one.signature === undefined)
    throw untrusted(`${file} isn't signed, and this host only accepts signed packages`);
  const statement = trustedStatement(file, one.signature, trusted);
  if (statement.file !== file || statement.sha256 !== one.sha256) throw changedAfterSigning(file);
  return statement.keys;
}

function verified(
  { statement, signatures }: PackageSignature,
  trusted: readonly string[],
): Statement | undefined {
  for (const key of trusted) {
    for (const signature of signatures) {
      try {
        const document = { payload: Buffer.from(statement), signature: Buffer.from(signature, 'base64') };
        return verifyDocument<Statement>(document, key, 'package');
      } catch {
        // Another pair may match.
      }
    }
  }
  return undefined;
}
