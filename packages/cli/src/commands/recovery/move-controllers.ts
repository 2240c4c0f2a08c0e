import { formatBytes, type OperationOutput } from '@shoal/common';
import type { AddResult, MigrateOptions, MigrateResult } from '@shoal/controller';
import { type Command, Option } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { readToken } from '../../terminal/output/read-secret.js';
import { localTime } from '../../terminal/output/text.js';
import { addRunFlags, localUser, type RunFlags, runOptions } from '../base/run-flags.js';

const configFile = '/etc/shoal/controller.yaml';
const startIt = 'Start the controller: systemctl start shoal-controller';
/** Gigabytes of history may cross a slow link. */
const removalTimeoutMs = 6 * 3_600_000;
const progressEveryMs = 2000;

const lines = (...all: (string | false)[]): string => `${all.filter(Boolean).join('\n')}\n`;

function migratedText({ to, prefix, copied, replaced }: MigrateResult): string {
  return lines(
    copied === null
      ? 'An earlier run copied and compared the data.'
      : `All ${copied.keys} keys (${formatBytes(copied.bytes)}) are equal in both stores.`,
    to === 'etcd'
      ? `The cluster is now in etcd, under ${prefix}`
      : `The cluster is now in the embedded store, and "store" was removed from the configuration file.
Its former data stays in etcd, where no controller will use it. To delete it: etcdctl del --prefix ${prefix}`,
    replaced !== null && `The former store is kept in ${replaced}`,
    startIt,
  );
}

async function migrate(
  context: CommandContext,
  flags: RunFlags & Pick<MigrateOptions, 'to' | 'force'>,
): Promise<void> {
  const { migrateCluster } = await import('@shoal/controller');
  let shownAt = performance.now();
  const result = await migrateCluster({
    ...runOptions(flags),
    to: flags.to,
    force: flags.force === true,
    by: localUser(),
    progress(step, done, total) {
      if (done < total && performance.now() - shownAt < progressEveryMs) return;
      shownAt = performance.now();
      context.progress(() => `${step === 'copy' ? 'Copied' : 'Compared'} ${done} of ${total} keys\n`);
    },
  });
  context.show(result, migratedText);
}

async function createToken(context: CommandContext): Promise<void> {
  const made = await context.withClient((client) => client.call('controller.token', {}));
  context.show(made, ({ token }) => `${token}\n`);
  context.progress(() =>
    lines(
      `Valid for one host until ${localTime(made.expiresAt)}. Keep it secret: it gives access to the cluster's keys.`,
      `On the new host, run this and paste the token: shoal controller add ${made.addresses[0] ?? 'HOST'}`,
    ),
  );
}

function addedText({ name, cluster, configFile, written, kept, replaced, running }: AddResult): string {
  return lines(
    `This host is now controller ${name} of cluster ${cluster}. Its former data is kept in ${replaced}`,
    written.length > 0 && `Written to ${configFile}: ${written.join(', ')}`,
    kept.length > 0 && `These settings were kept, although the leader has other values: ${kept.join(', ')}`,
    running ? 'The controller has restarted. Check it: shoal controller ls' : startIt,
  );
}

async function add(
  context: CommandContext,
  server: string,
  flags: RunFlags & { tokenFile?: string; name?: string; force?: boolean },
): Promise<void> {
  const token = await readToken(flags.tokenFile);
  const { addController } = await import('@shoal/controller');
  const set = { ...flags.set, ...(flags.name === undefined ? {} : { name: flags.name }) };
  context.progress(() => 'Joining the cluster ...\n');
  context.show(
    await addController({ ...runOptions({ ...flags, set }), server, token, force: flags.force === true }),
    addedText,
  );
}

function removedText({ name, leader, historyBytes }: OperationOutput<'controller.remove'>): string {
  return lines(
    historyBytes === null
      ? `Removed ${name}, without its logs and metrics.`
      : `Removed ${name}. Its logs and metrics (${formatBytes(historyBytes)}) are now on ${leader}.`,
    'Its host still has secrets.key, the backup key, the metrics token, admin credentials and its history.',
    'There, run "systemctl disable --now shoal-controller" and erase the data directory.',
    'Then end its access to etcd, and run: shoal controller rotate-credentials',
  );
}

async function remove(
  context: CommandContext,
  name: string,
  flags: { force?: boolean; yes?: boolean },
): Promise<void> {
  if (flags.yes !== true) await confirm(`Remove controller ${name} from the cluster?`);
  context.progress(() => `Removing ${name}. Copying its logs and metrics can take a while ...\n`);
  const input = { name, force: flags.force === true };
  context.show(
    await context.withClient((client) => client.call('controller.remove', input), {
      timeoutMs: removalTimeoutMs,
    }),
    removedText,
  );
}

/** `shoal controller migrate|token|add|rm`. */
export function addMoveCommands(controller: Command): void {
  addRunFlags(controller.command('migrate'), configFile)
    .description(
      "Move the controller's data from its embedded store to etcd, or back. Run it on the controller's host while the controller is stopped. The setting store.etcd in controller.yaml names the etcd.",
    )
    .addOption(
      new Option('--to <store>', 'The store to move the data to')
        .choices(['etcd', 'embedded'])
        .makeOptionMandatory(),
    )
    .option(
      '--force',
      'Move to the embedded store even if that leaves the logs and metrics of the other controllers behind',
    )
    .action(action(migrate));
  controller
    .command('token')
    .description('Create a token for "shoal controller add", valid for one host and 15 minutes')
    .action(action(createToken));
  addRunFlags(controller.command('add'), configFile)
    .description('Set up this host as another controller, with a token from "shoal controller token"')
    .argument('<address>', 'Any controller of the cluster: HOST or HOST:PORT')
    .option('--token-file <file>', 'Read the token from this file (default: ask, or read standard input)')
    .option('--name <name>', 'Give the new controller this name (default: the host name)')
    .option('--force', 'Replace a cluster that this host already manages')
    .action(action(add));
  controller
    .command('rm')
    .argument('<controller>', 'The name of the controller, from "shoal controller ls"')
    .description('Remove a controller from the cluster, after copying its logs and metrics to the leader')
    .option('--force', "Remove it even if its logs and metrics can't be copied")
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(remove));
}
