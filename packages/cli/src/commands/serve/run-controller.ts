import type { Command } from 'commander';
import { addListControllersCommand } from '../base/list-controllers.js';
import { addPrintCaCommand } from '../base/print-ca.js';
import { addRotateCredentialsCommand } from '../base/rotate-credentials.js';
import { addRunFlags, type RunFlags, runOptions } from '../base/run-flags.js';
import { addStepDownCommand } from '../base/step-down.js';
import { addTakeoverCommands } from '../fleet/take-over.js';
import { addMoveCommands } from '../recovery/move-controllers.js';

/** `shoal controller run|show|take-over`. Loads the controller only when needed. */
export function addControllerCommand(program: Command): void {
  const controller = program
    .command('controller')
    .description('Run or move the controller, the process that manages the cluster');
  addRunFlags(controller.command('run'), '/etc/shoal/controller.yaml')
    .description('Run the controller in the foreground')
    .action(async (flags: RunFlags) => {
      const { runController } = await import('@shoal/controller');
      await runController(runOptions(flags));
    });
  addListControllersCommand(controller);
  addPrintCaCommand(controller);
  addTakeoverCommands(controller);
  addStepDownCommand(controller);
  addRotateCredentialsCommand(controller);
  addMoveCommands(controller);
}
