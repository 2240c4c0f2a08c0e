import { setTimeout as pause } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';

const waitMs = 60_000;

async function stepDown(context: CommandContext, flags: { to?: string }): Promise<void> {
  const result = await context.withClient(async (client) => {
    const before = await client.call('controller.get', {});
    const { from, to } = await client.call(
      'controller.step-down',
      flags.to === undefined ? {} : { to: flags.to },
    );
    if (from === to) return { from, to };
    context.progress(() => `${from} is handing over to ${to}\n`);
    for (const end = performance.now() + waitMs; performance.now() < end && !context.interrupted.aborted;) {
      await pause(250);
      const now = await client.call('controller.get', {}).catch((thrown: unknown) => {
        if (ShoalError.from(thrown).code !== 'unavailable') throw thrown;
        return before;
      });
      if (now.leader === to) return { from, to };
      if (now.term > before.term) break;
    }
    throw new ShoalError('controller-no-successor', `Controller ${to} didn't take over`, {
      hint: 'See why, and which controller leads: shoal controller ls',
    });
  });
  context.show(result, ({ from, to }) => (from === to ? `${to} already leads\n` : `${to} leads now\n`));
}

/** `shoal controller step-down`. */
export function addStepDownCommand(controller: Command): void {
  controller
    .command('step-down')
    .description("Let another controller lead, for example before work on the leader's host")
    .option('--to <name>', 'Which controller should lead (default: the next running one)')
    .action(action(stepDown));
}
