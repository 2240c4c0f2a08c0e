import { listed, type SettingValues, ShoalError } from '@shoal/common';
import {
  consoleClientEdits,
  consoleLoginSettings,
  defaultAdminGroup,
  type LoginRealm,
  loginRealms,
} from '@shoal/common/recipes';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { type CommitFlags, changeSpec, type Services, withCommitOptions } from '../changes/change-spec.js';

interface Flags extends CommitFlags {
  readonly service?: string;
  readonly realm?: string;
  readonly adminGroup: string;
}

function chooseRealm(services: Services, { service, realm }: Flags): LoginRealm {
  const all = loginRealms({ services });
  const [first, second] = all.filter(
    (one) => one.service === (service ?? one.service) && one.realm === (realm ?? one.realm),
  );
  if (first !== undefined && second === undefined) return first;
  const choices = all.map((one) => `--service ${one.service} --realm ${one.realm}`);
  throw new ShoalError(
    'argument-invalid',
    `Expected one realm of a Keycloak, found ${first ? 'several' : 'none'}`,
    {
      hint:
        all.length === 0
          ? 'Add Keycloak first: shoal init identity-cluster'
          : `Choose one: ${listed(choices, 10)}`,
    },
  );
}

async function setUp(context: CommandContext, flags: Flags): Promise<void> {
  const view = await context.withClient((client) => client.call('setting.get', { name: 'sso' }));
  if (view.fixedKeys.length > 0)
    throw new ShoalError('setting-fixed', 'sso is fixed by controller.yaml', {
      hint: 'Remove it there, and restart the controller.',
    });
  if ('issuer' in view.settings && !('keycloak' in view.settings))
    throw new ShoalError('argument-invalid', 'Single sign-on already has another provider', {
      hint: 'Turn it off first, which logs its users out: shoal settings reset sso',
    });
  let settings: SettingValues = {};
  await changeSpec(context, "Add the console's login to Keycloak", flags, async (services) => {
    const realm = chooseRealm(services, flags);
    settings = consoleLoginSettings(realm, view.settings, flags.adminGroup);
    return consoleClientEdits(realm, view.consoleUrl);
  });
  if (flags.plan) return;
  await context.withClient((client) =>
    client.call('setting.set', { name: 'sso', settings, basedOn: view.version }),
  );
  context.progress(() => 'Single sign-on is set up. Show who gets a role: shoal settings show sso\n');
}

/** `shoal settings keycloak`. */
export function addKeycloakLoginCommand(settings: Command): void {
  const command = settings
    .command('keycloak')
    .description("Set up single sign-on with the cluster's Keycloak, and add a client for the console to it")
    .option('--service <name>', 'Choose the Keycloak, if there are several')
    .option('--realm <name>', 'Choose the realm, if there are several')
    .option(
      '--admin-group <name>',
      'Make the members of this group admins, unless roles are already set',
      defaultAdminGroup,
    );
  withCommitOptions(command).action(action(setUp));
}
