import { createPrivateKey, X509Certificate } from 'node:crypto';
import { messageOf } from '@shoal/common';
import forge from 'node-forge';
import { notDecrypted, type Part, type Source, unreadable } from './contents.js';

function leaveUnparsed(): never {
  throw new Error('left to OpenSSL');
}

// The library keeps the original of a certificate or key only if it can't parse it, and it damages RSA-PSS
// signatures when it encodes them again. Only the reader's own process loads this module.
Object.assign(forge.pki, { certificateFromAsn1: leaveUnparsed, privateKeyFromAsn1: leaveUnparsed });

// AES needs the password as UTF-8, while the MAC and older ciphers need UTF-16. The library gives all the same.
type GetCipher = (oid: string, params: unknown, password: string | undefined, ...rest: unknown[]) => unknown;
const { pbe } = forge.pki as unknown as { pbe: { getCipherForPBES2: GetCipher } };
const { getCipherForPBES2 } = pbe;
pbe.getCipherForPBES2 = (oid, params, password, ...rest) =>
  getCipherForPBES2(oid, params, forge.util.encodeUtf8(password ?? ''), ...rest);

/** The DER encoding of a parsed value. */
export function derOf(value: forge.asn1.Asn1): Buffer {
  return Buffer.from(forge.asn1.toDer(value).getBytes(), 'binary');
}

/** The certificates and keys of a PKCS#12 file. @throws ShoalError `invalid_input` */
export function readPkcs12(pfx: forge.asn1.Asn1, source: Source): Part[] {
  const bags = decrypt(pfx, source).safeContents.flatMap(({ safeBags }) => safeBags);
  return bags.map(({ type, asn1 }) =>
    type === forge.pki.oids['certBag']
      ? new X509Certificate(derOf(asn1))
      : createPrivateKey({ key: derOf(asn1), format: 'der', type: 'pkcs8' }),
  );
}

function decrypt(pfx: forge.asn1.Asn1, source: Source): forge.pkcs12.Pkcs12Pfx {
  // Programs encode an empty password in two ways.
  const attempts = source.password ? [source.password] : ['', undefined];
  const failures: string[] = [];
  for (const attempt of attempts) {
    try {
      return forge.pkcs12.pkcs12FromAsn1(pfx, false, attempt);
    } catch (thrown) {
      failures.push(messageOf(thrown));
    }
  }
  const other = failures.find((failure) => /unsupported|only|iteration count/i.test(failure));
  if (other === undefined) throw notDecrypted(source);
  throw unreadable(
    source,
    `is a PKCS#12 file that Shoal can't read: ${other.replace(/( \(pbe\.\w+\))?\.$/, '')}`,
    'Convert it, and add the result: openssl pkcs12 -legacy -noenc -in FILE -out converted.pem',
  );
}
