import { KeyObject, webcrypto } from 'node:crypto';
import { loadX509 } from '@shoal/common';
import type { OrderSettings } from './order-settings.js';

const algorithms = {
  ecdsa: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  rsa: {
    name: 'RSASSA-PKCS1-v1_5',
    modulusLength: 2048,
    publicExponent: Uint8Array.of(1, 0, 1),
    hash: 'SHA-256',
  },
};

/** A new key as PEM, and a certificate signing request for it as base64url. */
export async function createSigningRequest({
  hosts,
  keyType,
}: OrderSettings): Promise<{ key: string; csr: string }> {
  const x509 = await loadX509();
  const signingAlgorithm = algorithms[keyType];
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
  const commonName = hosts.find((host) => host.length <= 64);
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    keys,
    signingAlgorithm,
    name: commonName === undefined ? [] : [{ CN: [commonName] }],
    extensions: [new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: 'dns', value })))],
  });
  return {
    key: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
    csr: Buffer.from(request.rawData).toString('base64url'),
  };
}
