import { decodeText, type GitSourceView, type OperationInput, ShoalError } from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { readStart } from '../../tasks/hosts/options.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect } from '../../terminal/output/arguments.js';
import { confirm } from '../../terminal/output/confirm.js';
import { commitText, gitSourceText } from '../../terminal/output/git.js';
import { readToken } from '../../terminal/output/read-secret.js';
import { printable } from '../../terminal/output/text.js';
import {
  addProgramRightsOptions,
  type RightsOptions,
  replaceScopeOption,
  rightsFrom,
} from '../people/rights-options.js';

type FollowInput = OperationInput<'git.follow'>;

interface FollowFlags
  extends RightsOptions,
    Pick<FollowInput, 'branch' | 'folder' | 'interval' | 'hostKey' | 'user'> {
  readonly env?: string;
  readonly tokenFile?: string;
  readonly caFile?: string;
  readonly signers?: string | false;
}

/** Some operations wait for two fetches. */
const patient = { timeoutMs: 60_000 };

async function showSource(
  context: CommandContext,
  call: (client: ControllerClient) => Promise<GitSourceView>,
): Promise<GitSourceView> {
  const source = await context.withClient(call, patient);
  context.show(source, (view) => gitSourceText(view, context.paint));
  return source;
}

const readText = async (file: string): Promise<string> => decodeText(await readStart(file, 400_000), file);

/** An empty file must not mean "none": that would turn a check off. */
async function filled(file: string, read: Promise<string>): Promise<string> {
  const text = await read;
  if (text.trim() === '') throw new ShoalError('git-source-invalid', `${file} is empty`);
  return text;
}

async function followInput(
  url: string | undefined,
  flags: FollowFlags,
  hasRole: boolean,
): Promise<FollowInput> {
  const { branch, folder, env: environment, interval, hostKey, user, tokenFile, caFile, signers } = flags;
  const input = {
    ...{ url, branch, folder, environment, interval, hostKey, user },
    ...rightsFrom(flags),
    replaceScope: flags.replaceScope,
    role: hasRole ? flags.role : undefined,
    token: tokenFile && (await filled(tokenFile, readToken(tokenFile === '-' ? undefined : tokenFile))),
    ca: caFile && (await filled(caFile, readText(caFile))),
    signers:
      typeof signers === 'string'
        ? await filled(signers, readText(signers))
        : signers === false
          ? ''
          : undefined,
  };
  return Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined));
}

/** On a terminal, it asks about a host key that no flag confirms. */
async function follow(client: ControllerClient, input: FollowInput): Promise<GitSourceView> {
  try {
    return await client.call('git.follow', input);
  } catch (thrown) {
    const isUnconfirmed = ShoalError.from(thrown).reason === 'git-host-key-unconfirmed';
    if (!isUnconfirmed || input.hostKey || input.url === undefined || !process.stdin.isTTY) throw thrown;
    const [key] = (await client.call('git.scan', { url: input.url })).keys;
    if (key === undefined) throw thrown;
    await confirm(
      `The server's host key is ${key.fingerprint} (${key.type}). Is it the one that its operator publishes?`,
    );
    return client.call('git.follow', { ...input, hostKey: key.fingerprint });
  }
}

function addFollowCommand(git: Command): void {
  const command = git
    .command('follow')
    .argument('[url]', "The repository's SSH or HTTPS address; required the first time")
    .description(
      'Let the controller apply each new commit of a Git branch. To change a setting later, run the command again with only that flag: the other settings are kept.',
    )
    .option('--branch <name>', 'Follow this branch (initial default: main)')
    .option('--folder <path>', "Read the spec from this folder (initial default: the repository's root)")
    .option('--env <name>', 'Use the overlay environments/NAME.yaml')
    .option('--interval <duration>', 'Time between two fetches: 1s to 1d (initial default: 1m)')
    .option('--host-key <fingerprint>', 'With SSH, accept only this key of the server: SHA256:...')
    .option('--token-file <file>', 'With HTTPS, log in with the token in this file; - asks for it')
    .option('--user <name>', 'With HTTPS, the user name to send with the token (initial default: git)')
    .option('--ca-file <file>', 'With HTTPS, also trust this CA')
    .option(
      '--signers <file>',
      'Apply a commit only if it is signed by one of the public SSH or OpenPGP keys in this file',
    )
    .addOption(new Option('--no-signers', 'Stop requiring signatures'));
  addProgramRightsOptions(command, 'operator')
    .addOption(replaceScopeOption())
    .action(
      action(async (context, url: string | undefined, flags: FollowFlags) => {
        const hasRole = command.getOptionValueSource('role') === 'cli';
        const input = await followInput(url, flags, hasRole);
        await showSource(context, (client) => follow(client, input));
      }),
    );
}

function addCommitCommands(git: Command): void {
  git
    .command('sync')
    .description('Fetch the branch now, instead of at the next poll; fails if the fetch does')
    .action(
      action(async (context) => {
        const { problem } = await showSource(context, (client) => client.call('git.sync', {}));
        if (problem !== null) throw new ShoalError('git-not-fetched', "The branch can't be fetched");
      }),
    );
  git
    .command('approve')
    .argument('<commit>', 'The hash of the commit, from "shoal git status"')
    .description(
      'Approve a waiting commit, so that it is applied. If a rollout is in progress, the commit replaces it.',
    )
    .action(
      action(async (context, commit: string) => {
        await showSource(context, (client) => client.call('git.approve', { commit }));
      }),
    );
  git
    .command('retry')
    .description('Apply the newest commit again: after a failure, or to roll out a new secret or image')
    .option(
      '--accept <paths>',
      'Let URLs at and below these paths disappear or redirect, which otherwise fails the rollout',
      collect,
    )
    .action(
      action(async (context, flags: OperationInput<'git.retry'>) => {
        await showSource(context, (client) => client.call('git.retry', flags));
      }),
    );
}

function addPauseCommands(git: Command): void {
  git
    .command('pause')
    .description(
      'Stop applying new commits until "shoal git resume". A manual change, such as "shoal apply", has the same effect.',
    )
    .action(
      action(async (context) => void (await showSource(context, (client) => client.call('git.pause', {})))),
    );
  git
    .command('patch')
    .description(
      'Print the changes that were made outside Git as a patch. Pipe it to "git apply" in the root of the repository.',
    )
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('git.patch', {}), patient);
        context.show(answer, ({ patch }) => patch);
        if (context.json) return;
        const { patch, missing, commit } = answer;
        if (patch !== '') context.note(`The patch applies to ${commitText(commit)}.`);
        else if (missing.length === 0) context.note('The branch lacks no change of the spec.');
        for (const text of missing) context.note(`Not in the patch, edit the files: ${printable(text)}`);
      }),
    );
  git
    .command('resume')
    .description(
      'Apply new commits again after a pause. Fails if the cluster has manual changes that the branch lacks: commit them with the help of "shoal git patch", or add --discard.',
    )
    .option('--discard', 'Discard the manual changes, and apply what is in the branch')
    .action(
      action(async (context, flags: OperationInput<'git.resume'>) => {
        await showSource(context, (client) => client.call('git.resume', flags));
      }),
    );
}

/** `shoal git ...`. */
export function addGitCommands(program: Command): void {
  const git = program.command('git').description('Follow a Git branch, and apply its commits');
  addFollowCommand(git);
  git
    .command('status')
    .description('Show which commit is applied, and why a newer one is waiting')
    .action(
      action(async (context) => {
        const answer = await context.withClient((client) => client.call('git.get', {}));
        const none = "The cluster doesn't follow a Git branch. Choose one: shoal git follow URL\n";
        context.show(answer, ({ source }) => (source === null ? none : gitSourceText(source, context.paint)));
      }),
    );
  addCommitCommands(git);
  addPauseCommands(git);
  git
    .command('webhook')
    .description(
      "Print the webhook's URL and a new secret, to enter on your Git server. The previous secret stops working.",
    )
    .action(
      action(async (context) => {
        const created = await context.withClient((client) => client.call('git.create-webhook', {}));
        context.show(created, ({ secret }) => `${secret}\n`);
        if (context.json) return;
        context.note(
          `On the Git server, add a webhook for pushes with this secret and the URL ${created.url}`,
        );
        context.note(
          'The Git server must reach that address and trust its certificate: see http.listen and http.publicUrl in controller.yaml.',
        );
      }),
    );
  git
    .command('unfollow')
    .description('Stop following the branch, and delete the deploy key. Services keep running unchanged.')
    .action(
      action(async (context) => {
        const removed = await context.withClient((client) => client.call('git.unfollow', {}));
        context.show(removed, ({ url }) => `no longer following ${url}\n`);
      }),
    );
}
