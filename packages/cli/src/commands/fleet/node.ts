import { listed, type NodeView, retryText, ShoalError } from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { failureLines } from '../../terminal/output/failure.js';
import { leaseText } from '../../terminal/output/license.js';
import { type Column, formatTable, tableWidth } from '../../terminal/output/table.js';
import type { Palette } from '../../terminal/output/text.js';
import { ago, localTime, printable, shortHash, warningText } from '../../terminal/output/text.js';
import { addDrainCommands } from './drain.js';
import { driftState } from './drift.js';
import { addNameCommands } from './node-names.js';

/** A status word in the color for its meaning. */
export function paintStatus(status: string, paint: Palette): string {
  if (status === 'ok' || status === 'alive' || status === 'active') return paint.good(status);
  if (['failed', 'down', 'dead', 'degraded'].includes(status)) return paint.bad(status);
  return paint.warn(status);
}

function drainMark({ draining }: NodeView, service: string): string {
  return draining.includes(service) ? ',draining' : '';
}

/** The width that `shoal node ls` keeps to, unless names and addresses alone are wider. */
const mostWidth = 100;
const wideColumns = ['DESIRED', 'FAILED', 'RUNNING', 'LEASE'];

/** A node's services. If they need more than `room` characters, those with problems come first and the rest are counted. */
function servicesText(n: NodeView, room: number): string {
  const all = n.services.map(
    (s) =>
      `${s.service}:${n.connected ? '' : 'was '}${n.failing?.includes(s.service) ? 'failing' : s.health}${drainMark(n, s.service)}`,
  );
  if (all.join(' ').length <= room) return all.join(' ') || '-';
  const sorted = all.toSorted((a, b) => Number(a.endsWith(':healthy')) - Number(b.endsWith(':healthy')));
  const shorter = sorted.map((_, count) => [...sorted.slice(0, count), `+${all.length - count}`].join(' '));
  return shorter.findLast((text) => text.length <= room) ?? `+${all.length}`;
}

function nodeColumns(paint: Palette, room: number): Column<NodeView>[] {
  return [
    { heading: 'NODE', cell: (n) => n.name },
    { heading: 'STATUS', cell: (n) => paintStatus(nodeVerdict(n), paint) },
    { heading: 'LOCATION', cell: (n) => n.site },
    { heading: 'ADDRESS', cell: (n) => n.address || '-' },
    {
      heading: 'REVISION',
      cell: (n) => (n.running === null ? '-' : String(n.running.revision)),
      right: true,
    },
    { heading: 'DESIRED', cell: (n) => shortHash(n.desired?.hash) },
    { heading: 'FAILED', cell: (n) => shortHash(n.failed?.hash) },
    { heading: 'RUNNING', cell: (n) => shortHash(n.running?.hash) },
    { heading: 'SERVICES', cell: (n) => servicesText(n, room) },
    { heading: 'DRIFT', cell: (n) => (n.drifts.length === 0 ? '-' : String(n.drifts.length)), right: true },
    { heading: 'LEASE', cell: (n) => leaseText(n.lease, paint) },
    { heading: 'SEEN', cell: (n) => (n.connected ? 'now' : ago(n.lastSeenAt)) },
  ];
}

function narrowTable(nodes: readonly NodeView[], paint: Palette): string {
  const columns = (room: number) =>
    nodeColumns(paint, room).filter(({ heading }) => !wideColumns.includes(heading));
  return formatTable(nodes, columns(mostWidth - tableWidth(nodes, columns(0)) + 'SERVICES'.length));
}

/** The table of `shoal node ls`. */
export function nodeTable(nodes: readonly NodeView[], paint: Palette, isWide: boolean): string {
  const table = isWide
    ? formatTable(nodes, nodeColumns(paint, Number.POSITIVE_INFINITY))
    : narrowTable(nodes, paint);
  const retrying = nodes.flatMap(({ name, retry }) =>
    retry === undefined ? [] : [`${name} is ${printable(retryText(retry, Date.now()))}\n`],
  );
  return table + retrying.join('');
}

function gossipKeyText({ gossipKeys }: NodeView): string {
  if (gossipKeys === null) return '-';
  const others = gossipKeys.held.filter((key) => key !== gossipKeys.primary);
  return others.length === 0 ? gossipKeys.primary : `${gossipKeys.primary} (also holds ${others.join(', ')})`;
}

/** The services that are drained, and those for which an operator requested it. */
function drainText({ draining, drainAsked, connected }: NodeView): string {
  const requested = drainAsked.includes('*') ? 'all services' : drainAsked.join(', ');
  const does = `${connected ? '' : 'was '}${draining.join(', ')}`;
  if (requested === '') return draining.length === 0 ? '-' : does;
  return `${draining.length === 0 ? 'nothing yet' : does} (requested by an operator: ${requested})`;
}

function agentText({ agentVersion, needsUpgrade }: NodeView, paint: Palette): string {
  if (needsUpgrade === undefined) return agentVersion || '-';
  return paint.warn(`${agentVersion} (gets no changes until the ${needsUpgrade} is upgraded: shoal upgrade)`);
}

function nodeDetail(n: NodeView, paint: Palette): string {
  const hash = (h: { hash: string; revision: number } | null): string =>
    h === null ? '-' : `${shortHash(h.hash)} (revision ${h.revision})`;
  const lines = [
    ['node', paint.bold(n.name)],
    [
      'status',
      `${paintStatus(nodeVerdict(n), paint)} (link ${n.connected ? 'up' : 'down'}, gossip ${n.member ?? 'unknown'})`,
    ],
    ['location', n.pendingSite ? `${n.site} (its move to ${n.pendingSite} needs approval)` : n.site],
    ...(n.labels === undefined ? [] : [['labels', n.labels.join(', ')]]),
    ...(n.forgetAfter === undefined ? [] : [['ephemeral', `forgotten when it is gone for ${n.forgetAfter}`]]),
    ['address', n.address || '-'],
    ...(n.chosenAddress === undefined ? [] : [['chosen address', printable(n.chosenAddress)]]),
    ...(n.formerNames === undefined ? [] : [['former names', n.formerNames.join(', ')]]),
    ['agent', agentText(n, paint)],
    ['enrolled', localTime(n.enrolledAt)],
    ['certificate until', localTime(n.certificateExpiresAt)],
    ['last seen', n.connected ? 'now' : ago(n.lastSeenAt)],
    ['lease', leaseText(n.lease, paint)],
    ['gossip key', gossipKeyText(n)],
    ['draining', drainText(n)],
    ['desired', hash(n.desired)],
    ['failed', hash(n.failed)],
    ['running', hash(n.running)],
    ...(n.retry === undefined ? [] : [['waits', printable(retryText(n.retry, Date.now()))]]),
    ...n.services.map((s) => [
      `service ${s.service}`,
      `${n.connected ? '' : 'was '}${s.process}, ${s.health}${s.detail === '' ? '' : ` (${printable(s.detail)})`}, started ${ago(s.startedAt)}, restarts ${s.restarts}`,
    ]),
    ...n.services.flatMap((s) =>
      s.warning === undefined ? [] : [[`warning ${s.service}`, printable(s.warning)]],
    ),
    ...n.drifts.map((d) => [
      `drift ${d.service}/${d.step}`,
      `${ago(d.since)}, ${driftState({ node: n.name, ...d })}`,
    ]),
    ...Object.entries(n.facts).map(([k, v]) => [k, printable(v)]),
  ];
  const widest = Math.max(...lines.map(([k]) => (k ?? '').length));
  const body = lines.map(([k, v]) => `${(k ?? '').padEnd(widest)}  ${v}\n`).join('');
  return n.failed === null ? body : `${body}\n${failureLines(n.name, n.failed.failure, paint)}`;
}

async function readmit(
  context: CommandContext,
  names: string[],
  { all = false }: { all?: boolean },
): Promise<void> {
  if (all === names.length > 0) throw new ShoalError('argument-invalid', 'Name the nodes, or use --all');
  const answer = await context.withClient((client) => client.call('node.readmit', all ? {} : { names }));
  context.show(answer, ({ readmitted }) =>
    readmitted.length === 0
      ? 'No node needs this: their certificates are valid, or can already be renewed.\n'
      : `Readmitted ${listed(readmitted, 10)}. Running agents will connect within a minute.\n`,
  );
}

async function remove(
  context: CommandContext,
  names: string[],
  flags: { keepGossipKey?: boolean },
): Promise<void> {
  const keepGossipKey = flags.keepGossipKey === true;
  const isRotating = await context.withClient(async (client) => {
    // A misspelled name must not leave the removal half done.
    for (const name of names.slice(1)) await client.call('node.get', { name });
    let isRotating = false;
    for (const name of new Set(names)) {
      const removed = await client.call('node.remove', { name, keepGossipKey });
      context.show(removed, (r) => `removed ${r.name}\n`);
      for (const warning of context.json ? [] : (removed.warnings ?? []))
        context.note(warningText(warning, context.paint));
      isRotating ||= removed.gossipKey === 'rotating';
    }
    return isRotating;
  });
  const knows = names.length === 1 ? `${names[0]} knows` : 'They know';
  if (isRotating && !context.json)
    context.note(`${knows} the gossip key, so it is being replaced. Progress: shoal gossip-key ls`);
}

/** `shoal node ls|show|drain|undrain|rename|readdress|approve-move|readmit|rm`. */
export function addNodeCommands(program: Command): void {
  const node = program.command('node').description('Manage the nodes of the cluster');
  node
    .command('ls')
    .description('List nodes with their status, revision and services')
    .option(
      '--wide',
      'Also show all services, the lease, and the hashes of the desired, failed and running configuration',
    )
    .action(
      action(async (context: CommandContext, { wide = context.verbose }: { wide?: boolean }) => {
        const answer = await context.withClient((client) => client.call('node.list', {}));
        context.show(answer.nodes, (nodes) => nodeTable(nodes, context.paint, wide));
      }),
    );
  node
    .command('show')
    .argument('<name>', 'The name of the node')
    .description('Show all details of a node')
    .action(
      action(async (context: CommandContext, name: string) => {
        const view = await context.withClient((client) => client.call('node.get', { name }));
        context.show(view, (n) => nodeDetail(n, context.paint));
      }),
    );
  addDrainCommands(node);
  addNameCommands(node);
  node
    .command('approve-move')
    .argument('<name>', 'The name of the node')
    .argument('<site>', 'The new location that the node reports')
    .description(
      "Approve a node's new location, after node.site has changed in its agent.yaml. The node then receives the secrets of the services in that location.",
    )
    .action(
      action(async (context: CommandContext, name: string, site: string) => {
        const moved = await context.withClient((client) => client.call('node.approve-move', { name, site }));
        context.show(moved, (n) => `moved ${n.name} to location ${n.site}\n`);
      }),
    );
  node
    .command('readmit')
    .argument('[names...]', 'The names of the nodes')
    .description(
      'Let nodes reconnect whose certificates have expired, for example because they were switched off for long. You only need this if a certificate expired while the controller was running.',
    )
    .option('--all', 'Readmit every node whose certificate has expired')
    .action(action(readmit));
  node
    .command('rm')
    .argument('<name...>', 'The names of the nodes')
    .description(
      'Remove nodes from the cluster: revoke their certificates and replace the gossip key. Their services keep running',
    )
    .option('--keep-gossip-key', "Don't replace the gossip key")
    .action(action(remove));
}
