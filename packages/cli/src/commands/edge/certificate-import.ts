import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import {
  type CertificateFile,
  largestCertificateFiles,
  messageOf,
  type OperationInput,
  readStandardInputBytes,
  ShoalError,
} from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { ask, readSecret } from '../../terminal/output/read-secret.js';

/** What to import. `-` as a file is standard input. */
export interface ImportArguments {
  readonly name: string;
  readonly files: readonly string[];
  readonly hosts: readonly string[];
  readonly passwordFile: string | undefined;
}

/** Sends the files to the controller. If they are encrypted, it asks for the password on a terminal. */
export async function importCertificate(
  client: ControllerClient,
  { name, files, hosts, passwordFile }: ImportArguments,
): Promise<void> {
  if ([...files, passwordFile].filter((file) => file === '-').length > 1) {
    throw new ShoalError('argument-invalid', 'Standard input (-) can be given only once');
  }
  const input: OperationInput<'certificate.add'> = { name, hosts, files: await readFiles(files) };
  const send = async (password?: string): Promise<void> => {
    await client.call('certificate.add', password === undefined ? input : { ...input, password });
  };
  if (passwordFile !== undefined) return send(await readPassword(passwordFile));
  await send().catch(async (thrown: unknown) => {
    if (ShoalError.from(thrown).reason !== 'certificate-password-needed' || !process.stdin.isTTY)
      throw thrown;
    await send(await readPassword('-'));
  });
}

async function readPassword(file: string): Promise<string> {
  if (file === '-' && process.stdin.isTTY) return ask('Password of the files (not shown): ');
  return (await readSecret('password', file === '-' ? undefined : file)).replace(/\r?\n$/, '');
}

async function readFiles(paths: readonly string[]): Promise<CertificateFile[]> {
  const files: CertificateFile[] = [];
  let total = 0;
  for (const path of paths) {
    const bytes = await readBytes(path);
    total += bytes.length;
    if (total > largestCertificateFiles) {
      throw new ShoalError('file-too-large', `With ${path}, the files are larger than 1 MiB`, {
        hint: 'Add only the certificate, its issuers and its key.',
      });
    }
    files.push({ name: path === '-' ? 'standard input' : path, content: bytes.toString('base64') });
  }
  return files;
}

/** Reads at most one byte more than the limit. */
function readBytes(path: string): Promise<Buffer> {
  if (path === '-') return readStandardInputBytes(largestCertificateFiles);
  return buffer(createReadStream(path, { end: largestCertificateFiles })).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') throw new ShoalError('file-not-found', `${path} doesn't exist`);
      if (error.code !== 'EISDIR')
        throw new ShoalError('file-unreadable', `${path} can't be read: ${messageOf(error)}`);
      throw new ShoalError('file-unreadable', `${path} is a directory`, {
        hint: 'Name the files in it: the certificate, its issuers and its key.',
      });
    },
  );
}
