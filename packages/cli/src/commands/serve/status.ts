import type { AgentStatus } from '@shoal/agent';
import { type StatusView, scopeText } from '@shoal/common';
import { drillSummary, isNotable } from '@shoal/common/words';
import type { Command } from 'commander';
import { askAgent } from '../../client/agent-socket.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { backupLine, dataBackupLine } from '../../terminal/output/backup.js';
import { commitLines } from '../../terminal/output/git.js';
import { licenseLine } from '../../terminal/output/license.js';
import { localStatusText } from '../../terminal/output/local-status.js';
import { causeLine, isEffect, noticeLine } from '../../terminal/output/notice-line.js';
import { repeatsFailure, revisionText, rolloutLines } from '../../terminal/output/status-rollouts.js';
import { lasting, type Palette, printable } from '../../terminal/output/text.js';
import { localOption } from '../base/local-option.js';
import { paintStatus } from '../fleet/node.js';

/** Maximum number of drained nodes that are listed. */
const shownDrained = 8;

function statusText(s: StatusView, paint: Palette): string {
  const none = s.scope === undefined ? 'none yet (shoal token create)' : 'none in your scope';
  const nodes = Object.entries(s.nodes).filter(([, count]) => count > 0);
  const lines = [
    `cluster     ${paint.bold(s.clusterName)} (${s.clusterId})`,
    `license     ${licenseLine(s.license, paint)}`,
    `controller  ${s.version}, up ${lasting(s.startedAt)}`,
    ...controllersLines(s, paint),
    `revision    ${revisionText(s)}`,
    ...(s.git === undefined ? [] : commitLines(s.git)),
    ...(s.scope === undefined ? [] : [`your scope  ${scopeText(s.scope)}`]),
    `nodes       ${nodes.length === 0 ? none : nodes.map(([word, count]) => `${count} ${paintStatus(word, paint)}`).join(', ')}`,
  ];
  const leases = Object.entries(s.leases).filter(([, count]) => count > 0);
  if (leases.length > 0)
    lines.push(
      `leases      ${leases.map(([state, count]) => `${count} ${paintStatus(state, paint)}`).join(', ')}`,
    );
  if (s.demoTraffic) lines.push('traffic     from the demo itself. To stop it: shoal demo traffic off');
  const restored = (owner: string | null, lastAt: number | null): string =>
    lastAt === null
      ? ''
      : `; ${drillSummary(
          s.drills?.find(({ service }) => service === owner),
          Date.now(),
        )}`;
  if (s.backup !== undefined)
    lines.push(`backup      controller: ${backupLine(s.backup)}${restored(null, s.backup.lastGoodAt)}`);
  for (const one of s.dataBackups?.filter(isNotable) ?? [])
    lines.push(`            ${dataBackupLine(one)}${restored(one.service, one.lastAt)}`);
  for (const { node, services, by, at } of s.drained.slice(0, shownDrained)) {
    const what = services.includes('*') ? 'all services' : services.map(printable).join(', ');
    const who = `${by === null ? '' : `, by ${printable(by)}`}${at === null ? '' : `, ${lasting(at)}`}`;
    lines.push(`drained     ${node} (${what})${who}`);
  }
  if (s.drained.length > shownDrained) lines.push(`            and ${s.drained.length - shownDrained} more`);
  lines.push(...rolloutLines(s));
  for (const cause of s.causes ?? []) lines.push(causeLine(cause, paint));
  for (const notice of [...s.license.warnings, ...s.notices])
    if (!repeatsFailure(notice) && !isEffect(notice, s.causes)) lines.push(noticeLine(notice, paint));
  return `${lines.join('\n')}\n`;
}

function controllersLines({ controllers }: StatusView, paint: Palette): string[] {
  const words = controllers?.map(
    ({ name, role }) => `${printable(name)} (${role === 'offline' ? paint.bad(role) : role})`,
  );
  return words === undefined ? [] : [`controllers ${words.join(', ')}`];
}

/** `shoal status`. */
export function addStatusCommand(program: Command): void {
  program
    .command('status')
    .description("Show the state of the cluster and its warnings, or of this host's agent (--local)")
    .addOption(localOption())
    .action(
      action(async (context: CommandContext, flags: { local?: string | true }) => {
        if (flags.local !== undefined) {
          const local = await askAgent<AgentStatus>(flags.local, '/status');
          context.show(local, (value) => localStatusText(value, context.paint));
          return;
        }
        const status = await context.withClient((client) => client.call('status.get', {}));
        context.show(status, (s) => statusText(s, context.paint));
      }),
    );
}
