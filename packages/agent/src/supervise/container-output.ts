import { containerIdentifier } from '@shoal/common';
import type { RunCommand } from '../host/command.js';
import { lastJournalLines } from './systemctl.js';

const timeoutMs = 20_000;

/**
 * The last lines of a service's container, without systemd's own messages. They are from its last run, unless that
 * printed nothing.
 */
export async function containerOutput(run: RunCommand, service: string): Promise<readonly string[]> {
  const name = containerIdentifier(service);
  const show = ['systemctl', 'show', '--property=InvocationID', `${name}.service`];
  const state = (await run(show, { timeoutMs })).lines;
  const id = state.find((line) => line.startsWith('InvocationID='))?.split('=')[1] ?? '';
  const read = async (...matches: string[]) =>
    (await lastJournalLines(run, [`SYSLOG_IDENTIFIER=${name}`, ...matches])).filter((line) => line !== '');
  const own = await read(`_SYSTEMD_INVOCATION_ID=${id}`);
  return own.length > 0 ? own : await read();
}
