import type { KeyObject, X509Certificate } from 'node:crypto';
import { ShoalError } from '@shoal/common';

/** A certificate or key, and the name of the file that had it. */
export interface Found<T> {
  readonly value: T;
  readonly file: string;
}

/** What the files of an import contain. */
export interface Contents {
  readonly certificates: readonly Found<X509Certificate>[];
  readonly keys: readonly Found<KeyObject>[];
}

/** One object of a file. */
export type Part = X509Certificate | KeyObject;

/** The file that is being read. */
export interface Source {
  readonly file: string;
  readonly password: string | undefined;
}

/** The error for a file that can't be used. `problem` continues its name. */
export function unreadable({ file }: Source, problem: string, hint?: string): ShoalError {
  return new ShoalError('certificate-file-invalid', `${file} ${problem}`, {
    hint: hint ?? 'Export or copy it again, as PEM, DER, PKCS#12 (.p12, .pfx) or PKCS#7 (.p7b).',
  });
}

/** The error for content that can't be decrypted. */
export function notDecrypted({ file, password }: Source): ShoalError {
  const [reason, message, hint] =
    password === undefined
      ? ([
          'certificate-password-needed',
          `${file} is encrypted, and no password was given`,
          'Give its password (--password-file FILE, or - for standard input).',
        ] as const)
      : ([
          'certificate-password-wrong',
          `The password for ${file} is wrong`,
          'Use the password that was set when the file was exported. All files must have the same one.',
        ] as const);
  return new ShoalError(reason, message, { hint, problems: [{ path: '/password', message }] });
}
