import type { ProgramRights, Role } from '@shoal/common';
import { type Command, Option } from 'commander';
import { collect } from '../../terminal/output/arguments.js';

/** The values of `--role`. */
export const roles: readonly Role[] = ['viewer', 'operator', 'admin'];

/** The flags that `addRightsOptions` adds. */
export interface RightsOptions {
  readonly role: Role;
  readonly site?: readonly string[];
  readonly service?: readonly string[];
  /** From `addProgramRightsOptions`. */
  readonly blueprint?: readonly string[];
  /** From `replaceScopeOption`. */
  readonly replaceScope?: boolean;
}

/** Adds `--site` and `--service`. */
export function addScopeOptions(command: Command): Command {
  return command
    .option('--site <names>', 'Limit the role to these locations (repeat, or separate with commas)', collect)
    .option(
      '--service <names>',
      'Limit the role to these services (repeat, or separate with commas)',
      collect,
    );
}

/** For commands that change rights. */
export const replaceScopeOption = (): Option =>
  new Option(
    '--replace-scope',
    'Replace the whole scope with the --site and --service given here. Without this flag, a limit that you leave out is kept',
  );

/** Adds `--role`, `--site` and `--service`. */
export function addRightsOptions(command: Command, defaultRole: Role = 'viewer'): Command {
  const role = new Option('--role <role>', 'Grant this role').choices(roles).default(defaultRole);
  return addScopeOptions(command.addOption(role));
}

/** Adds `--role`, `--site`, `--service` and `--blueprint`. */
export function addProgramRightsOptions(command: Command, defaultRole: Role): Command {
  return addRightsOptions(command, defaultRole).option(
    '--blueprint <names>',
    'With the role operator, also allow adding the blueprints with these names. Blueprints run as root on the nodes (repeat, or separate with commas)',
    collect,
  );
}

/** The rights that the flags ask for. */
export function rightsFrom({ role, site, service, blueprint }: RightsOptions): ProgramRights {
  const rights = { role, ...(blueprint && { blueprints: blueprint }) };
  if (site === undefined && service === undefined) return rights;
  return { ...rights, scope: { ...(site && { sites: site }), ...(service && { services: service }) } };
}
