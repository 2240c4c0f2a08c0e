import { Command } from 'commander';
import { contextOf } from '../../terminal/context.js';
import { withConnections } from './connect.js';
import { targetsOf, withHostOptions } from './options.js';

// A program that only connects to the hosts in its arguments.

const command = withHostOptions(new Command()).parse();
const context = contextOf(command);
const targets = await targetsOf(context, command.args, command.opts());
await withConnections(context, targets, command.opts(), async (connect) => {
  for (const target of targets) context.print((await (await connect(target)).run('echo it ran')).stdout);
});
