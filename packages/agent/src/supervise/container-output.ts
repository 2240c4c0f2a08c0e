import { containerIdentifier } from '@shoal/common';
import type { RunCommand } from '../host/command.js';
import { invocationOf, lastJournalLines } from './systemctl.js';

/**
 * The last lines of a service's container, without systemd's own messages. They are from its last run, unless that
 * printed nothing.
 */
export async function containerOutput(run: RunCommand, service: string): Promise<readonly string[]> {
  const name = containerIdentifier(service);
  const id = await invocationOf(run, `${name}.service`);
  const read = async (...matches: string[]) =>
    (await lastJournalLines(run, [`SYSLOG_IDENTIFIER=${name}`, ...matches])).filter((line) => line !== '');
  const own = await read(`_SYSTEMD_INVOCATION_ID=${id}`);
  return own.length > 0 ? own : await read();
}
