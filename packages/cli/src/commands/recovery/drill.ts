import { setTimeout as sleep } from 'node:timers/promises';
import { type DrillView, ShoalError } from '@shoal/common';
import { drillWords } from '@shoal/common/words';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { printable } from '../../terminal/output/text.js';

const lookEveryMs = 500;
const nameOf = ({ service }: DrillView): string => service ?? '(controller)';

/** Resolves when these drills have ended. */
async function follow(
  context: CommandContext,
  client: ControllerClient,
  asked: readonly DrillView[],
): Promise<DrillView[]> {
  const ended: DrillView[] = [];
  for (const before of asked) {
    context.progress(
      () => `Restoring the backup of ${before.service ?? 'the controller'} into a sealed copy ...\n`,
    );
    let drill: DrillView | undefined = before;
    while (drill && drill.state !== 'idle') {
      await sleep(lookEveryMs, null, { signal: context.interrupted });
      drill = (await client.call('status.get', {})).drills?.find(({ service }) => service === before.service);
    }
    if (drill?.last?.at === before.last?.at || drill === undefined)
      throw new ShoalError('cancelled', 'The drill was interrupted, because the controller has restarted');
    ended.push(drill);
  }
  return ended;
}

/** `shoal backup drill`. */
export function addDrillCommand(backup: Command): void {
  backup
    .command('drill')
    .description('Prove backups: restore the newest into sealed copies, and start their applications on them')
    .argument(
      '[services...]',
      "Only restore the backups of these services (default: all, and the controller's)",
    )
    .option('--controller', "Restore the controller's backup")
    .action(
      action(async (context, services: string[], { controller = false }: { controller?: boolean }) => {
        const input = controller || services.length > 0 ? { services, controller } : {};
        const drills = await context.withClient(async (client) =>
          follow(context, client, (await client.call('backup.drill', input)).drills),
        );
        context.show(drills, () =>
          drills
            .map((drill) => `${printable(`${nameOf(drill)}: ${drill.last && drillWords(drill.last)}`)}\n`)
            .join(''),
        );
        const unproved = drills.filter(({ last }) => last?.outcome !== 'restored').map(nameOf);
        if (unproved.length > 0) throw new ShoalError('drill-failed', `Not restored: ${unproved.join(', ')}`);
      }),
    );
}
