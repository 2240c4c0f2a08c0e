import { Argument, type Command } from 'commander';
import { demoDirectory } from '../../client/credentials.js';
import { defaultNetwork, scenarioSummaries } from '../../tasks/demo/configuration.js';
import type { DemoFlags } from '../../tasks/demo/demo.js';
import { action, type CommandContext, contextOf } from '../../terminal/context.js';

async function runInDemo(argument: string, _flags: object, command: Command): Promise<void> {
  const { askDemo } = await import('../../tasks/demo/control.js');
  await askDemo(
    contextOf(command),
    command.optsWithGlobals<DemoFlags>().dir,
    `${command.name()} ${argument}`,
  );
}

/** `shoal demo`. */
export function addDemoCommand(program: Command): void {
  const demo = program
    .command('demo')
    .description(
      'Run a cluster on this machine: a controller and three agents on 127.0.0.1-3, with a real service, a load balancer and light traffic. Ctrl-C stops it',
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
    .option('--no-traffic', "Start without the demo's own requests")
    .option('--no-balancer', 'Set up a new demo without a load balancer; the demo then sends no requests')
    .action(
      action(async (context: CommandContext, flags: DemoFlags) => {
        const { runDemo } = await import('../../tasks/demo/demo.js');
        await runDemo(context, flags);
      }),
    );
  demo
    .command('try')
    .description('Cause a fault in the running demo, show how the cluster reacts, and repair it')
    .addArgument(new Argument('<scenario>', 'The fault').choices(Object.keys(scenarioSummaries)))
    .action(runInDemo);
  demo
    .command('traffic')
    .description("Turn the running demo's own requests on or off")
    .addArgument(new Argument('<state>', 'Whether the demo sends requests').choices(['on', 'off']))
    .action(runInDemo);
  demo
    .command('stop')
    .argument('<name>', 'controller, node-1, node-2 or node-3')
    .description('Stop only the controller or one agent (node-1 to node-3), to watch how the others react')
    .action(async (name: string, _flags: object, command: Command) => {
      const { stopDemoProcess } = await import('../../tasks/demo/stop.js');
      await stopDemoProcess(contextOf(command), name, command.optsWithGlobals<DemoFlags>().dir);
    });
}
