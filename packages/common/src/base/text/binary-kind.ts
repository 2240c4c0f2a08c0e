/** A binary file that was used instead of a text file: what it is, and the command to convert it. */
export interface BinaryKind {
  readonly what: string;
  readonly hint: string;
}

const sequence = 0x30;

/**
 * Recognizes certificates and keys in binary form by their first bytes (ASN.1 in DER), and archives.
 *
 * @param name - the file's path, for the command
 */
export function binaryKind(bytes: Uint8Array, name: string): BinaryKind | undefined {
  const file = /^[\w./-]+$/.test(name) ? name : 'FILE';
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    return { what: 'it is compressed with gzip', hint: `Unpack it first: gunzip ${file}` };
  }
  const inner = contentOf(bytes);
  if (inner === undefined) return undefined;
  const [first, length, value, next] = inner;
  if (first === sequence) {
    return {
      what: 'it is a certificate in binary form (DER)',
      hint: `Convert it: openssl x509 -inform DER -in ${file} -out NEW-FILE.pem`,
    };
  }
  if (first !== 2 || length !== 1) return undefined;
  if (value === 3 && next === sequence) {
    return {
      what: 'it is a PKCS#12 file (.p12, .pfx), which holds certificates and their key',
      hint: `Convert it: openssl pkcs12 -in ${file} -nodes -out NEW-FILE.pem`,
    };
  }
  return {
    what: 'it is a private key in binary form (DER)',
    hint: `Convert it: openssl pkey -inform DER -in ${file} -out NEW-FILE.pem`,
  };
}

/** The content of an ASN.1 sequence that fills the whole file. */
function contentOf(bytes: Uint8Array): Uint8Array | undefined {
  const [tag, size] = bytes;
  if (tag !== sequence || size === undefined || size === 0x80 || size > 0x84) return undefined;
  const digits = size < 0x80 ? 0 : size - 0x80;
  const length =
    digits === 0 ? size : bytes.subarray(2, 2 + digits).reduce((sum, byte) => sum * 256 + byte, 0);
  return 2 + digits + length === bytes.length ? bytes.subarray(2 + digits) : undefined;
}
