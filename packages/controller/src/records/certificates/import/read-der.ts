import { createPrivateKey, type KeyObject, type PrivateKeyInput, X509Certificate } from 'node:crypto';
import { ShoalError } from '@shoal/common';
import forge from 'node-forge';
import { notDecrypted, type Part, type Source, unreadable } from './contents.js';
import { derOf, readPkcs12 } from './read-pkcs12.js';

type Asn1 = forge.asn1.Asn1;

const { Class, Type } = forge.asn1;
/** The library's types lack these options. OpenSSL's trusted certificates are followed by more bytes. */
const parseOptions = { parseAllBytes: false, decodeBitStrings: false } as unknown as boolean;

/** Whether the bytes begin like a DER or BER sequence. The text `0` has the same first byte. */
export function looksLikeDer([tag, length = 0, inner]: Uint8Array): boolean {
  return tag === 0x30 && ((length >= 0x80 && length <= 0x84) || inner === Type.INTEGER);
}

/**
 * Reads a certificate, a private key, a PKCS#7 bundle or a PKCS#12 file. The structure decides which it is,
 * because file names and PEM labels are often wrong.
 * @throws ShoalError `invalid_input`
 */
export function readDer(bytes: Buffer, source: Source): Part[] {
  try {
    const value = forge.asn1.fromDer(bytes.toString('binary'), parseOptions);
    const [first, second] = childrenOf(value);
    if (first?.type === Type.INTEGER && first.value === '\x03') return readPkcs12(value, source);
    if (first?.type === Type.OID) return bundledCertificates(second);
    if (first?.type === Type.INTEGER) return [createPrivateKey({ key: bytes, ...keyFormat(second) })];
    if (second?.type === Type.OCTETSTRING) {
      return [decryptKey({ key: bytes, format: 'der', type: 'pkcs8' }, source)];
    }
    return [new X509Certificate(derOf(value))];
  } catch (thrown) {
    throw ShoalError.is(thrown) ? thrown : unreadable(source, 'is damaged or incomplete');
  }
}

/** @throws ShoalError `invalid_input` if the password is missing or wrong */
export function decryptKey(input: PrivateKeyInput, source: Source): KeyObject {
  try {
    return createPrivateKey({ ...input, passphrase: source.password ?? '' });
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ERR_OSSL_EVP_UNSUPPORTED') throw notDecrypted(source);
    throw unreadable(
      source,
      'is encrypted with an outdated cipher, such as DES or RC2',
      'Convert it, and add the result: openssl pkey -provider legacy -provider default -in FILE -out converted.key',
    );
  }
}

function childrenOf(value: Asn1 | undefined): readonly Asn1[] {
  return Array.isArray(value?.value) ? value.value : [];
}

function keyFormat(afterVersion: Asn1 | undefined): Pick<PrivateKeyInput, 'format' | 'type'> {
  if (afterVersion?.type === Type.SEQUENCE) return { format: 'der', type: 'pkcs8' };
  return { format: 'der', type: afterVersion?.type === Type.INTEGER ? 'pkcs1' : 'sec1' };
}

/** `content`: of a ContentInfo with SignedData, whose field `[0]` has the certificates. */
function bundledCertificates(content: Asn1 | undefined): X509Certificate[] {
  const fields = childrenOf(childrenOf(content)[0]);
  const list = fields.find(({ tagClass, type }) => tagClass === Class.CONTEXT_SPECIFIC && type === Type.NONE);
  return childrenOf(list).map((certificate) => new X509Certificate(derOf(certificate)));
}
