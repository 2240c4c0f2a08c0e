import type { RenderedService } from '../model/rendered.js';
import type { ServiceInForce } from '../model/state.js';
import type { StateFile } from '../model/state-file.js';
import { editHosts } from './edit-hosts.js';
import { contradiction, formatLine, markedLine, withLine } from './hosts-file.js';

type SavedLines = Pick<ServiceInForce, 'hostsLines'>;

/** What the state keeps of a service's `hosts` steps. */
export function hostsLinesOf({ steps }: RenderedService): SavedLines {
  const hostsLines = steps.filter((step) => step.type === 'hosts');
  return hostsLines.length === 0 ? {} : { hostsLines };
}

/** Adds the lines that /etc/hosts has lost. Edited and conflicting lines stay, and are reported as drift. */
export async function restoreHostsLines(services: readonly SavedLines[]): Promise<void> {
  for (const line of services.flatMap(({ hostsLines }) => hostsLines ?? [])) {
    const { marker } = line;
    await editHosts((text) => {
      const isLost =
        markedLine(text, marker) === undefined && contradiction(text, line, marker) === undefined;
      return isLost ? withLine(text, marker, formatLine(line, marker)) : text;
    });
  }
}

/** Adds the lines to a state that an earlier version has saved. */
export async function backfillHostsLines(
  state: StateFile,
  rendered: readonly RenderedService[],
): Promise<void> {
  const lines = new Map(rendered.map((service) => [service.digest, hostsLinesOf(service)]));
  if (state.current.services.some(({ digest, hostsLines }) => !hostsLines && lines.get(digest)?.hostsLines))
    await state.remember(({ services }) => ({
      services: services.map((one) => ({ ...one, ...lines.get(one.digest) })),
    }));
}
