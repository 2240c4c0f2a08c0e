import { type DriftView, errorStatus, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { diffText } from '../../terminal/output/changes.js';
import { ago, localTime, type Palette, printable, warningText } from '../../terminal/output/text.js';

/** A repair may install packages. The controller waits up to ten minutes. */
const repairTimeoutMs = 620_000;

type NodeDrift = DriftView & { readonly node: string };

/** The state of a drift and its repair, in a few words. */
export function driftState({ node, service, state, retryAt }: NodeDrift): string {
  switch (state) {
    case 'left':
      return `reported only. To repair it: shoal drift repair ${node} ${service}`;
    case 'repairing':
      return 'repair in progress';
    case 'failed':
      return retryAt === null ? 'repair failed' : `repair failed; next attempt at ${localTime(retryAt)}`;
    case 'flapping':
      return `flapping, so automatic repair has stopped. To repair it: shoal drift repair ${node} ${service}`;
  }
}

function driftText(drift: NodeDrift, paint: Palette): string {
  const head = `${paint.bold(drift.node)} ${paint.warn(`${drift.service}/${drift.step}`)}, seen ${ago(drift.since)}: ${driftState(drift)}\n`;
  const detail = drift.detail === '' ? '' : `  ${paint.bad(printable(drift.detail))}\n`;
  const difference = diffText(drift.difference.trimEnd(), paint).replace(/^/gm, '  ');
  return `${head}${detail}${difference}\n`;
}

function driftsText(drifts: readonly NodeDrift[], paint: Palette): string {
  if (drifts.length === 0) return 'No drift.\n';
  const note = 'In each difference, - is the current state of the host and + the desired state.\n';
  return [...drifts.map((drift) => driftText(drift, paint)), note].join('\n');
}

/** With `--check`, drift gives the exit code of a failed step, for use in cron jobs. */
async function list(
  context: CommandContext,
  node: string | undefined,
  { check = false }: { readonly check?: boolean },
): Promise<void> {
  const { drifts } = await context.withClient((client) =>
    client.call('drift.list', node === undefined ? {} : { node }),
  );
  context.show(drifts, (all) => driftsText(all, context.paint));
  if (check && drifts.length > 0) process.exitCode = errorStatus.step_failed.exit;
}

async function repair(context: CommandContext, node: string, service: string | undefined): Promise<void> {
  const input = { node, ...(service === undefined ? {} : { service }) };
  const done = await context.withClient((client) => client.call('drift.repair', input), {
    timeoutMs: repairTimeoutMs,
  });
  context.show(done, ({ repaired }) =>
    repaired.length === 0
      ? `${node}: no drift\n`
      : repaired.map((r) => `${node}: ${r.service}/${r.step} repaired\n`).join(''),
  );
}

/**
 * Repairs all drift that has been reported, one node at a time. Nodes that can't be asked now are skipped.
 * @throws ShoalError `step_failed` at the first repair that fails, because it may fail on the other nodes too
 */
export function repairReportedDrift(context: CommandContext): Promise<void> {
  return context.withClient(
    async (client) => {
      const { drifts } = await client.call('drift.list', {});
      const places = new Map(drifts.map(({ node, service }) => [`${node} ${service}`, { node, service }]));
      for (const { node, service } of places.values()) {
        context.progress(() => `Repairing the drift of ${service} on ${node}\n`);
        await client.call('drift.repair', { node, service }).catch((thrown: unknown) => {
          const { code, message } = ShoalError.from(thrown);
          if (code === 'step_failed') throw thrown;
          context.note(warningText(`${service} on ${node} wasn't repaired: ${message}`, context.paint));
        });
      }
    },
    { timeoutMs: repairTimeoutMs },
  );
}

/** `shoal drift` and `shoal drift repair`. */
export function addDriftCommand(program: Command): void {
  const drift = program
    .command('drift')
    .argument('[node]', 'Show only this node')
    .option('--check', 'Exit with 7 if there is drift')
    .description(
      'Show configuration drift: changes on a node that Shoal did not make, such as an edited file or a stopped unit. The output has the differences and the state of repairs.',
    )
    .action(action(list));
  drift
    .command('repair')
    .argument('<node>', 'The name of the node')
    .argument('[service]', 'Repair only this service (default: all on the node)')
    .description(
      'Repair the drift on a node now, even if the spec only asks to report drift. Exits with 7 if the repair fails and is rolled back.',
    )
    .action(action(repair));
}
