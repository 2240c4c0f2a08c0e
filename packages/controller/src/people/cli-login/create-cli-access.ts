import type { Roster } from '../../base/roster/roster.js';
import { type AdminCredentialsComponents, AdminCredentialsKeeper } from './admin-credentials.js';
import { CliLogins, type CliLoginsComponents } from './cli-logins.js';
import { CommandAddresses } from './command-addresses.js';

/** The parts that give the `shoal` command its credentials. */
export interface CliAccess {
  readonly commandAddresses: CommandAddresses;
  readonly cliLogins: CliLogins;
  readonly adminCredentials: AdminCredentialsKeeper;
}

/** Creates them. `grpc`: the server's settings. */
export function createCliAccess(
  components: Omit<CliLoginsComponents & AdminCredentialsComponents, 'commandAddresses'>,
  grpc: ConstructorParameters<typeof CommandAddresses>[0],
  roster?: Roster,
): CliAccess {
  const commandAddresses = new CommandAddresses(grpc, roster);
  const parts = { ...components, commandAddresses };
  return {
    commandAddresses,
    cliLogins: new CliLogins(parts),
    adminCredentials: new AdminCredentialsKeeper(parts),
  };
}
