import { type ControllersView, formatBytes } from '@shoal/common';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { noticeLine } from '../../terminal/output/notice-line.js';
import { formatTable } from '../../terminal/output/table.js';
import { lasting, type Palette, printable } from '../../terminal/output/text.js';

function controllersText({ controllers, etcd, notices }: ControllersView, paint: Palette): string {
  const role = ({ role }: { role: string }) =>
    role === 'leader' || role === 'follower' ? role : paint.bad(role);
  const blocks = [
    formatTable(controllers, [
      { heading: 'CONTROLLER', cell: ({ name }) => printable(name) },
      { heading: 'ROLE', cell: role },
      { heading: 'VERSION', cell: ({ version }) => printable(version) },
      {
        heading: 'UP',
        cell: (one) => (one.role === 'offline' || one.role === 'unknown' ? '-' : lasting(one.startedAt)),
      },
      { heading: 'HOST', cell: ({ host }) => printable(host) },
      { heading: 'ADDRESSES', cell: ({ addresses }) => printable(addresses.join(', ')) },
    ]),
  ];
  if (etcd.length > 0) {
    blocks.push(
      formatTable(etcd, [
        { heading: 'ETCD', cell: ({ endpoint }) => printable(endpoint) },
        { heading: 'ROLE', cell: role },
        { heading: 'VERSION', cell: ({ version }) => printable(version ?? '-') },
        { heading: 'SIZE', cell: (one) => (one.sizeBytes === null ? '-' : formatBytes(one.sizeBytes)) },
      ]),
    );
  }
  const lines = notices.map((notice) => {
    const actions = notice.actions.filter(({ command }) => command !== 'shoal controller ls');
    return `${noticeLine({ ...notice, actions }, paint)}\n`;
  });
  if (lines.length > 0) blocks.push(lines.join(''));
  return blocks.join('\n');
}

/** `shoal controller ls`. */
export function addListControllersCommand(controller: Command): void {
  controller
    .command('ls')
    .description("List the controllers with their roles and versions, and etcd's members")
    .action(
      action(async (context) => {
        const view = await context.withClient((client) => client.call('controller.list', {}));
        context.show(view, () => controllersText(view, context.paint));
      }),
    );
}
