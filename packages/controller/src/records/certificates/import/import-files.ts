import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  type CertificateFile,
  isCheckout,
  largestCertificateFiles,
  lengthOfTime,
  ShoalError,
  type ShoalErrorJson,
} from '@shoal/common';
import type { Imported } from './check-import.js';

export interface ImportRequest {
  readonly files: readonly CertificateFile[];
  readonly password?: string | undefined;
  /** The time at which it must be valid, in ms since the epoch. */
  readonly now: number;
}

export type ImportAnswer = { readonly imported: Imported } | { readonly error: ShoalErrorJson };

/**
 * Reads and checks the files of a certificate. A file decides how much work its decryption takes, so another
 * process does it, and is ended after `timeoutMs`.
 * @throws ShoalError `invalid_input`
 */
export async function importFiles(request: ImportRequest, timeoutMs = 45_000): Promise<Imported> {
  const bytes = request.files.reduce((sum, { content }) => sum + Buffer.byteLength(content, 'base64'), 0);
  if (bytes > largestCertificateFiles) {
    const message = `The files have ${bytes} bytes together. The limit is ${largestCertificateFiles}`;
    throw new ShoalError('file-too-large', message, {
      hint: 'Add only the certificate, its issuers and its key.',
    });
  }
  const program = join(import.meta.dirname, isCheckout ? 'reader-main.js' : 'certificate-reader.cjs');
  const running = promisify(execFile)(process.execPath, ['--max-old-space-size=256', program], {
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  // If the process ends early, its exit reports why.
  running.child.stdin?.on('error', () => undefined).end(JSON.stringify(request));
  const { stdout } = await running.catch(({ code, signal }: { code: unknown; signal: unknown }) => {
    // The error itself has the output of the process, which may contain the key.
    if (!running.child.killed) throw new Error(`${program} ended with ${signal ?? code}`);
    throw new ShoalError(
      'certificate-file-invalid',
      `Reading the files took more than ${lengthOfTime(timeoutMs)}`,
      {
        hint: 'Their encryption probably has too many iterations. Decrypt them with openssl, and add the result.',
      },
    );
  });
  const answer = JSON.parse(stdout) as ImportAnswer;
  if ('error' in answer) throw ShoalError.fromJson(answer.error);
  return answer.imported;
}
