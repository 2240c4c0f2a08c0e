import type { AddedBlueprint } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { base64 } from '../../data/lib/base64.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Dialog } from '../../ui/dialog.js';
import { FileField } from '../../ui/file-field.js';
import { ErrorNotice } from '../../ui/notice.js';

/** Uploads an archive to the controller, which checks it. */
export function UploadBlueprint({ onClose }: { onClose: (added?: AddedBlueprint) => void }): JSX.Element {
  const [file, setFile] = useState<File>();
  const { busy, error, run } = useRequest();
  const submit = (event: Event) => {
    event.preventDefault();
    if (file === undefined) return;
    void run(async () => {
      const archive = base64(new Uint8Array(await file.arrayBuffer()));
      onClose(await call('blueprint.add', { archive, file: file.name }));
    });
  };
  return (
    <Dialog title="Upload a blueprint" onClose={() => onClose()} closable={!busy}>
      <form class="form" onSubmit={submit}>
        <p>
          Choose a <code>.tar.gz</code> of the blueprint’s folder, with <code>blueprint.yaml</code> and{' '}
          <code>templates/</code>. An uploaded version can’t be changed: increase the version number for each
          change.
        </p>
        <FileField label="Archive" accept=".tar.gz,.tgz,application/gzip" onChange={setFile} />
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="dialog-actions">
          <button type="button" class="button" onClick={() => onClose()} disabled={busy}>
            Cancel
          </button>
          <button type="submit" class="button primary" disabled={busy || file === undefined}>
            {busy ? 'Uploading…' : 'Upload'}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
