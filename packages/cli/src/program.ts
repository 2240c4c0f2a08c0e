import { version } from '@shoal/common';
import { Command } from 'commander';
import { addDeployCommand } from './commands/changes/deploy.js';
import { addGitCommands } from './commands/changes/git.js';
import { addImageCommands } from './commands/changes/image.js';
import { addInitCommand } from './commands/changes/init.js';
import { addRevisionCommands } from './commands/changes/revision.js';
import { addRouteCommands } from './commands/changes/route.js';
import { addServiceCommands } from './commands/changes/service.js';
import { addSpecCommands } from './commands/changes/spec.js';
import { addUndoCommand } from './commands/changes/undo.js';
import { addBlueprintUpdateCommand } from './commands/changes/update-blueprints.js';
import { addUploadCommands } from './commands/changes/upload.js';
import { addBanCommands } from './commands/edge/ban.js';
import { addCertificateCommands } from './commands/edge/certificate.js';
import { addConsumerCommands } from './commands/edge/consumer.js';
import { addUnderAttackCommands } from './commands/edge/under-attack.js';
import { addDriftCommand } from './commands/fleet/drift.js';
import { addFirewallCommand } from './commands/fleet/firewall.js';
import { addGossipKeyCommands } from './commands/fleet/gossip-key.js';
import { addLicenseCommands } from './commands/fleet/license.js';
import { addMembersCommand } from './commands/fleet/members.js';
import { addNetworkCommand } from './commands/fleet/network.js';
import { addNodeCommands } from './commands/fleet/node.js';
import { addRolloutCommands } from './commands/fleet/rollout.js';
import { addSigningKeyCommands } from './commands/fleet/signing-key.js';
import { addAlertCommands } from './commands/observe/alert.js';
import { addEventsCommand } from './commands/observe/events.js';
import { addIncidentCommands } from './commands/observe/incident.js';
import { addLogsCommand } from './commands/observe/logs.js';
import { addStatsCommand } from './commands/observe/stats.js';
import { addTrafficCommand } from './commands/observe/traffic.js';
import { addApiTokenCommands } from './commands/people/api-token.js';
import { addContextCommands } from './commands/people/contexts.js';
import { addLoginCommands } from './commands/people/login.js';
import { addSessionCommands } from './commands/people/session.js';
import { addTokenCommands } from './commands/people/token.js';
import { addUserCommands } from './commands/people/user.js';
import { addAuditCommands } from './commands/records/audit.js';
import { addBlueprintCommands } from './commands/records/blueprint.js';
import { addSecretCommands } from './commands/records/secret.js';
import { addSettingsCommands } from './commands/records/settings.js';
import { addBackupCommands } from './commands/recovery/backup.js';
import { addRecoveryCommands } from './commands/recovery/recovery.js';
import { addCompleteCommand } from './commands/serve/complete.js';
import { addCompletionCommand } from './commands/serve/completion.js';
import { addConsoleCommands } from './commands/serve/console.js';
import { addDemoCommand } from './commands/serve/demo.js';
import { addDoctorCommand } from './commands/serve/doctor.js';
import { addAgentCommand } from './commands/serve/run-agent.js';
import { addControllerCommand } from './commands/serve/run-controller.js';
import { addStatusCommand } from './commands/serve/status.js';
import { addVersionCommand } from './commands/serve/version.js';
import { addHostCommands } from './commands/upkeep/host.js';
import { addMaintenanceCommands } from './commands/upkeep/maintenance.js';
import { addPackageCommands } from './commands/upkeep/package.js';
import { addServiceControlCommands } from './commands/upkeep/service-control.js';
import { addServicePurgeCommand } from './commands/upkeep/service-purge.js';
import { addServiceRunCommand } from './commands/upkeep/service-run.js';
import { addSystemUpdateCommand } from './commands/upkeep/system-update.js';
import { addTaskCommands } from './commands/upkeep/task.js';
import { addUpgradeCommands } from './commands/upkeep/upgrade.js';
import { unifyGrammar } from './terminal/tree/grammar.js';
import { arrangeHelp } from './terminal/tree/help.js';

/** The whole command, ready to parse arguments. */
export function createProgram(): Command {
  const program = new Command('shoal')
    .description('Manage clusters of gateways and identity servers on plain Linux hosts')
    .version(version, '-V, --version', 'Show the version')
    .option('--context <name>', 'Use this saved login (default: $SHOAL_CONTEXT, then the current context)')
    .option(
      '--credentials <file>',
      'Use this credentials file (default: $SHOAL_CREDENTIALS; "shoal whoami" shows which credentials are in use)',
    )
    .option('--json', 'Print JSON instead of text')
    .option('--verbose', 'Print every step of a rollout (or: SHOAL_VERBOSE=1)')
    .helpOption('-h, --help', 'Show help')
    .showHelpAfterError('(shoal --help lists all commands)')
    .showSuggestionAfterError()
    // Commander quotes excess arguments, and one may be a secret.
    .configureOutput({
      outputError: (text, write) => write(text.replace(/^(error: too many .*? got \d+):.*/s, '$1.\n')),
    })
    .enablePositionalOptions(false)
    .exitOverride();
  addStatusCommand(program);
  const service = addServiceCommands(program);
  addServiceControlCommands(service);
  addServiceRunCommand(service);
  addServicePurgeCommand(service);
  addTaskCommands(program);
  addTrafficCommand(program);
  addNodeCommands(program);
  addHostCommands(program);
  addMembersCommand(program);
  addNetworkCommand(program);
  addFirewallCommand(program);
  addApiTokenCommands(program);
  addTokenCommands(program);
  addLoginCommands(program);
  addContextCommands(program);
  addConsoleCommands(program);
  addUserCommands(program);
  addSessionCommands(program);
  addGossipKeyCommands(program);
  addLicenseCommands(program);
  addInitCommand(program);
  addSpecCommands(program);
  addUndoCommand(program);
  addSecretCommands(program);
  addRouteCommands(program);
  addConsumerCommands(program);
  addBanCommands(program);
  addCertificateCommands(program);
  addSigningKeyCommands(program);
  addBlueprintUpdateCommand(addBlueprintCommands(program));
  addRevisionCommands(program);
  addRolloutCommands(program);
  addGitCommands(program);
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
  addIncidentCommands(program);
  addAlertCommands(program);
  addSettingsCommands(program);
  addUnderAttackCommands(program);
  addPackageCommands(program);
  addImageCommands(program);
  addDeployCommand(program);
  addUploadCommands(program);
  addUpgradeCommands(program);
  addControllerCommand(program);
  addAgentCommand(program);
  addDemoCommand(program);
  addVersionCommand(program);
  addCompletionCommand(program);
  addCompleteCommand(program);
  unifyGrammar(program);
  arrangeHelp(program);
  return program;
}
