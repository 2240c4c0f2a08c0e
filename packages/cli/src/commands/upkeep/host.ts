import type { Command } from 'commander';
import { addHostAddCommand } from './host-add.js';
import { addHostAdoptCommand } from './host-adopt.js';
import { addHostCheckCommand } from './host-check.js';
import { addHostRemoveCommand } from './host-remove.js';

/** `shoal host ...`: the commands that work on hosts over SSH. */
export function addHostCommands(program: Command): void {
  const host = program.command('host').description('Check, add and remove hosts over SSH');
  addHostAddCommand(host);
  addHostCheckCommand(host);
  addHostAdoptCommand(host);
  addHostRemoveCommand(host);
}
