import type { Command } from 'commander';
import { demoDirectory } from '../../client/credentials.js';
import { defaultNetwork } from '../../tasks/demo/configuration.js';
import type { DemoFlags } from '../../tasks/demo/demo.js';
import { action, type CommandContext, contextOf } from '../../terminal/context.js';

/** `shoal demo`. */
export function addDemoCommand(program: Command): void {
  const demo = program
    .command('demo')
    .description(
      'Run a cluster on this machine: a controller and three agents on 127.0.0.1-3, each with a real service. Ctrl-C stops it',
    )
    .option(
      '--dir <directory>',
      'Keep the state in this directory; the next start continues from it',
      demoDirectory,
    )
    .option('--reset', 'Delete the state of earlier demos first')
    .option('--service <kind>', 'Run nginx or gateway (default: nginx if it is installed)')
    .option(
      '--network <prefix>',
      'Use the loopback network that starts with these three numbers',
      defaultNetwork,
    )
    .action(
      action(async (context: CommandContext, flags: DemoFlags) => {
        const { runDemo } = await import('../../tasks/demo/demo.js');
        await runDemo(context, flags);
      }),
    );
  demo
    .command('stop <name>')
    .description('Stop only the controller or one agent (node-1 to node-3), to watch how the others react')
    .action(async (name: string, _flags: object, command: Command) => {
      const { stopDemoProcess } = await import('../../tasks/demo/stop.js');
      await stopDemoProcess(contextOf(command), name, command.optsWithGlobals<DemoFlags>().dir);
    });
}
