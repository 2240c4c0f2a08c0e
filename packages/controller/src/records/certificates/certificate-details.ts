import { type KeyObject, X509Certificate } from 'node:crypto';
import { type CertificateDetails, certificateFingerprint, splitPem } from '@shoal/common';

const curveNames: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
};

/** The certificates of a PEM text, in its order. @throws Error if one is damaged */
export function parseChain(pem: string): X509Certificate[] {
  return splitPem(pem).map((block) => new X509Certificate(block));
}

/** Such as `ECDSA P-256`, `RSA 2048` or `Ed25519`. */
export function keyTypeOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): string {
  const type = asymmetricKeyType ?? 'unknown';
  const { modulusLength, namedCurve = 'with explicit parameters' } = asymmetricKeyDetails ?? {};
  if (type === 'ec') return `ECDSA ${curveNames[namedCurve] ?? namedCurve}`;
  return modulusLength === undefined ? type.replace(/^ed/, 'Ed') : `${type.toUpperCase()} ${modulusLength}`;
}

/** A subject or issuer on one line. Node.js returns undefined for an empty one. */
export function nameOnOneLine(name: string | undefined): string {
  return (name ?? '').split('\n').join(', ');
}

/** The host names and IP addresses that clients accept a certificate for. They ignore the common name. */
export function hostsOf({ subjectAltName = '' }: X509Certificate): string[] {
  // Node.js quotes unusual values and escapes their commas.
  const hosts = subjectAltName.split(', ').flatMap((entry) => {
    const [, type, value = ''] = /^(DNS|IP Address):([^"]+)$/.exec(entry) ?? [];
    if (type === undefined) return [];
    const address = `http://[${value}]`;
    return URL.parse(address)?.hostname.slice(1, -1) ?? value.toLowerCase();
  });
  return [...new Set(hosts)];
}

/** What views show of a certificate. */
export function detailsOf(certificate: X509Certificate): CertificateDetails {
  return {
    subject: nameOnOneLine(certificate.subject),
    issuer: nameOnOneLine(certificate.issuer),
    serial: certificate.serialNumber.toLowerCase(),
    fingerprint: certificateFingerprint(certificate),
    keyType: keyTypeOf(certificate.publicKey),
    notBefore: Date.parse(certificate.validFrom),
    notAfter: Date.parse(certificate.validTo),
  };
}
