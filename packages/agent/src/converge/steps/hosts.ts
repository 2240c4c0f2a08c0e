import { readFile, realpath, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncDirectory } from '@shoal/common';
import { runCommand } from '../../host/command.js';
import { restoreLabels } from '../../host/selinux.js';
import { StepError } from '../../host/step-error.js';
import type { RenderedHosts } from '../render/rendered.js';
import { statOf } from './disk.js';
import type { StepHandler } from './handler.js';
import { holds } from './handler.js';
import { contradiction, formatLine, markedLine, withLine } from './hosts-file.js';
import { stagedPath } from './replace.js';
import { writeStaged } from './write-staged.js';

/** What undoing a hosts step needs. */
export interface HostsUndo {
  readonly marker: string;
  /** The earlier line; null if none. */
  readonly line: string | null;
  /** Whether the file's last line had no line end, which appending a line added. */
  readonly open: boolean;
  /** Whether there was no file. */
  readonly absent: boolean;
}

const hostsPath = '/etc/hosts';
/** A step shouldn't rewrite a larger file. */
const mostBytes = 4 * 1024 * 1024;

/** A line in /etc/hosts maps an address to names. */
export const hostsHandler: StepHandler<RenderedHosts, HostsUndo> = {
  async check(step) {
    const text = await readHosts();
    const found = contradiction(text ?? '', step, step.marker);
    if (found !== undefined)
      throw new StepError(`${hostsPath} has a conflicting entry: ${found}. Remove it, or change the step`);
    const wanted = formatLine(step, step.marker);
    const line = markedLine(text ?? '', step.marker);
    if (line === wanted) return holds;
    const removed = line === undefined ? '' : `-${line}\n`;
    return { holds: false, difference: `${hostsPath}\n${removed}+${wanted}` };
  },

  async prepareUndo({ marker }) {
    const text = await readHosts();
    const open = text !== undefined && text !== '' && !text.endsWith('\n');
    return { marker, line: markedLine(text ?? '', marker) ?? null, open, absent: text === undefined };
  },

  async apply(step) {
    await writeHosts(withLine((await readHosts()) ?? '', step.marker, formatLine(step, step.marker)));
    return `${hostsPath}: ${step.address} is now ${step.names.join(', ')}`;
  },

  async undo({ marker, line, open, absent }) {
    await rm(stagedPath(hostsPath), { force: true });
    const text = await readHosts();
    if (text === undefined) return `${hostsPath} doesn't exist`;
    if (line === (markedLine(text, marker) ?? null)) return `${hostsPath} is unchanged`;
    const without = withLine(text, marker, line);
    if (absent && without === '') await rm(hostsPath, { force: true });
    else await writeHosts(open && line === null ? without.replace(/\n$/, '') : without);
    return line === null ? `line removed from ${hostsPath}` : `line restored in ${hostsPath}`;
  },
};

async function readHosts(): Promise<string | undefined> {
  const stat = await statOf(hostsPath);
  if (stat === undefined) return undefined;
  if (stat.size > mostBytes) throw new StepError(`${hostsPath} is larger than ${mostBytes} bytes`);
  return readFile(hostsPath, 'utf8');
}

async function writeHosts(text: string): Promise<void> {
  const stat = await statOf(hostsPath);
  // On some systems it is a link, which has to stay.
  const path = stat === undefined ? hostsPath : await realpath(hostsPath);
  const { mode, uid, gid } = (await statOf(path)) ?? { mode: 0o644, uid: -1, gid: -1 };
  const staged = stagedPath(path);
  try {
    await writeStaged(staged, text, { mode: mode & 0o777, owner: { uid, gid } });
    await rename(staged, path);
    await syncDirectory(dirname(path));
    await restoreLabels([path], runCommand);
  } catch (thrown) {
    // A container's hosts file is a mount of its own and can't be replaced, only written.
    if ((thrown as NodeJS.ErrnoException).code !== 'EBUSY') throw thrown;
    await rm(staged, { force: true });
    await writeFile(path, text);
  }
}
