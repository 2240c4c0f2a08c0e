import { readTextFile, ShoalError } from '@shoal/common';

/** The files for a TLS connection to a server. */
export interface TlsFiles {
  /** Default: the CAs that Node.js trusts. */
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

/** With an empty text as the CA, Node.js would trust the public CAs. */
async function readPem(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined;
  const text = await readTextFile(file);
  if (text.includes('-----BEGIN ')) return text.replace(/\r\n?/g, '\n');
  throw new ShoalError('content-invalid', `${file} contains no certificate or key in PEM format`);
}

/** Reads the files, as options of `tls.connect`. */
export async function readTlsFiles(
  files: TlsFiles,
): Promise<Record<'ca' | 'cert' | 'key', string | undefined>> {
  const [ca, cert, key] = await Promise.all(
    [files.caFile, files.certificateFile, files.keyFile].map(readPem),
  );
  return { ca, cert, key };
}
