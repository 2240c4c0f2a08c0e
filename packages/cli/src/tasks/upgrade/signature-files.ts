import { existsSync } from 'node:fs';
import { type PackageSignature, parseSignature } from '@shoal/common';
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
  return existsSync(path) ? parseSignature(await readNamedFile(path), file) : undefined;
}
