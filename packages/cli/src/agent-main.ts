import { realpathSync } from 'node:fs';
import process from 'node:process';
import { Command } from 'commander';
import { addAgentCommand } from './commands/serve/run-agent.js';
import { exitWith, runProgram } from './run-program.js';

/*
 * The installed agent starts here. Run directly, this bundle is `shoal agent run` and nothing else, which
 * keeps the other commands out of a process that stays on every host. The bundle of the whole command loads
 * it as its agent module.
 */

export { inspectAgent, resetAgent, restoreHosts, runAgent, stopServices, trimLogs } from '@shoal/agent';

const [, started] = process.argv;
if (started !== undefined && realpathSync(started) === import.meta.filename) {
  const program = new Command('shoal').exitOverride();
  program.option('--json', 'Print errors as JSON');
  addAgentCommand(program);
  void runProgram(program, process.argv).then(exitWith);
}
