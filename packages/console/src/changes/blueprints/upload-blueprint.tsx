import type { AddedBlueprint } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { base64 } from '../../data/lib/base64.js';
import { FileField } from '../../ui/file-field.js';
import { FormDialog } from '../../ui/form-dialog.js';

/** Uploads an archive to the controller, which checks it. */
export function UploadBlueprint({ onClose }: { onClose: (added?: AddedBlueprint) => void }): JSX.Element {
  const [file, setFile] = useState<File>();
  const submit = async () => {
    if (file === undefined) return;
    const archive = base64(new Uint8Array(await file.arrayBuffer()));
    onClose(await call('blueprint.add', { archive, file: file.name }));
  };
  return (
    <FormDialog
      title="Upload a blueprint"
      action="Upload"
      busyAction="Uploading…"
      disabled={file === undefined}
      submit={submit}
      onClose={() => onClose()}
    >
      <p>
        Choose a <code>.tar.gz</code> of the blueprint’s folder, with <code>blueprint.yaml</code> and{' '}
        <code>templates/</code>. An uploaded version can’t be changed: increase the version number for each
        change.
      </p>
      <FileField label="Archive" accept=".tar.gz,.tgz,application/gzip" onChange={setFile} />
    </FormDialog>
  );
}
