import { hostName, type OperationInput, readNetwork } from '@shoal/common';
import { type Command, InvalidArgumentError } from 'commander';
import { readSpec } from '../../tasks/blueprint/read-spec.js';
import { maintenanceEdits, type PageRequest } from '../../tasks/routes/maintenance-edits.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { testedRouteText } from '../../terminal/output/tested-route.js';
import { warningText } from '../../terminal/output/text.js';
import { type CommitFlags, changeSpec, withCommitOptions } from './change-spec.js';

type TestFlags = Pick<OperationInput<'route.test'>, 'method' | 'client' | 'service' | 'node'> & {
  readonly header?: readonly string[];
  readonly spec?: string;
};

type Target = Pick<PageRequest, 'host' | 'path'>;
type PageFlags = CommitFlags & Pick<PageRequest, 'message' | 'except' | 'service'>;

async function test(context: CommandContext, url: string, flags: TestFlags): Promise<void> {
  const { header: headers = [], spec, ...others } = flags;
  const input = { url, headers, ...others, ...(spec !== undefined && (await readSpec(spec))) };
  const result = await context.withClient((client) => client.call('route.test', input));
  context.show(result, ({ balancers }) =>
    balancers.map((one) => testedRouteText(one, context.paint)).join('\n'),
  );
}

function switchPage(
  context: CommandContext,
  enabled: boolean,
  target: Target,
  flags: PageFlags,
): Promise<void> {
  const place = target.host + target.path.replace(/^\/$/, '');
  const reason = `turns the maintenance page of ${place} ${enabled ? 'on' : 'off'}`;
  return changeSpec(context, reason, flags, async (services) => {
    const { edits, warnings } = maintenanceEdits(services, { ...flags, ...target, enabled });
    for (const warning of warnings) context.note(warningText(warning, context.paint));
    return edits;
  });
}

function target(text: string): Target {
  const [, host, path = ''] = /^(?:https?:\/\/)?([\w.*-]+(?::\d+)?)(\/[\w.~/-]*)?$/i.exec(text) ?? [];
  if (host === undefined)
    throw new InvalidArgumentError('Expected a name such as shop.example, or shop.example/cart.');
  return { host: hostName(host), path: path.replace(/\/+$/, '') || '/' };
}

function networks(text: string, earlier: readonly string[] = []): string[] {
  const given = text.split(',').map((one) => one.trim());
  if (!given.every(readNetwork))
    throw new InvalidArgumentError('Expected addresses or networks, such as 10.0.0.0/8.');
  return [...new Set([...earlier, ...given])];
}

/** `shoal route test|maintenance`. */
export function addRouteCommands(program: Command): void {
  const route = program
    .command('route')
    .description("Test load balancers' routes, and show a maintenance page");
  route
    .command('test')
    .argument('<url>', 'The full URL of the request')
    .description('Show the route, rules and backend for a request, without sending it')
    .option('-X, --method <method>', 'The HTTP method of the request (default: GET)')
    .option(
      '-H, --header <line>',
      'A header, as "Name: value"; can be repeated',
      (line: string, lines: readonly string[] = []) => [...lines, line],
    )
    .option('--client <address>', "The client's IP address")
    .option('--service <name>', 'Only this load balancer')
    .option('--node <name>', 'Only the load balancers on this node')
    .option('--spec <file>', 'Read this spec instead of the running one (-: standard input)')
    .action(action(test));
  const maintenance = route.command('maintenance').description('Turn a maintenance page on or off');
  for (const enabled of [true, false]) {
    const command = maintenance
      .command(enabled ? 'on' : 'off')
      .description(enabled ? 'Answer with a maintenance page and 503' : 'Send requests to the backend again')
      .argument(
        '<host[/path]>',
        'A virtual host, such as shop.example. With a path, only that route and the routes below it',
        target,
      )
      .option('--service <name>', 'Only on this load balancer (default: all that serve the name)');
    if (enabled)
      command
        .option(
          '--message <text>',
          'The text on the maintenance page (default: the text that was set before)',
        )
        .option(
          '--except <addresses>',
          'Client addresses and networks that still reach the backend (default: those that were set before)',
          networks,
        );
    withCommitOptions(command).action(
      action((context, place: Target, flags: PageFlags) => switchPage(context, enabled, place, flags)),
    );
  }
}
