import {
  contentHash,
  meantOrKnown,
  type OperationInput,
  type ParameterSchema,
  parseYaml,
  type RolloutStrategy,
  type ServiceSpec,
  ShoalError,
  schemaAt,
} from '@shoal/common';
import { type Command, InvalidArgumentError } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { nonNegativeInteger } from '../../terminal/output/arguments.js';
import { strategyOption } from '../../terminal/output/strategy.js';
import { warningText } from '../../terminal/output/text.js';
import { followApplied } from './applied.js';
import { commitOnce } from './commit-once.js';
import { reviewChange } from './review-change.js';
import { showPlan } from './spec.js';

interface Flags {
  readonly nodes?: readonly string[];
  readonly count?: number;
  readonly unset?: readonly string[];
  readonly plan?: boolean;
  readonly reason?: string;
  readonly basedOn?: number;
  readonly strategy?: RolloutStrategy;
  readonly yes?: boolean;
  readonly detach?: boolean;
}

type SpecEdit = OperationInput<'spec.edit'>['edits'][number];
type Assignment = readonly [path: readonly string[], text: string];

const note = `
A value is YAML. Where the blueprint expects text, it is used as it is, unless it starts with { or a quote.`;

/** `shoal service add|set|rm`. */
export function addServiceEditCommands(service: Command): void {
  const add = service.command('add').description('Add a service to the spec, and roll it out');
  withSettings(add.argument('<name>').argument('<blueprint>')).action(action(addService));
  const set = service
    .command('set')
    .description('Change settings of a service in the spec, and roll them out');
  withSettings(set.argument('<name>'))
    .option(
      '--unset <parameter>',
      'Use its default again; can be repeated',
      (key: string, keys: readonly string[] = []) => [...keys, key],
    )
    .action(action(setService));
  const remove = service
    .command('rm')
    .description('Remove a service from the spec, and stop it on its nodes');
  withCommitOptions(remove.argument('<name>')).action(action(removeService));
}

function withSettings(command: Command): Command {
  command
    .argument(
      '[parameter=value...]',
      'Parameters of the blueprint; dots lead into mappings and lists',
      assignments,
    )
    .option('--nodes <names>', 'Where it runs: all, or names with commas between them', (text) =>
      text.split(','),
    )
    .option('--count <number>', 'On how many of these nodes it runs', nonNegativeInteger)
    .addHelpText('after', note);
  return withCommitOptions(command);
}

function withCommitOptions(command: Command): Command {
  return command
    .option('--plan', 'Only show the plan, with a check on the nodes')
    .option('--reason <text>', 'The reason, stored with the revision')
    .option(
      '--based-on <revision>',
      'Fail if another revision was committed after this one',
      nonNegativeInteger,
    )
    .option('-y, --yes', 'Apply even if it stops the service on nodes')
    .addOption(strategyOption())
    .option('--detach', "Don't wait for the rollout to end");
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
  return change(context, `adds ${name}`, flags, async (services, client) => {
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
  return change(context, `changes ${name}`, flags, (services, client) =>
    settingEdits(client, name, find(services, name).blueprint, given, flags),
  );
}

function removeService(context: CommandContext, name: string, flags: Flags): Promise<void> {
  return change(context, `removes ${name}`, flags, async (services) => {
    find(services, name);
    return [{ op: 'remove', path: ['services', name] }];
  });
}

type Services = Readonly<Record<string, ServiceSpec>>;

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
  return [
    ...set(['nodes'], nodes?.join() === 'all' ? 'all' : nodes),
    ...set(['count'], count),
    ...removals,
    ...given.flatMap((one) => set(['params', ...one[0]], readValue(one, parameters))),
  ];
}

function readValue([path, text]: Assignment, parameters: Readonly<Record<string, ParameterSchema>>): unknown {
  const isText = schemaAt({ properties: parameters }, path)?.['type'] === 'string' && !/^[{"']/.test(text);
  return isText || text === '' ? text : parseYaml(text, path.join('.')).value;
}

/** Edits the spec, and plans or commits the result. A revision that someone commits meanwhile makes it fail. */
function change(
  context: CommandContext,
  defaultReason: string,
  flags: Flags,
  editsFor: (services: Services, client: ControllerClient) => Promise<readonly SpecEdit[]>,
): Promise<void> {
  const { reason = defaultReason, strategy } = flags;
  return context.withClient(async (client) => {
    const present = await client.call('spec.edit', { edits: [] });
    const basedOn = flags.basedOn ?? present.basedOn;
    const edits = await editsFor(present.content.services, client);
    const { spec, warnings } = await client.call('spec.edit', { edits, basedOn });
    for (const warning of context.json ? [] : warnings) context.note(warningText(warning, context.paint));
    if (flags.plan) return showPlan(context, { spec, onNodes: true });
    const input: OperationInput<'spec.apply'> = { spec, reason, basedOn, ...(strategy && { strategy }) };
    const reviewed = await reviewChange(context, client, input, flags.yes === true);
    const applied = await commitOnce(context, client, {
      send: () => client.call('spec.apply', reviewed),
      specHash: async () => contentHash(spec),
    });
    await followApplied(context, client, applied, flags);
    if (applied.changed)
      context.progress(() => 'Update your copy of the spec: shoal revision show > cluster.yaml\n');
  });
}
