import { readFile, realpath, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { coded, SerialQueue, syncDirectory } from '@shoal/common';
import { runCommand } from '../../host/command.js';
import { restoreLabels } from '../../host/selinux.js';
import { StepError } from '../../host/step-error.js';
import { statOf } from '../files/disk.js';
import { stagedPath } from '../files/replace.js';
import { writeStaged } from '../files/write-staged.js';

export const hostsPath = '/etc/hosts';
/** Shoal shouldn't rewrite a larger file. */
const mostBytes = 4 * 1024 * 1024;

let edits = new SerialQueue();

/** Changes the hosts file, after the edits in progress. It is only written if its text changes. */
export function editHosts(edit: (text: string) => string, file: string = hostsPath): Promise<void> {
  return edits.run(async () => {
    const text = (await readHosts(file)) ?? '';
    const next = edit(text);
    if (next === text) return;
    if (text.includes('\0')) throw new StepError(coded('hosts-not-text', { path: file }));
    await writeHosts(file, Buffer.from(next, 'latin1'));
  });
}

/** The file with one character for each byte, so that any encoding survives; undefined if there is none. */
export async function readHosts(file: string = hostsPath): Promise<string | undefined> {
  const stat = await statOf(file);
  if (stat === undefined) return undefined;
  if (stat.size > mostBytes) throw new StepError(coded('hosts-too-large', { path: file, limit: mostBytes }));
  return readFile(file, 'latin1');
}

async function writeHosts(file: string, content: Buffer): Promise<void> {
  const stat = await statOf(file);
  // On some systems it is a link, which has to stay.
  const path = stat === undefined ? file : await realpath(file);
  const { mode, uid, gid } = (await statOf(path)) ?? { mode: 0o644, uid: -1, gid: -1 };
  const staged = stagedPath(path);
  try {
    await writeStaged(staged, content, { mode: mode & 0o777, owner: { uid, gid } });
    await rename(staged, path);
    await syncDirectory(dirname(path));
    await restoreLabels([path], runCommand);
  } catch (thrown) {
    await rm(staged, { force: true });
    // A container's hosts file is a mount of its own and can't be replaced, only written.
    if ((thrown as NodeJS.ErrnoException).code !== 'EBUSY') throw thrown;
    // Without emptying it first, because programs look up names meanwhile.
    await writeFile(path, content, { flag: 'r+' });
    await truncate(path, content.length);
  }
}

/** For tests that simulate a kill: a new process doesn't wait for the edits of the old one. */
export function forgetHostsEdits(): void {
  edits = new SerialQueue();
}
