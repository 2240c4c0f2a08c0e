import { version } from '@shoal/common';
import { Command } from 'commander';
import { addAlertCommands } from './commands/alert.js';
import { addApiTokenCommands } from './commands/api-token.js';
import { addAuditCommands } from './commands/audit.js';
import { addBackupCommands } from './commands/backup.js';
import { addBanCommands } from './commands/ban.js';
import { addBlueprintCommands } from './commands/blueprint.js';
import { addCertificateCommands } from './commands/certificate.js';
import { addCompleteCommand } from './commands/complete.js';
import { addCompletionCommand } from './commands/completion.js';
import { addConsoleCommands } from './commands/console.js';
import { addContextCommands } from './commands/contexts.js';
import { addDemoCommand } from './commands/demo.js';
import { addDoctorCommand } from './commands/doctor.js';
import { addDriftCommand } from './commands/drift.js';
import { addEventsCommand } from './commands/events.js';
import { addGossipKeyCommands } from './commands/gossip-key.js';
import { addHostCommands } from './commands/host.js';
import { addImageCommands } from './commands/image.js';
import { addLicenseCommands } from './commands/license.js';
import { addLoginCommands } from './commands/login.js';
import { addLogsCommand } from './commands/logs.js';
import { addMaintenanceCommands } from './commands/maintenance.js';
import { addMembersCommand } from './commands/members.js';
import { addNodeCommands } from './commands/node.js';
import { addPackageCommands } from './commands/package.js';
import { addRecoveryCommands } from './commands/recovery.js';
import { addRevisionCommands } from './commands/revision.js';
import { addRolloutCommands } from './commands/rollout.js';
import { addAgentCommand } from './commands/run-agent.js';
import { addControllerCommand } from './commands/run-controller.js';
import { addSecretCommands } from './commands/secret.js';
import { addServiceCommands } from './commands/service.js';
import { addSessionCommands } from './commands/session.js';
import { addSigningKeyCommands } from './commands/signing-key.js';
import { addSpecCommands } from './commands/spec.js';
import { addStatsCommand } from './commands/stats.js';
import { addStatusCommand } from './commands/status.js';
import { addSystemUpdateCommand } from './commands/system-update.js';
import { addTokenCommands } from './commands/token.js';
import { addTrafficCommand } from './commands/traffic.js';
import { addUnderAttackCommands } from './commands/under-attack.js';
import { addUpgradeCommands } from './commands/upgrade.js';
import { addUserCommands } from './commands/user.js';
import { addVersionCommand } from './commands/version.js';

const examples = `
Examples:
  shoal login https://HOST:9897    Log in from this computer
  shoal status                     Show the state of the cluster
  shoal token create --uses 3      Create a token that lets three hosts join
  shoal plan cluster.yaml          Preview the changes
  shoal apply cluster.yaml         Apply them, node by node
  shoal traffic --by backend       Show requests, errors and latency of each backend
  shoal events                     Show what happened
  shoal logs -f --source error     Follow the error logs of all services

Exit codes: 0 success, 1 unexpected error, 2 invalid input, 3 not allowed, 4 not found,
5 conflict or not possible in the current state, 6 unavailable (a retry may help),
7 a step failed or would be refused on a node, or a check failed (doctor, drift --check).
`;

/** The whole command, ready to parse arguments. */
export function createProgram(): Command {
  const program = new Command('shoal')
    .description('Manage clusters of gateways and identity servers on plain Linux hosts')
    .version(version, '-V, --version', 'Show the version')
    .option('--context <name>', 'Use this login (default: SHOAL_CONTEXT, then the current context)')
    .option(
      '--credentials <file>',
      'Use this credentials file (default: SHOAL_CREDENTIALS, then the usual locations)',
    )
    .option('--json', 'Print JSON instead of text')
    .helpOption('-h, --help', 'Show help')
    .helpCommand('help [command]', 'Show help for a command')
    .addHelpText('after', examples)
    .showHelpAfterError('(shoal --help lists all commands)')
    .showSuggestionAfterError()
    .enablePositionalOptions(false)
    .exitOverride();
  addStatusCommand(program);
  addServiceCommands(program);
  addTrafficCommand(program);
  addNodeCommands(program);
  addHostCommands(program);
  addMembersCommand(program);
  addApiTokenCommands(program);
  addTokenCommands(program);
  addLoginCommands(program);
  addContextCommands(program);
  addConsoleCommands(program);
  addUserCommands(program);
  addSessionCommands(program);
  addGossipKeyCommands(program);
  addLicenseCommands(program);
  addSpecCommands(program);
  addSecretCommands(program);
  addBanCommands(program);
  addCertificateCommands(program);
  addSigningKeyCommands(program);
  addBlueprintCommands(program);
  addRevisionCommands(program);
  addRolloutCommands(program);
  addSystemUpdateCommand(program);
  addMaintenanceCommands(program);
  addRecoveryCommands(program);
  addDriftCommand(program);
  addDoctorCommand(program);
  addEventsCommand(program);
  addAuditCommands(program);
  addLogsCommand(program);
  addStatsCommand(program);
  addBackupCommands(program);
  addAlertCommands(program);
  addUnderAttackCommands(program);
  addPackageCommands(program);
  addImageCommands(program);
  addUpgradeCommands(program);
  addControllerCommand(program);
  addAgentCommand(program);
  addDemoCommand(program);
  addVersionCommand(program);
  addCompletionCommand(program);
  addCompleteCommand(program);
  return program;
}
