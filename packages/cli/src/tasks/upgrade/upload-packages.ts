import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { formatBytes, type PackageUpload, ShoalError, type StagedPackageView } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import { readSignature, signatureFile, withoutSignatures } from './signature-files.js';

const partBytes = 512 * 1024;

/** Sends signed packages to the controller, except the parts that it already has. Returns all staged packages. */
export async function uploadPackages(
  client: Pick<ControllerClient, 'call'>,
  files: readonly string[],
  report: (line: string) => void,
): Promise<readonly StagedPackageView[]> {
  const uploads = new Map<string, PackageUpload>();
  for (const file of withoutSignatures(files)) uploads.set(file, await describe(file));
  for (const [file, upload] of uploads) {
    let { offset } = await client.call('upgrade.write', upload);
    report(`Uploading ${upload.name} (${formatBytes(upload.bytes)})`);
    for await (const part of createReadStream(file, { start: offset, highWaterMark: partBytes })) {
      await client.call('upgrade.write', { ...upload, offset, data: (part as Buffer).toString('base64') });
      offset += (part as Buffer).length;
    }
  }
  return (await client.call('upgrade.add', { packages: [...uploads.values()] })).packages;
}

async function describe(file: string): Promise<PackageUpload> {
  const found = await stat(file).catch(() => undefined);
  if (!found?.isFile()) throw new ShoalError('file-not-found', `No such file: ${file}`);
  const signature = await readSignature(file);
  if (signature !== undefined)
    return { name: basename(file), bytes: found.size, signature: JSON.stringify(signature) };
  throw new ShoalError(
    'upgrade-package-untrusted',
    `${signatureFile(file)} is missing. Only signed packages can be uploaded`,
    {
      hint: 'Put it next to the package, or create it: shoal upgrade sign FILE... --key KEY',
    },
  );
}
