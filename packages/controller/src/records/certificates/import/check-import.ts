import type { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { capitalized, messageOf, ShoalError } from '@shoal/common';
import { detailsOf, hostsOf, keyTypeOf } from '../certificate-details.js';
import { checkValidity } from '../check-validity.js';
import { buildChain, isSelfSigned, quotedName } from './build-chain.js';
import type { Contents } from './contents.js';
import { describe, findLeaf, type Leaf } from './find-leaf.js';

/** Let's Encrypt allows 100 names, and most other public CAs 250. */
const mostHosts = 1000;
/** Chain and key as PEM must fit into HAProxy's buffer of 32 KB. */
const mostBytes = 30_000;
const serverUsages = ['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'];
const usableKey = /^(RSA(-PSS)? \d+|ECDSA P-\d+|Ed\d+)$/;
/** The encoded OID of a prime field, which only a curve without a name has. */
const explicitCurve = Buffer.from('06072a8648ce3d0101', 'hex');
const leastRsaBits = 2048;
const splitHint = 'Split the names over several certificates, or use a wildcard.';
const weakHint =
  'Have it issued again with SHA-256, and an ECDSA P-256 key or an RSA key of 2048 bits or more.';

/** A certificate that servers can use. */
export interface Imported {
  /** PEM: the certificate, then its intermediates, without the root. */
  readonly chain: string;
  /** PKCS#8 PEM, not encrypted. */
  readonly key: string;
  readonly hosts: readonly string[];
}

/**
 * Assembles chain and key, and checks that servers and clients will accept them. `trusted`: known roots.
 * @throws ShoalError `invalid_input`
 */
export function checkImport(contents: Contents, trusted: readonly X509Certificate[], now: number): Imported {
  const leaf = findLeaf(contents);
  const what = capitalized(describe(leaf));
  const hosts = hostsOf(leaf.value);
  checkPurpose(what, leaf.value, hosts);
  checkKey(what, leaf);
  checkValidity(what, detailsOf(leaf.value), now);
  const supplied = contents.certificates.map(({ value }) => value);
  const { served, root } = buildChain(leaf.value, { supplied, trusted }, now);
  for (const issuer of [...served.slice(1), root]) {
    checkValidity(`The CA certificate ${quotedName(issuer.subject)}`, detailsOf(issuer), now);
  }
  const chain = served.map((certificate) => certificate.toString()).join('');
  const key = leaf.key.export({ type: 'pkcs8', format: 'pem' }).toString();
  checkSignatures(what, served);
  checkServable(what, chain, key);
  return { chain, key, hosts };
}

function checkPurpose(what: string, certificate: X509Certificate, hosts: readonly string[]): void {
  const refuse = (problem: string, hint: string): ShoalError =>
    new ShoalError('certificate-not-for-servers', `${what} ${problem}`, { hint });
  // `openssl req -x509` marks every self-signed certificate as a CA.
  if (certificate.ca && !(hosts.length > 0 && isSelfSigned(certificate))) {
    throw refuse(
      "is a CA's certificate, not a server's",
      "Add a certificate that this CA issued for your host names, with that certificate's key. For a self-signed one, give openssl: -addext subjectAltName=DNS:HOST",
    );
  }
  if (hosts.length === 0) {
    throw refuse(
      'has no host names (subjectAltName), and clients ignore the common name',
      'Have it issued again with its host names as subject alternative names.',
    );
  }
  // Node.js returns the extended key usages here, or undefined.
  if (certificate.keyUsage?.some((usage) => serverUsages.includes(usage)) === false) {
    throw refuse("isn't meant for TLS servers", 'Have it issued again with the key usage serverAuth.');
  }
  if (hosts.length > mostHosts) {
    throw new ShoalError(
      'certificate-too-large',
      `${what} has ${hosts.length} names, too many for TLS clients and HAProxy. The limit is ${mostHosts}`,
      { hint: splitHint },
    );
  }
}

function checkKey(what: string, { key, value }: Leaf): void {
  // Node.js reports such a curve under its name.
  const type = value.raw.includes(explicitCurve) ? 'ECDSA with explicit parameters' : keyTypeOf(key);
  if (usableKey.test(type) && (key.asymmetricKeyDetails?.modulusLength ?? Infinity) >= leastRsaBits) return;
  throw new ShoalError('certificate-too-weak', `${what} has a key that servers or clients refuse: ${type}`, {
    hint: weakHint,
  });
}

/** The OpenSSL in Node.js loads such a chain, but that of the hosts doesn't. A root's own signature doesn't count. */
function checkSignatures(what: string, chain: readonly X509Certificate[]): void {
  const weak = chain.find(
    (one) => /md[245]|sha1(?!\d)|ripemd/i.test(one.signatureAlgorithm ?? '') && !isSelfSigned(one),
  );
  if (weak === undefined) return;
  throw new ShoalError(
    'certificate-too-weak',
    `${what} has a signature in its chain that nginx and HAProxy refuse: ${weak.signatureAlgorithm}`,
    { hint: weakHint },
  );
}

function checkServable(what: string, chain: string, key: string): void {
  const bytes = chain.length + key.length;
  if (bytes >= mostBytes) {
    throw new ShoalError(
      'certificate-too-large',
      `${what} has ${bytes} bytes with chain and key. HAProxy needs less than ${mostBytes}`,
      { hint: splitHint },
    );
  }
  try {
    // The level at which nginx and HAProxy use OpenSSL on Debian and Red Hat.
    createSecureContext({ cert: chain, key, ciphers: 'DEFAULT:@SECLEVEL=2' });
  } catch (thrown) {
    const reason = messageOf(thrown).split(':').at(-1);
    throw new ShoalError(
      'certificate-too-weak',
      `${what} has a signature or an issuer's key that nginx and HAProxy refuse (OpenSSL: ${reason})`,
      { hint: weakHint },
    );
  }
}
