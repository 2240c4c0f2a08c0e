import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import { der, signed, tag } from './der.js';

/** A new private key with a certificate request for it. */
export interface KeyAndCsr {
  /** ECDSA P-256, PKCS#8 PEM. */
  readonly keyPem: string;
  /** PKCS#10 PEM. */
  readonly csrPem: string;
}

/*
 * The X.509 library takes 14 MB of memory, and agents would need it only for this message. All fields except
 * the key are constant, so the request is encoded here.
 */

/**
 * Creates an ECDSA P-256 key and a certificate signing request for it (PKCS#10, RFC 2986). The subject is
 * empty, because the controller names the node.
 */
export async function createKeyAndCsr(): Promise<KeyAndCsr> {
  const { privateKey, publicKey } = await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' });
  const info = der(
    tag.sequence,
    der(tag.integer, Buffer.from([0])),
    der(tag.sequence),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(tag.context0),
  );
  return {
    keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    csrPem: toPem('CERTIFICATE REQUEST', signed(info, privateKey)),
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
