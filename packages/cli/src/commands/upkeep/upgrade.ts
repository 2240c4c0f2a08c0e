import { hostname } from 'node:os';
import {
  checkAccepted,
  noPackageKeyWarning,
  packageFileName,
  packageKeysFile,
  parseDuration,
  readPackageKeys,
  ShoalError,
  type StagedPackageView,
  stagedDirectory,
  upgradeSummary,
  version,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { checkCluster } from '../../tasks/upgrade/check-cluster.js';
import { skippedRelease } from '../../tasks/upgrade/cluster-steps.js';
import { followUpgrade } from '../../tasks/upgrade/follow-upgrade.js';
import { receivePackages } from '../../tasks/upgrade/receive-packages.js';
import { stagePackages } from '../../tasks/upgrade/stage-packages.js';
import { planText, stepsText, versionsText } from '../../tasks/upgrade/text.js';
import { uploadPackages } from '../../tasks/upgrade/upload-packages.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { batchSize } from '../../terminal/output/maintenance.js';
import { addUpgradeKeyCommands } from './upgrade-keys.js';
import { type OfferFlags, offerUpdates } from './upgrade-offer.js';
import { addUpgradeUndoCommand } from './upgrade-undo.js';

interface UpgradeFlags extends OfferFlags {
  readonly batch?: number | string;
  /** Seconds. */
  readonly timeout?: number;
  readonly accept?: readonly string[];
  readonly dryRun?: boolean;
  readonly detach?: boolean;
}

const note = `
If the controllers keep their data in etcd, first upgrade them with apt, one by one. Then run this command to
upgrade the agents.`;

function trialSeconds(text: string): number {
  const seconds = Math.ceil(parseDuration(text) / 1000);
  if (seconds >= 20 && seconds <= 3600) return seconds;
  throw new ShoalError('argument-invalid', `--timeout: expected 20s to 1h, found "${text}"`);
}

/** Root on the controller's host copies the files. Anyone else uploads them. */
async function stage(
  context: CommandContext,
  files: readonly string[],
): Promise<{ readonly packages: readonly StagedPackageView[]; readonly isVerified: boolean }> {
  const view = await context.withClient((client) => client.call('upgrade.get', {}));
  if (view.upgrade?.endedAt === null) {
    throw new ShoalError('upgrade-in-progress', "Packages can't be staged during an upgrade", {
      hint: 'Wait for it: shoal upgrade show --follow',
    });
  }
  if (process.getuid?.() === 0 && view.hostname === hostname()) {
    const trusted = await readPackageKeys(packageKeysFile);
    return { packages: await stagePackages(files, stagedDirectory, trusted), isVerified: trusted.length > 0 };
  }
  if (view.acceptsUploads !== true) {
    throw new ShoalError(
      'upgrade-impossible',
      `Only root on the controller's host (${view.hostname}) can stage packages`,
      {
        hint: 'Copy the files there, and run: sudo shoal upgrade add FILE... To allow uploads of signed packages, run there: sudo shoal upgrade key trust FILE',
      },
    );
  }
  const report = (line: string): void => context.progress(() => `${line}\n`);
  const packages = await context.withClient((client) => uploadPackages(client, files, report), {
    timeoutMs: 300_000,
  });
  return { packages, isVerified: true };
}

/** For deploy/debian/shoal/upgrade.sh. */
async function receive(context: CommandContext, listBytes: string): Promise<void> {
  const host = { trusted: await readPackageKeys(packageKeysFile), version };
  const packages = await receivePackages(0, Number(listBytes), stagedDirectory, host);
  context.print(JSON.stringify({ packages: packages.map(({ signature: _signature, ...one }) => one) }));
}

/** `hasFailed`: an error with the upgrade's result follows, so the text leaves it out. */
async function show(context: CommandContext, client: ControllerClient, hasFailed = false): Promise<void> {
  const view = await client.call('upgrade.get', {});
  const { run: newest, others = [] } = await client.call('maintenance.get', {});
  const run = [newest, ...others].find((one) => one?.id === view.upgrade?.run) ?? null;
  context.show({ ...view, run }, () =>
    versionsText(hasFailed ? { ...view, upgrade: null } : view, run, context.paint),
  );
}

/** A controller that is too old wouldn't run the new version's checks. */
async function checkRelease(client: ControllerClient): Promise<void> {
  const skipped = skippedRelease((await client.call('upgrade.get', {})).controller);
  if (skipped) throw new ShoalError('upgrade-impossible', skipped.text);
}

async function follow(
  context: CommandContext,
  client: ControllerClient,
  flags: OfferFlags = { yes: true },
): Promise<void> {
  const ended = await followUpgrade(context, client);
  context.progress(() => '\n');
  await show(context, client, ended.status !== 'succeeded');
  if (ended.status === 'succeeded') return offerUpdates(context, flags);
  if (ended.status === 'aborted') {
    throw new ShoalError('maintenance-aborted', upgradeSummary(ended), {
      hint: 'To continue: shoal upgrade',
    });
  }
  throw new ShoalError('upgrade-failed', upgradeSummary(ended), {
    hint: 'For details, run on the host that failed: journalctl -t shoal-upgrade -t shoal',
  });
}

async function upgrade(context: CommandContext, files: string[], flags: UpgradeFlags): Promise<void> {
  const { batch, timeout, accept = [], dryRun, detach, yes } = flags;
  if (dryRun && files.length > 0) {
    throw new ShoalError('argument-invalid', '--dry-run only works with packages that are already staged', {
      hint: 'Stage them first: shoal upgrade add FILE...',
    });
  }
  if (flags.updateBlueprints && (dryRun || detach))
    throw new ShoalError('argument-invalid', "--update-blueprints doesn't work with --dry-run or --detach");
  await context.withClient(checkRelease);
  if (files.length > 0) await stage(context, files);
  await context.withClient(
    async (client) => {
      const plan = await client.call('upgrade.plan', {});
      for (const warning of plan.warnings ?? []) context.progress(() => `warning: ${warning}\n`);
      if (dryRun) return context.show(plan, planText);
      context.progress(() => `${planText(plan)}\n`);
      if (plan.from === plan.to && plan.nodes.every(({ status }) => status !== 'pending')) {
        if (context.json) await show(context, client);
        else context.print('Nothing to upgrade.\n');
        return offerUpdates(context, flags);
      }
      checkAccepted(plan.steps ?? [], accept);
      if (!yes) await confirm(`Upgrade the cluster to version ${plan.to}?`);
      const started = await client.call('upgrade.start', {
        version: plan.to,
        ...(batch === undefined ? {} : { batch: String(batch) }),
        ...(timeout === undefined ? {} : { timeoutSeconds: timeout }),
        ...(accept.length > 0 && { accept }),
      });
      if (detach) context.show(started, () => 'Started. To watch it: shoal upgrade show --follow\n');
      else await follow(context, client, flags);
    },
    { timeoutMs: 150_000 },
  );
}

/** `shoal upgrade`. */
export function addUpgradeCommands(program: Command): void {
  const command = program
    .command('upgrade')
    .description('Upgrade Shoal on the controller, then on the agents')
    .argument('[file...]', 'The .deb files of the new version (default: those from "shoal upgrade add")')
    .option(
      '--batch <count>',
      'After the first agent, upgrade this many at a time: a number or a share (default: 25%)',
      batchSize,
    )
    .option(
      '--timeout <duration>',
      "Roll back a host if the new version doesn't work within this time (default: 2m)",
      trialSeconds,
    )
    .option(
      '--accept <step>',
      'Upgrade although this step risks data; can be repeated',
      (name: string, earlier: string[] = []) => [...earlier, name],
    )
    .option(
      '--update-blueprints',
      'Afterwards, update the blueprints that have known faults of data or security; this can restart services',
    )
    .option('--dry-run', 'Show the steps, and which hosts would be upgraded, and change nothing')
    .option('--detach', "Don't wait for the upgrade")
    .option('-y, --yes', "Don't ask for confirmation")
    .addHelpText('after', note)
    .action(action(upgrade));
  command
    .command('add')
    .description(
      "Check packages, and store them on the controller for a later upgrade. Only root on the controller's host can add unsigned packages.",
    )
    .argument('<file...>', 'The .deb files of one version, for each architecture in the cluster')
    .action(
      action(async (context, files: string[]) => {
        const { packages, isVerified } = await stage(context, files);
        const lines = packages.map((one) => `${one.sha256}  ${packageFileName(one)}\n`);
        context.show(packages, () => lines.join(''));
        if (!isVerified) context.progress(() => `warning: ${noPackageKeyWarning}\n`);
        context.progress(() => 'Staged. To upgrade the cluster, run "shoal upgrade" or use the console.\n');
      }),
    );
  command
    .command('check')
    .description("Show the steps that concern this cluster in an upgrade to this command's version")
    .action(
      action(async (context) => {
        const steps = await context.withClient(checkCluster);
        context.show({ to: version, steps }, () => stepsText(steps));
      }),
    );
  command
    .command('show')
    .description('Show the versions in the cluster, and the newest upgrade')
    .option('-f, --follow', 'Wait until the upgrade ends')
    .action(
      action((context, flags: { readonly follow?: boolean }) =>
        context.withClient(async (client) => {
          const follows = flags.follow && (await client.call('upgrade.get', {})).upgrade !== null;
          await (follows ? follow : show)(context, client);
        }),
      ),
    );
  command
    .command('receive <bytes>', { hidden: true })
    .description('Stage the packages that the controller sends')
    .action(action(receive));
  addUpgradeUndoCommand(command);
  addUpgradeKeyCommands(command);
}
