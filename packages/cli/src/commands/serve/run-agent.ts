import type { Command } from 'commander';
import { addRunFlags, type RunFlags, runOptions } from '../base/run-flags.js';

const nextSteps = `Its services keep running. To join the cluster as a new node:
  1. On the controller, run: shoal token create
  2. In /etc/shoal/agent.yaml, set cluster.token to that token. If another node has this host's name, set node.name, too.
  3. Run: systemctl start shoal-agent
`;

/** `shoal agent run|reset|stop-services|trim-logs|restore-hosts`. Loads the agent only when needed. */
export function addAgentCommand(program: Command): void {
  const agent = program.command('agent').description('Run the agent, the process on each host');
  addRunFlags(agent.command('run'), '/etc/shoal/agent.yaml')
    .description('Run the agent in the foreground')
    .action(async (flags: RunFlags) => {
      const { runAgent } = await import('@shoal/agent');
      await runAgent(runOptions(flags));
    });
  addRunFlags(agent.command('reset'), '/etc/shoal/agent.yaml')
    .description(
      "Delete this host's identity, so that a cloned machine can join as a new node. Stop the agent first.",
    )
    .action(async (flags: RunFlags) => {
      const { resetAgent } = await import('@shoal/agent');
      const { node } = await resetAgent(runOptions(flags));
      process.stdout.write(
        node === undefined ? 'This host had no identity.\n' : `This host is no longer ${node}.\n`,
      );
      process.stdout.write(nextSteps);
    });
  addRunFlags(agent.command('stop-services'), '/etc/shoal/agent.yaml')
    .description(
      'Stop and disable the services that Shoal runs on this host. Use it before you uninstall Shoal, and stop the agent first.',
    )
    .option(
      '--delete-secrets',
      'Also delete the files with secrets and private keys that Shoal wrote for them',
    )
    .action(async (flags: RunFlags & { deleteSecrets?: boolean }) => {
      const { stopServices } = await import('@shoal/agent');
      for (const unit of await stopServices(runOptions(flags), flags.deleteSecrets))
        process.stdout.write(`stopped ${unit}\n`);
    });
  addRunFlags(agent.command('trim-logs'), '/etc/shoal/agent.yaml')
    .description("Trim the services' log files to their size limit while the agent is stopped")
    .action(async (flags: RunFlags) => {
      const { trimLogs } = await import('@shoal/agent');
      for (const path of await trimLogs(runOptions(flags))) process.stdout.write(`trimmed ${path}\n`);
    });
  addRunFlags(agent.command('restore-hosts'), '/etc/shoal/agent.yaml')
    .description("Add Shoal's lines to /etc/hosts again, after another program has rewritten it")
    .action(async (flags: RunFlags) => {
      const { restoreHosts } = await import('@shoal/agent');
      const isChanged = await restoreHosts(runOptions(flags));
      process.stdout.write(
        isChanged ? "Restored Shoal's lines in /etc/hosts.\n" : '/etc/hosts is unchanged.\n',
      );
    });
}
