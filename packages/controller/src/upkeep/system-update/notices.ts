import { createNotice, listed, type NodeView, type Notice, type UpdatesView } from '@shoal/common';

const link = '/maintenance';
const update = { code: 'system-update', text: 'Update host by host', command: 'shoal system-update', link };
const details = {
  code: 'system-update-check',
  text: 'Show details',
  command: 'shoal system-update --dry-run',
  link,
};

const findings = [
  {
    code: 'security-updates-pending',
    what: 'Security updates are pending',
    action: update,
    applies: ({ security }: UpdatesView) => security > 0,
  },
  {
    code: 'reboot-needed',
    what: 'A reboot is needed',
    action: update,
    applies: ({ reboot }: UpdatesView) => reboot !== '',
  },
  {
    code: 'security-updates-pinned',
    what: 'Versions in the spec hold back security updates',
    action: details,
    applies: ({ pinned }: UpdatesView) => pinned.length > 0,
  },
  {
    code: 'update-check-failed',
    what: 'The check for system updates failed',
    action: details,
    applies: ({ error }: UpdatesView) => error !== '',
  },
] as const;

/** One notice for all hosts that need the same. */
export function updateNotices(nodes: readonly NodeView[]): Notice[] {
  return findings.flatMap(({ code, what, action, applies }) => {
    const names = nodes
      .filter(({ updates }) => updates !== undefined && applies(updates))
      .map(({ name }) => name);
    if (names.length === 0) return [];
    const text = `${what} on ${listed(names, 10)}`;
    return createNotice({ code, subject: { kind: 'controller', name: '' }, text, actions: [action] });
  });
}
