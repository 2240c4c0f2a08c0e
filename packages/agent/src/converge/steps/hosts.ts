import { rm } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { holds, type StepHandler } from '../context/step-handler.js';
import { stagedPath } from '../files/replace.js';
import type { RenderedHosts } from '../model/rendered.js';
import { editHosts, hostsPath, readHosts } from './edit-hosts.js';
import { contradiction, formatLine, markedLine, withLine } from './hosts-file.js';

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

/** A line in /etc/hosts maps an address to names. */
export const hostsHandler: StepHandler<RenderedHosts, HostsUndo> = {
  async check(step) {
    const text = await readHosts();
    const found = contradiction(text ?? '', step, step.marker);
    if (found !== undefined) throw new StepError(coded('hosts-conflict', { path: hostsPath, entry: found }));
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
    await editHosts((text) => withLine(text, step.marker, formatLine(step, step.marker)));
    return `${hostsPath}: ${step.address} is now ${step.names.join(', ')}`;
  },

  async undo({ marker, line, open, absent }) {
    await rm(stagedPath(hostsPath), { force: true });
    const text = await readHosts();
    if (text === undefined) return `${hostsPath} doesn't exist`;
    if (line === (markedLine(text, marker) ?? null)) return `${hostsPath} is unchanged`;
    if (absent && withLine(text, marker, line) === '') await rm(hostsPath, { force: true });
    else {
      await editHosts((present) => {
        const without = withLine(present, marker, line);
        return open && line === null ? without.replace(/\n$/, '') : without;
      });
    }
    return line === null ? `line removed from ${hostsPath}` : `line restored in ${hostsPath}`;
  },
};
