import { X509Certificate } from 'node:crypto';
import type { ErrorReason } from '../../base/errors/reasons.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { memoizeLast } from '../../base/memoize.js';
import { clockHint } from '../rpc/clock-error.js';

/** Roles in operator certificates. Each includes the ones before it. */
export type OperatorRole = 'viewer' | 'operator' | 'admin';

/** Who a certificate identifies. An operator's contains a role; a user's is from `shoal login` and has none. */
export interface Principal {
  readonly kind: 'node' | 'operator' | 'user';
  readonly clusterId: string;
  readonly name: string;
  /** Only for operators. */
  readonly role?: OperatorRole;
  /** Only for operators whose earlier certificates were revoked: higher than that of all those. */
  readonly generation?: number;
  /** Only for users: the certificate's fingerprint, by which their session is found. */
  readonly fingerprint?: string;
  /** Hex, as issued. */
  readonly serial: string;
  /** End of validity, ms since the epoch. */
  readonly notAfter: number;
}

/** The URI that identifies a node in its certificate's subject alternative name. */
export function nodeUri(clusterId: string, name: string): string {
  return `shoal://${clusterId}/node/${name}`;
}

/** The URI that identifies an operator and its role. */
export function operatorUri(clusterId: string, name: string, role: OperatorRole): string {
  return `shoal://${clusterId}/operator/${name}?role=${role}`;
}

/** The URI that identifies a user. The name is encoded, because it can be in any script. */
export function userUri(clusterId: string, name: string): string {
  return `shoal://${clusterId}/user/${Buffer.from(name).toString('base64url')}`;
}

/** The URI that identifies a controller to the other controllers. */
export function controllerUri(clusterId: string, name: string): string {
  return `shoal://${clusterId}/controller/${encodeURIComponent(name)}`;
}

/** An operator's generation. It is a URI of its own. */
export function generationUri(clusterId: string, generation: number): string {
  return `shoal://${clusterId}/generation/${generation}`;
}

const authorities = memoizeLast((pems: string) => splitPem(pems).map((pem) => new X509Certificate(pem)));

/**
 * Identifies the holder of a certificate at `now` (ms since the epoch). `caPem` can contain several CAs.
 * Throws `unauthenticated` if the certificate is from another CA, not valid at that time, or identifies
 * nobody. With `mayBeExpired`, the caller must check `notAfter`.
 */
export function identify(
  certificateDer: Buffer,
  caPem: string,
  now: number,
  { mayBeExpired = false }: { readonly mayBeExpired?: boolean } = {},
): Principal {
  const certificate = parse(certificateDer);
  const issued = authorities(caPem).some(
    (ca) => certificate.checkIssued(ca) && certificate.verify(ca.publicKey),
  );
  if (!issued)
    throw refused(
      'certificate-other-ca',
      "certificate isn't from this cluster's CA",
      'Enroll again with a join token of this cluster.',
    );
  const notBefore = Date.parse(certificate.validFrom);
  const notAfter = Date.parse(certificate.validTo);
  if (now > notAfter && !mayBeExpired) {
    throw refused(
      'certificate-expired',
      `certificate expired at ${iso(notAfter)}; the controller's clock says ${iso(now)}`,
      `Renew it. If that time is wrong: ${clockHint}`,
    );
  }
  if (now < notBefore) {
    throw refused(
      'certificate-not-yet-valid',
      `certificate is not valid before ${iso(notBefore)}; the controller's clock says ${iso(now)}`,
      clockHint,
    );
  }
  const holder = userOf(certificate) ?? { ...nameOf(certificate), ...generationOf(certificate) };
  return { ...holder, serial: certificate.serialNumber.toLowerCase(), notAfter };
}

/** SHA-256 of a certificate's DER, 64 hex digits. */
export function certificateFingerprint(certificate: X509Certificate): string {
  return certificate.fingerprint256.replaceAll(':', '').toLowerCase();
}

/** Splits a PEM bundle into its certificates. */
export function splitPem(bundle: string): string[] {
  return bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

function parse(der: Buffer): X509Certificate {
  try {
    return new X509Certificate(der);
  } catch (thrown) {
    throw new ShoalError('certificate-unreadable', "certificate can't be read", { cause: thrown });
  }
}

function userOf(certificate: X509Certificate): Omit<Principal, 'serial' | 'notAfter'> | undefined {
  const [, clusterId, encoded] =
    /^URI:shoal:\/\/([a-z0-9-]+)\/user\/([\w-]+)$/.exec(certificate.subjectAltName ?? '') ?? [];
  if (clusterId === undefined || encoded === undefined) return undefined;
  const name = Buffer.from(encoded, 'base64url').toString();
  return { kind: 'user', clusterId, name, fingerprint: certificateFingerprint(certificate) };
}

function generationOf({ subjectAltName = '' }: X509Certificate): Pick<Principal, 'generation'> {
  const [, digits] = /, URI:shoal:\/\/[a-z0-9-]+\/generation\/(\d+)$/.exec(subjectAltName) ?? [];
  return digits === undefined ? {} : { generation: Number(digits) };
}

function nameOf(certificate: X509Certificate): Pick<Principal, 'kind' | 'clusterId' | 'name' | 'role'> {
  for (const entry of (certificate.subjectAltName ?? '').split(', ')) {
    const match =
      /^URI:shoal:\/\/([a-z0-9-]+)\/(node|operator)\/([A-Za-z0-9._@-]+)(?:\?role=(viewer|operator|admin))?$/.exec(
        entry,
      );
    const [, clusterId, kind, name, role] = match ?? [];
    if (clusterId === undefined || name === undefined) continue;
    if (kind === 'node' && role === undefined) return { kind, clusterId, name };
    if (kind === 'operator' && role !== undefined)
      return { kind, clusterId, name, role: role as OperatorRole };
  }
  throw refused(
    'certificate-unidentified',
    'certificate identifies neither a node nor an operator',
    'Use the certificate from enrollment.',
  );
}

function refused(cause: ErrorReason, message: string, hint: string): ShoalError {
  return new ShoalError(cause, message, { hint });
}

function iso(ms: number): string {
  return new Date(ms).toISOString();
}
