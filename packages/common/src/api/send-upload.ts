/** The client's side of an upload (`@shoal/common/send-upload`). This module works in browsers. */

import type { ShoalErrorJson } from '../base/errors/shoal-error.js';
import type { OperationInput, OperationOutput } from './operations.js';

const partBytes = 512 * 1024;
/** Enough for a restart of the controller, or for a new leader. */
const mostFailures = 15;
const knownEnding = /\.(tar\.gz|tgz|tar|zip|jar|war|[cm]?js|pyz?|rb|phar|sh)$/;

/** The service's name with the file's ending, so that commands in the spec fit every version. */
export function releaseName(service: string, file: string): string {
  return service + (knownEnding.exec(file.toLowerCase())?.[0] ?? '');
}

/** How an upload reaches its file and the controller. */
export interface SendDeps {
  call<N extends 'upload.write' | 'upload.add'>(
    name: N,
    input: OperationInput<N>,
  ): Promise<OperationOutput<N>>;
  /** At least one byte of the file and at most `length`, as base64. */
  read(offset: number, length: number): Promise<string>;
  onProgress(done: number, total: number): void;
  /** The error to throw if the controller stays away. */
  cutOff(offset: number, message: string): Error;
  /** Default: 2000. */
  readonly retryMs?: number | undefined;
}

/** Sends what the controller doesn't have yet, and continues after a broken connection. */
export async function sendUpload(
  { name, fileName, service, sha256, bytes }: OperationInput<'upload.add'>,
  { call, read, onProgress, cutOff, retryMs = 2000 }: SendDeps,
): Promise<OperationOutput<'upload.add'>> {
  const upload = { service, sha256, bytes };
  let { offset } = await call('upload.write', upload);
  for (let failures = 0; ;) {
    try {
      if (failures > 0) ({ offset } = await call('upload.write', upload));
      onProgress(offset, bytes);
      if (offset === bytes)
        return await call('upload.add', { ...upload, name, ...(fileName && { fileName }) });
      ({ offset } = await call('upload.write', { ...upload, offset, data: await read(offset, partBytes) }));
      failures = 0;
    } catch (thrown) {
      const { code, reason, message } = thrown as ShoalErrorJson;
      if (code !== 'unavailable' && code !== 'deadline_exceeded' && reason !== 'change-outcome-unknown')
        throw thrown;
      if (++failures > mostFailures || code === 'deadline_exceeded') throw cutOff(offset, message);
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }
}
