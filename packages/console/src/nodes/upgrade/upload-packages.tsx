import type { PackageUpload } from '@shoal/common';
import { decodeText } from '@shoal/common/decode-text';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { base64 } from '../../data/lib/base64.js';
import { FileField } from '../../ui/file-field.js';
import { FormDialog } from '../../ui/form-dialog.js';

const partBytes = 512 * 1024;
const mostSignatureBytes = 16 * 1024;

interface UploadPackagesProps {
  readonly onStaged: () => void;
  readonly onClose: () => void;
}

/** Uploads signed packages of Shoal, which root's helper then verifies and stages. */
export function UploadPackages({ onStaged, onClose }: UploadPackagesProps): JSX.Element {
  const [files, setFiles] = useState<readonly File[]>([]);
  const [share, setShare] = useState<number>();
  return (
    <FormDialog
      title="Upload a new version of Shoal"
      action="Upload"
      busyAction={share === 1 ? 'Verifying…' : 'Uploading…'}
      disabled={files.length === 0}
      submit={() =>
        send(files, setShare)
          .finally(() => setShare(undefined))
          .then(onStaged)
      }
      onClose={onClose}
    >
      <p>
        Choose the <code>.deb</code> files of shoal, shoal-agent and shoal-controller, each with its{' '}
        <code>.sig</code> file. Nothing is installed until you start the upgrade.
      </p>
      <FileField
        label="Packages and signatures"
        accept=".deb,.sig"
        multiple
        onChange={(_first, all) => setFiles(all)}
      />
      {share !== undefined && <progress value={share} aria-label="Uploaded" />}
    </FormDialog>
  );
}

async function send(files: readonly File[], onProgress: (share: number) => void): Promise<void> {
  const uploads = new Map<File, PackageUpload>();
  for (const file of files.filter(({ name }) => !name.endsWith('.sig')))
    uploads.set(file, await describe(file, files));
  if (uploads.size === 0) throw new Error('These are only signatures. Choose the .deb files too.');
  const total = [...uploads.keys()].reduce((sum, { size }) => sum + size, 0);
  let sent = 0;
  for (const [file, upload] of uploads) {
    let { offset } = await call('upgrade.write', upload);
    while (offset < file.size) {
      const data = base64(new Uint8Array(await file.slice(offset, offset + partBytes).arrayBuffer()));
      ({ offset } = await call('upgrade.write', { ...upload, offset, data }));
      onProgress((sent + offset) / total);
    }
    sent += file.size;
  }
  await call('upgrade.add', { packages: [...uploads.values()] });
}

async function describe({ name, size }: File, files: readonly File[]): Promise<PackageUpload> {
  const file = files.find((one) => one.name === `${name}.sig`);
  if (file === undefined)
    throw new Error(`${name}.sig is missing. Choose each package together with its signature.`);
  if (file.size > mostSignatureBytes) throw new Error(`${file.name} is too large for a signature.`);
  return { name, bytes: size, signature: decodeText(new Uint8Array(await file.arrayBuffer()), file.name) };
}
