import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';

/** A new private key with a certificate request for it. */
export interface KeyAndCsr {
  /** ECDSA P-256, PKCS#8 PEM. */
  readonly keyPem: string;
  /** PKCS#10 PEM. */
  readonly csrPem: string;
}

/**
 * Creates an ECDSA P-256 key and a certificate signing request for it (PKCS#10, RFC 2986). The subject is
 * empty, because the controller names the node.
 */
export async function createKeyAndCsr(): Promise<KeyAndCsr> {
  const { privateKey, publicKey } = await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' });
  const { signingRequestDer } = await import('./der.js');
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  return {
    keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    csrPem: toPem('CERTIFICATE REQUEST', signingRequestDer(spki, privateKey)),
  };
}

/** PEM text (RFC 7468) of DER bytes. */
export function toPem(label: string, bytes: Uint8Array): string {
  const lines =
    Buffer.from(bytes)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
