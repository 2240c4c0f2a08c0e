import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { listed, loadX509, utcTime } from '@shoal/common';
import { detailsOf, hostsOf, parseChain } from '../../records/certificates/certificate-details.js';
import { invalidAnswer } from './ca-error.js';

/** What renewals need to know about a certificate. Times are by the CA's clock, in ms since the epoch. */
export interface Issued {
  /** In hex. */
  readonly serial: string;
  /** Its ID for renewal information (RFC 9773, section 4.1); undefined if it doesn't name its issuer's key. */
  readonly renewalId: string | undefined;
  readonly notBefore: number;
  readonly notAfter: number;
}

/** How far in the future a new certificate may start. */
const toleranceMs = 300_000;

/**
 * Checks what a CA returned, and returns the chain without any other text.
 *
 * @param caNow the time by the CA's clock, so that a wrong local clock doesn't refuse a good certificate
 * @throws ShoalError `acme-answer-invalid`
 */
export async function checkIssued(
  received: { readonly chain: string; readonly key: string },
  hosts: readonly string[],
  caNow: number,
): Promise<{ chain: string; issued: Issued }> {
  const chain = readChain(received.chain);
  const [leaf] = chain;
  if (leaf === undefined) throw invalidAnswer('it contains no valid certificate');
  if (!leaf.checkPrivateKey(createPrivateKey(received.key))) {
    throw invalidAnswer('the certificate is for another key');
  }
  const named = hostsOf(leaf);
  const missing = hosts.filter((host) => !named.includes(host));
  if (missing.length > 0) throw invalidAnswer(`the certificate isn't valid for ${listed(missing, 5)}`);
  if (chain.some((issuer, index) => chain[index - 1]?.verify(issuer.publicKey) === false)) {
    throw invalidAnswer("a certificate in the chain isn't signed by the next one");
  }
  const issued = await issuedOf(leaf);
  const { notBefore, notAfter } = issued;
  if (notAfter <= caNow || notBefore > caNow + toleranceMs) {
    throw invalidAnswer(
      `the certificate is valid from ${utcTime(notBefore)} to ${utcTime(notAfter)}, but it is ${utcTime(caNow)}`,
    );
  }
  return { chain: chain.join(''), issued };
}

/** Reads what renewals need from a certificate. */
export async function issuedOf(leaf: X509Certificate): Promise<Issued> {
  const { serial, notBefore, notAfter } = detailsOf(leaf);
  return { serial, renewalId: await renewalIdOf(leaf), notBefore, notAfter };
}

function readChain(pem: string): X509Certificate[] {
  try {
    return parseChain(pem);
  } catch {
    return [];
  }
}

async function renewalIdOf(leaf: X509Certificate): Promise<string | undefined> {
  const x509 = await loadX509();
  const keyId = new x509.X509Certificate(leaf.toString()).getExtension(
    x509.AuthorityKeyIdentifierExtension,
  )?.keyId;
  // As in DER, a leading zero keeps the number positive.
  const serial = leaf.serialNumber.replace(/^(?=[89A-F])/, '00');
  return keyId && [keyId, serial].map((hex) => Buffer.from(hex, 'hex').toString('base64url')).join('.');
}
