import { type IncidentView, lengthOfTime, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { lasting, localTime, type Palette, printable } from '../../terminal/output/text.js';

function stateText({ startedAt, endedAt, severity, isSilenced }: IncidentView, paint: Palette): string {
  if (endedAt !== null) return `ended after ${lengthOfTime(endedAt - startedAt)}`;
  const text = `open ${lasting(startedAt)}${isSilenced ? ', silenced' : ''}`;
  return severity === 'critical' ? paint.bad(text) : paint.warn(text);
}

function incidentTable(incidents: readonly IncidentView[], paint: Palette): string {
  if (incidents.length === 0) return 'No incidents.\n';
  return formatTable(incidents, [
    { heading: 'ID', cell: ({ id }) => id },
    { heading: 'BEGAN', cell: ({ startedAt }) => localTime(startedAt) },
    { heading: 'STATE', cell: (incident) => stateText(incident, paint) },
    { heading: 'CAUSE', cell: ({ cause }) => printable(cause) },
  ]);
}

function incidentText(incident: IncidentView, paint: Palette): string {
  const { id, startedAt, cause, reason, visitors, peak, changes, newLines, consequences, actions } = incident;
  const rows: readonly (readonly [string, readonly string[]])[] = [
    ['cause', [cause, reason]],
    ['visitors', visitors === undefined ? [] : [visitors || 'No errors are seen']],
    ['peak', [peak]],
    ['before', changes.map(({ at, text }) => `${localTime(at)}  ${text}`)],
    ['new in log', newLines.map(({ count, line }) => `${count}x ${line}`)],
    ['effects', consequences],
    ['next', actions.map(({ text, command }) => `${text}: ${command}`)],
  ];
  const lines = rows.flatMap(([name, texts]) =>
    texts.filter(Boolean).map((text, index) => `${(index === 0 ? name : '').padEnd(12)}${printable(text)}\n`),
  );
  return `incident    ${id}, began ${localTime(startedAt)}, ${stateText(incident, paint)}\n${lines.join('')}`;
}

/** `shoal incident ls|show`. */
export function addIncidentCommands(program: Command): void {
  const incident = program.command('incident').description('Show faults with their cause and what may help');
  incident
    .command('ls')
    .description('List the open incidents, and the last 100 that have ended')
    .action(
      action(async (context) => {
        const { incidents } = await context.withClient((client) => client.call('alert.list-incidents', {}));
        context.show(incidents, (all) => incidentTable(all, context.paint));
      }),
    );
  incident
    .command('show')
    .argument('[id]', 'The ID from an alert or from "shoal incident ls" (default: the first of that list)')
    .description('Show the cause, what visitors get, what changed before, new log lines, and what may help')
    .action(
      action(async (context, id: string | undefined) => {
        const { incidents } = await context.withClient((client) => client.call('alert.list-incidents', {}));
        const found = incidents.find((one) => one.id === (id ?? one.id));
        if (found === undefined) {
          const message =
            id === undefined ? 'There is no incident' : `There is no incident ${JSON.stringify(id)}`;
          throw new ShoalError('incident-not-found', message, { hint: 'List them: shoal incident ls' });
        }
        context.show(found, (one) => incidentText(one, context.paint));
      }),
    );
}
