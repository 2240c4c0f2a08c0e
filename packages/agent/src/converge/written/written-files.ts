import { type Redactor, sha256 } from '@shoal/common';
import { digestOfFile } from '../adopt/config-files.js';
import { withoutSupplied } from '../certificates/supplied.js';
import type { RenderedService } from '../model/rendered.js';
import type { WrittenFiles } from '../model/state.js';

/** A private key in PEM. */
export const privateKeyPattern: RegExp =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*-----|$)/g;

/** Adds the files of these services. Those of certificates are deleted by their keeper. */
export function withWritten(
  before: WrittenFiles,
  services: readonly RenderedService[],
  redactor: Redactor,
): WrittenFiles {
  const written = { ...before };
  for (const service of services) {
    const files = { ...before[service.name] };
    for (const step of withoutSupplied(service).steps) {
      if (step.type === 'adopted')
        for (const file of step.files) files[file.path] = { digest: digestOfFile(file) };
      if (step.type !== 'file' && step.type !== 'dropin') continue;
      // The mode also covers secrets that a template has encoded.
      const isClosed = step.type === 'file' && (step.mode & (service.confidential ? 0o004 : 0o044)) === 0;
      const isSecret =
        isClosed ||
        files[step.path]?.secret === true ||
        step.content.search(privateKeyPattern) >= 0 ||
        (service.confidential && redactor.finds(step.content));
      files[step.path] = { digest: sha256(step.content), ...(isSecret && { secret: true }) };
    }
    written[service.name] = files;
  }
  return written;
}

/** The same files, without a claim about their content. */
export function withoutDigests(written: WrittenFiles): WrittenFiles {
  const forget = (files: WrittenFiles[string]) =>
    Object.fromEntries(Object.entries(files).map(([path, file]) => [path, { ...file, digest: '' }]));
  return Object.fromEntries(Object.entries(written).map(([name, files]) => [name, forget(files)]));
}

/** The paths of a service's files that may hold secrets. */
export function secretPaths(written: WrittenFiles | undefined, service: string): string[] {
  return Object.entries(written?.[service] ?? {}).flatMap(([path, { secret }]) => (secret ? [path] : []));
}
