import {
  checkJson,
  meantOrKnown,
  type ParameterSchema,
  parseYaml,
  type ServiceSpec,
  ShoalError,
  schemaAt,
} from '@shoal/common';
import { type Command, InvalidArgumentError } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { nonNegativeInteger } from '../../terminal/output/arguments.js';
import {
  type CommitFlags,
  changeSpec,
  type Services,
  type SpecEdit,
  withCommitOptions,
} from './change-spec.js';
import { pastMigrationsOption } from './way-back.js';

interface Flags extends CommitFlags {
  readonly nodes?: readonly string[];
  readonly count?: number;
  readonly unset?: readonly string[];
}

type Assignment = readonly [path: readonly string[], text: string];

const note = `
Values are read as YAML, so 8080 is a number and [a, b] is a list. If the parameter takes text, the value is
used as you typed it, unless it starts with { or a quote.`;

/** `shoal service add|set|rename|rm`. */
export function addServiceEditCommands(service: Command): void {
  const add = service.command('add').description('Add a service to the spec, and roll it out');
  withSettings(
    add
      .argument('<name>', 'The name of the service')
      .argument('<blueprint>', 'The kind of service, from "shoal blueprint ls"'),
  ).action(action(addService));
  const set = service
    .command('set')
    .description('Change settings of a service in the spec, and roll them out');
  withSettings(set.argument('<name>', 'The name of the service'))
    .addOption(pastMigrationsOption())
    .option(
      '--unset <parameter>',
      'Remove this parameter from the spec, so that its default applies; can be repeated',
      (key: string, keys: readonly string[] = []) => [...keys, key],
    )
    .action(action(setService));
  const rename = service
    .command('rename')
    .summary('Rename a service, and keep its data')
    .description(
      'Rename a service in the spec, also in routes and other references, and roll that out. It keeps its data, release, history and backups.',
    )
    .argument('<name>', 'The name of the service')
    .argument('<new-name>', 'Its new name');
  withCommitOptions(rename).action(action(renameService));
  const remove = service
    .command('rm')
    .description('Remove a service from the spec, and stop it on its nodes');
  withStopOptions(remove.argument('<name>', 'The name of the service')).action(action(removeService));
}

function withSettings(command: Command): Command {
  command
    .argument(
      '[parameter=value...]',
      'Parameters of the blueprint. Use dots for nested keys and list entries, as in protection.client.burst=50',
      assignments,
    )
    .option('--nodes <names>', 'The nodes that run the service: all, or names separated by commas', (text) =>
      text.split(','),
    )
    .option(
      '--count <number>',
      'Run the service on only this many of its nodes; the controller chooses which',
      nonNegativeInteger,
    )
    .addHelpText('after', note);
  return withStopOptions(command);
}

function withStopOptions(command: Command): Command {
  return withCommitOptions(command).option(
    '-y, --yes',
    "Don't ask, even if the change stops the service on some nodes",
  );
}

function assignments(text: string, earlier: readonly Assignment[] = []): Assignment[] {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected PARAMETER=VALUE, such as listenPort=8080.');
  return [...earlier, [text.slice(0, at).split('.'), text.slice(at + 1)]];
}

function addService(
  context: CommandContext,
  name: string,
  blueprint: string,
  given: readonly Assignment[],
  flags: Flags,
): Promise<void> {
  return changeSpec(context, `adds ${name}`, flags, async (services, client) => {
    if (Object.hasOwn(services, name)) {
      const hint = `Choose another name, or change it: shoal service set ${name} PARAMETER=VALUE`;
      throw new ShoalError('service-exists', `Service ${name} already exists`, { hint });
    }
    const edits = await settingEdits(client, name, blueprint, given, flags);
    return [{ op: 'set', path: ['services', name], value: { blueprint, nodes: 'all' } }, ...edits];
  });
}

function setService(
  context: CommandContext,
  name: string,
  given: readonly Assignment[],
  flags: Flags,
): Promise<void> {
  return changeSpec(context, `changes ${name}`, flags, (services, client) =>
    settingEdits(client, name, find(services, name).blueprint, given, flags),
  );
}

function renameService(context: CommandContext, from: string, to: string, flags: Flags): Promise<void> {
  return changeSpec(context, `renames ${from} to ${to}`, flags, async () => [], { rename: { from, to } });
}

function removeService(context: CommandContext, name: string, flags: Flags): Promise<void> {
  return changeSpec(context, `removes ${name}`, flags, async (services) => {
    find(services, name);
    return [{ op: 'remove', path: ['services', name] }];
  });
}

function find(services: Services, name: string): ServiceSpec {
  if (Object.hasOwn(services, name)) return services[name] as ServiceSpec;
  throw new ShoalError(
    'service-unknown',
    `There is no service "${name}"${meantOrKnown(name, Object.keys(services))}`,
  );
}

async function settingEdits(
  client: ControllerClient,
  name: string,
  blueprint: string,
  given: readonly Assignment[],
  { nodes, count, unset = [] }: Flags,
): Promise<SpecEdit[]> {
  const { parameters } = (await client.call('blueprint.get', { name: blueprint })).blueprint;
  const set = (path: readonly string[], value: unknown): SpecEdit[] =>
    value === undefined ? [] : [{ op: 'set', path: ['services', name, ...path], value }];
  const removals = unset.map((key): SpecEdit => {
    const path = key.split('.');
    const [first = ''] = path;
    const known = Object.entries(parameters).flatMap(([own, { formerName }]) => [
      own,
      ...(formerName ? [formerName] : []),
    ]);
    // The plan wouldn't notice the mistake, because nothing changes.
    if (!known.includes(first))
      throw new ShoalError(
        'spec-edit-invalid',
        `Blueprint ${blueprint} has no parameter "${first}"${meantOrKnown(first, known)}`,
      );
    return { op: 'remove', path: ['services', name, 'params', ...path] };
  });
  const complete = await Promise.all(given.map((one) => withWholeUpload(client, one)));
  return [
    ...set(['nodes'], nodes?.join() === 'all' ? 'all' : nodes),
    ...set(['count'], count),
    ...removals,
    ...complete.flatMap((one) => set(['params', ...one[0]], readValue(one, parameters))),
  ];
}

/** Completes a short reference, as `shoal upload ls` prints it. */
async function withWholeUpload(client: ControllerClient, [path, text]: Assignment): Promise<Assignment> {
  if (path.join('.') !== 'upload' || !/@sha256:[0-9a-f]{1,63}$/.test(text)) return [path, text];
  const { uploads } = await client.call('upload.list', {});
  const [found, other] = new Set(
    uploads.map(({ reference }) => reference).filter((one) => one.startsWith(text)),
  );
  if (found !== undefined && other === undefined) return [path, found];
  throw new ShoalError('argument-invalid', `${found ? 'More than one' : 'No'} upload matches ${text}`, {
    hint: 'List them: shoal upload ls',
  });
}

function readValue([path, text]: Assignment, parameters: Readonly<Record<string, ParameterSchema>>): unknown {
  const isText = schemaAt({ properties: parameters }, path)?.['type'] === 'string' && !/^[{"']/.test(text);
  return isText || text === '' ? text : checkJson(parseYaml(text, path.join('.'))).value;
}
