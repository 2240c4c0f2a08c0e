import { existsSync } from 'node:fs';
import { type PackageSignature, ShoalError } from '@shoal/common';
import { readNamedFile } from '../license/files.js';

/** A package's signature is in the file next to it. */
export function signatureFile(file: string): string {
  return `${file}.sig`;
}

/** Leaves out the signatures of the other files, which a pattern such as `shoal*` also matches. */
export function withoutSignatures(files: readonly string[]): string[] {
  const signatures = new Set(files.map(signatureFile));
  return files.filter((file) => !signatures.has(file));
}

/** Undefined if the package has none. @throws ShoalError if it is damaged or can't be read */
export async function readSignature(file: string): Promise<PackageSignature | undefined> {
  const path = signatureFile(file);
  if (!existsSync(path)) return undefined;
  const signature = parseSignature(await readNamedFile(path));
  if (signature !== undefined) return signature;
  throw new ShoalError('upgrade-package-invalid', `${path} isn't a signature from "shoal upgrade sign"`, {
    hint: 'Copy it again, or remove it. Nothing was changed.',
  });
}

function parseSignature(text: string): PackageSignature | undefined {
  try {
    const { statement, signatures } = JSON.parse(text.trim()) as {
      statement: unknown;
      signatures: unknown[];
    };
    if (typeof statement !== 'string') return undefined;
    return signatures.every((one) => typeof one === 'string') ? { statement, signatures } : undefined;
  } catch {
    return undefined;
  }
}
