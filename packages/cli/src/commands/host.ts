import type { Command } from 'commander';

/** `shoal host ...`: the commands that work on hosts over SSH. */
export function addHostCommands(program: Command): void {
  program.command('host').description('Check, add and remove hosts over SSH');
}
