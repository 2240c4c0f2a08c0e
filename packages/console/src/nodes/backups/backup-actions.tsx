import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { watchToEnd } from '../../data/api/watch.js';
import { saveFile } from '../../data/lib/save-file.js';
import { useRequest } from '../../data/lib/use-request.js';
import { refreshStatus } from '../../data/state/cluster.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { ErrorNotice } from '../../ui/notice.js';

/** It isn't confirmed as the last good backup, because a page can't see whether the browser saved it. */
async function download(): Promise<void> {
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
    new AbortController().signal,
  );
  if (name === undefined) throw new Error('The backup was interrupted. No file was saved.');
  saveFile(name, new Blob(parts));
}

async function saveKey(): Promise<void> {
  const { key } = await call('backup.key', {});
  saveFile('shoal-backup.key', new Blob([`${key}\n`]));
  await refreshStatus();
}

/** Makes a backup, downloads one, or saves their key. */
export function BackupActions({ hasDestination }: { hasDestination: boolean }): JSX.Element {
  const { busy, error, run } = useRequest();
  const create = () => call('backup.create', {}).then(refreshStatus);
  return (
    <>
      <div class="actions">
        {hasDestination && (
          <button type="button" class="button small" disabled={busy} onClick={() => void run(create)}>
            Back up now
          </button>
        )}
        <button type="button" class="button small" disabled={busy} onClick={() => void run(download)}>
          Download a backup
        </button>
        <DialogButton label="Save the key" subject="of backups" submit={saveKey}>
          <p>
            No backup can be opened without this key. Keep it on another machine, apart from the backups:
            together they reveal all secrets of the cluster.
          </p>
        </DialogButton>
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}
