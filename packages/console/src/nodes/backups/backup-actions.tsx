import type { BackupStatusView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { watchToEnd } from '../../data/api/watch.js';
import { fileSha256 } from '../../data/lib/file-sha256.js';
import { saveFile } from '../../data/lib/save-file.js';
import { useRequest } from '../../data/lib/use-request.js';
import { refreshStatus } from '../../data/state/cluster.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { ErrorNotice } from '../../ui/notice.js';

/** It counts as the last good backup once the browser has all of it. A page can't see where the file goes. */
async function download(): Promise<void> {
  const { signal } = new AbortController();
  let parts: Uint8Array<ArrayBuffer>[] = [];
  let name: string | undefined;
  await watchToEnd(
    'backup.download',
    {},
    {
      onOpen: () => {
        parts = [];
      },
      onData: ({ data, backup }) => {
        parts.push(Uint8Array.from(atob(data), (character) => character.charCodeAt(0)));
        name = backup?.name;
      },
    },
    signal,
  );
  if (name === undefined) throw new Error('The backup was interrupted. No file was saved.');
  const file = new Blob(parts);
  const sha256 = await fileSha256(file, () => {}, signal);
  saveFile(name, file);
  await call('backup.confirm', { sha256 });
  await refreshStatus();
}

async function saveKey(): Promise<void> {
  const { key } = await call('backup.key', {});
  saveFile('shoal-backup.key', new Blob([`${key}\n`]));
  await refreshStatus();
}

/** Makes a backup, downloads one, or saves their key. */
export function BackupActions({ backup }: { backup: BackupStatusView }): JSX.Element {
  const { busy, error, run } = useRequest();
  // A good backup or another destination makes an error outdated.
  const state = `${backup.lastGoodAt} ${backup.destination}`;
  const [triedIn, setTriedIn] = useState(state);
  const attempt = (request: () => Promise<void>) => {
    setTriedIn(state);
    void run(request);
  };
  const create = () => call('backup.create', {}).then(refreshStatus);
  return (
    <>
      <div class="actions">
        {backup.destination !== null && (
          <button type="button" class="button small" disabled={busy} onClick={() => attempt(create)}>
            Back up now
          </button>
        )}
        <button type="button" class="button small" disabled={busy} onClick={() => attempt(download)}>
          Download a backup
        </button>
        <DialogButton label="Save the key" subject="of backups" submit={saveKey}>
          <p>
            No backup can be opened without this key. Keep it on another machine, apart from the backups:
            together they reveal all secrets of the cluster.
          </p>
        </DialogButton>
      </div>
      {error !== undefined && triedIn === state && <ErrorNotice error={error} />}
    </>
  );
}
