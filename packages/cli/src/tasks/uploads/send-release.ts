import { formatBytes, type OperationOutput, ShoalError } from '@shoal/common';
import { sendUpload } from '@shoal/common/send-upload';
import type { ControllerClient } from '../../client/client.js';
import type { Release } from './pack-release.js';

/** `sendUpload` for a local file. @throws ShoalError `upload-incomplete`, or a refusal of the controller */
export function sendRelease(
  client: Pick<ControllerClient, 'call'>,
  release: Release,
  onProgress: (done: number, total: number) => void,
  retryMs?: number,
): Promise<OperationOutput<'upload.add'>> {
  let buffer: Buffer | undefined;
  return sendUpload(release, {
    call: (name, input) => client.call(name, input),
    async read(offset, length) {
      buffer ??= Buffer.alloc(length);
      const { bytesRead } = await release.file.read(buffer, 0, length, offset);
      if (bytesRead === 0) throw new ShoalError('upload-unreadable', 'The file changed during its upload');
      return buffer.toString('base64', 0, bytesRead);
    },
    cutOff: (offset, message) =>
      new ShoalError(
        'upload-incomplete',
        `The upload was cut off after ${formatBytes(offset)} of ${formatBytes(release.bytes)}. ${message}`,
        { hint: 'Nothing was changed. Run the command again: it continues where it stopped.' },
      ),
    onProgress,
    retryMs,
  });
}
