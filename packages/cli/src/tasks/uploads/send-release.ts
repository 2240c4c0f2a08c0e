import { setTimeout as delay } from 'node:timers/promises';
import { formatBytes, type OperationOutput, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { Release } from './pack-release.js';

const partBytes = 512 * 1024;
/** Enough for a restart of the controller, or for a new leader. */
const mostFailures = 15;

/**
 * Sends what the controller doesn't have yet, and continues after a broken connection.
 * @throws ShoalError `upload-incomplete`, or a refusal of the controller
 */
export async function sendRelease(
  client: Pick<ControllerClient, 'call'>,
  { service, name, sha256, bytes, file }: Release,
  onProgress: (done: number, total: number) => void,
  retryMs = 2000,
): Promise<OperationOutput<'upload.add'>> {
  const upload = { service, sha256, bytes };
  const buffer = Buffer.alloc(partBytes);
  let { offset } = await client.call('upload.write', upload);
  for (let failures = 0; ; ) {
    try {
      if (failures > 0) ({ offset } = await client.call('upload.write', upload));
      onProgress(offset, bytes);
      if (offset === bytes) return await client.call('upload.add', { ...upload, name });
      const { bytesRead } = await file.read(buffer, 0, partBytes, offset);
      if (bytesRead === 0) throw new ShoalError('upload-unreadable', 'The file changed during its upload');
      const data = buffer.toString('base64', 0, bytesRead);
      ({ offset } = await client.call('upload.write', { ...upload, offset, data }));
      failures = 0;
    } catch (thrown) {
      const { code, reason, message } = ShoalError.from(thrown);
      if (code !== 'unavailable' && code !== 'deadline_exceeded' && reason !== 'change-outcome-unknown')
        throw thrown;
      if (++failures > mostFailures || code === 'deadline_exceeded')
        throw new ShoalError(
          'upload-incomplete',
          `The upload was cut off after ${formatBytes(offset)} of ${formatBytes(bytes)}. ${message}`,
          {
            hint: 'Nothing was changed. Run the command again: it continues where it stopped.',
          },
        );
      await delay(retryMs);
    }
  }
}
