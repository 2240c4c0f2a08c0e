import { X509Certificate } from 'node:crypto';
import { json } from 'node:stream/consumers';
import { hostAuthorities, ShoalError, splitPem } from '@shoal/common';
import { checkImport } from './check-import.js';
import type { ImportAnswer, ImportRequest } from './import-files.js';
import { readFiles } from './read-files.js';

/* The process that `importFiles` starts. It reads a request from standard input, and prints the answer. */

async function trustedRoots(): Promise<X509Certificate[]> {
  return [...new Set((await hostAuthorities()).flatMap(splitPem))].flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}

async function answer(): Promise<ImportAnswer> {
  const { files, password, now } = (await json(process.stdin)) as ImportRequest;
  try {
    return { imported: checkImport(readFiles(files, password), await trustedRoots(), now) };
  } catch (thrown) {
    return { error: ShoalError.from(thrown, 'certificate-file-invalid').toJSON() };
  }
}

void answer().then((result) => process.stdout.write(JSON.stringify(result)));
