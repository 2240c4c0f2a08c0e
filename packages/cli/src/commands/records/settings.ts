import {
  checkJson,
  isMapping,
  parseYaml,
  type SettingsName,
  type SettingsView,
  ShoalError,
} from '@shoal/common';
import { Argument, type Command } from 'commander';
import { readSpec } from '../../tasks/blueprint/read-spec.js';
import { defaultsText } from '../../tasks/upgrade/text.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { printable } from '../../terminal/output/text.js';
import { addKeycloakLoginCommand } from './keycloak-login.js';

const note = `
The keys are the same as in controller.yaml, but you give a secret itself instead of the file that contains it.
For example, set token instead of tokenFile.`;

const section = () =>
  new Argument('<section>', 'The section of controller.yaml').choices(['alerts', 'backup', 'sso']);

async function show(context: CommandContext, view: SettingsView): Promise<void> {
  const { stringify } = await import('yaml');
  const fixed = `Fixed in controller.yaml:\n${stringify(view.fixed)}`.trimEnd().replace(/^/gm, '# ');
  context.show(view, () => `${view.fixedKeys.length > 0 ? `${fixed}\n` : ''}${stringify(view.settings)}`);
  if (view.problem !== null) context.note(`These settings aren't in force: ${printable(view.problem)}`);
}

async function set(context: CommandContext, name: SettingsName, settings: unknown): Promise<void> {
  if (!isMapping(settings))
    throw new ShoalError('content-invalid', `Expected the keys of ${name}, as YAML or JSON`);
  await show(context, await context.withClient((client) => client.call('setting.set', { name, settings })));
}

async function enable(context: CommandContext, given: string[], { all }: { all?: true }): Promise<void> {
  if (given.length > 0 === (all ?? false))
    throw new ShoalError('argument-invalid', 'Expected either names or --all', {
      hint: 'List them: shoal settings defaults',
    });
  const answer = await context.withClient(async (client) => {
    const names = all
      ? (await client.call('setting.list-defaults', {})).defaults.map(({ name }) => name)
      : given;
    return client.call('setting.enable-defaults', { names });
  });
  context.show(answer, defaultsText);
}

/** `shoal settings show|set|reset|keycloak|defaults|enable`. */
export function addSettingsCommands(program: Command): void {
  const settings = program
    .command('settings')
    .description('Set up alerts, backups and single sign-on without a restart, and show the safety settings')
    .addHelpText('after', note);
  settings
    .command('show')
    .description("Show a section's stored settings as YAML, and which keys controller.yaml overrides")
    .addArgument(section())
    .action(
      action(async (context, name: SettingsName) =>
        show(context, await context.withClient((client) => client.call('setting.get', { name }))),
      ),
    );
  settings
    .command('set')
    .description('Replace all stored settings of a section')
    .addArgument(section())
    .argument('<file>', 'A YAML file, or - for standard input')
    .action(
      action(async (context, name: SettingsName, path: string) => {
        const { spec: text, file } = await readSpec(path);
        await set(context, name, checkJson(parseYaml(text, file)).value);
      }),
    );
  settings
    .command('reset')
    .description("Remove a section's stored settings, including their secrets")
    .addArgument(section())
    .action(action((context, name: SettingsName) => set(context, name, {})));
  addKeycloakLoginCommand(settings);
  settings
    .command('defaults')
    .description('List the safety settings with their values')
    .action(
      action(async (context) =>
        context.show(
          await context.withClient((client) => client.call('setting.list-defaults', {})),
          defaultsText,
        ),
      ),
    );
  settings
    .command('enable')
    .description('Turn on a default that an upgrade has left off')
    .argument('[name...]', 'From "shoal settings defaults"')
    .option('--all', 'Turn on all of them')
    .action(action(enable));
}
