import { writeFile } from 'node:fs/promises';
import {
  type AdoptableProgram,
  type AdoptionPlan,
  adoptablePrograms,
  messageOf,
  ShoalError,
} from '@shoal/common';
import { Argument, type Command, Option } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { diffText } from '../../terminal/output/changes.js';
import { confirm } from '../../terminal/output/confirm.js';
import { warningLines } from '../../terminal/output/plan.js';
import { type Palette, printable } from '../../terminal/output/text.js';
import { followApplied } from '../changes/applied.js';
import { commitOnce } from '../changes/commit-once.js';

interface AdoptFlags {
  readonly yes?: boolean;
  readonly output?: string;
  readonly reason?: string;
  readonly detach?: boolean;
}

/** Time limit for reading the node and its dry run, in ms. */
const timeoutMs = 180_000;

function proposalText({ node, programs, text, differences, warnings }: AdoptionPlan, paint: Palette): string {
  if (programs.length === 0) return `Nothing to adopt: Shoal already manages what it found on ${node}.\n`;
  const lines = [
    ...programs.flatMap(({ unit, service, joins, files, secrets }) => [
      `${unit} ${joins ? 'has the same configuration as, and joins,' : 'becomes'} the service ${service}:`,
      ...files.map((path) => `  file    ${path}`),
      ...secrets.map((name) => `  secret  ${name}`),
    ]),
    '',
    `On ${node}:`,
    ...differences.flatMap((difference) => difference.split('\n').map((line) => `  ${line}`)),
  ];
  return `${diffText(text, paint)}\n${lines.map(printable).join('\n')}\n${warningLines(warnings, paint)}`;
}

async function writeSpec(path: string, spec: string): Promise<void> {
  await writeFile(path, spec, { flag: 'wx', mode: 0o600 }).catch((thrown: NodeJS.ErrnoException) => {
    const reason = thrown.code === 'EEXIST' ? 'it already exists' : messageOf(thrown);
    throw new ShoalError('adoption-output-unwritable', `Can't write ${path}: ${reason}`, {
      hint: 'Choose another file for --output.',
    });
  });
}

async function adopt(
  context: CommandContext,
  node: string,
  program: AdoptableProgram | undefined,
  flags: AdoptFlags,
): Promise<void> {
  const target = { node, ...(program === undefined ? {} : { program }) };
  context.progress(() => `Reading the configuration on ${printable(node)} ...\n`);
  const plan = await context.withClient((client) => client.call('adoption.plan', target), { timeoutMs });
  const isEmpty = plan.programs.length === 0;
  // With --json there is one result: the proposal, or else the rollout.
  if (isEmpty || !(context.json && flags.yes)) context.show(plan, () => proposalText(plan, context.paint));
  if (isEmpty) return;
  const input = { ...target, specHash: plan.specHash, reason: flags.reason ?? '' };
  if (flags.output !== undefined) {
    await writeSpec(flags.output, plan.spec);
    if (plan.programs.some(({ secrets }) => secrets.length > 0)) {
      await context.withClient((client) => client.call('adoption.apply', { ...input, secretsOnly: true }), {
        timeoutMs,
      });
      context.progress(() => 'The secrets are stored.\n');
    }
    return context.progress(() => `Wrote the spec. To adopt: shoal apply ${flags.output}\n`);
  }
  if (!flags.yes) {
    if (context.json || !process.stdin.isTTY)
      return context.progress(() => 'Nothing was changed. To adopt, add --yes.\n');
    await confirm('Every user of Shoal can read the spec. Adopt?');
  }
  await context.withClient(
    async (client) => {
      const applied = await commitOnce(context, client, {
        send: () => client.call('adoption.apply', input),
        specHash: async () => plan.specHash,
      });
      await followApplied(context, client, applied, flags);
    },
    { timeoutMs },
  );
  context.progress(() => 'Update your copy of the spec: shoal revision show > cluster.yaml\n');
}

/** `shoal host adopt`. */
export function addHostAdoptCommand(host: Command): void {
  host
    .command('adopt')
    .argument('<node>', 'The node on which the program runs')
    .addArgument(new Argument('[program]', 'Adopt only this program').choices(adoptablePrograms))
    .summary('Take over the nginx, HAProxy or KrakenD that runs on a node')
    .description(
      'Read the configuration of a running nginx, HAProxy or KrakenD, propose a spec, and take it over without a restart. Without confirmation, nothing changes.',
    )
    .option('-y, --yes', 'Adopt without asking')
    .addOption(
      new Option(
        '--output <file>',
        "Write the spec to a new file and store its secrets, but don't apply it",
      ).conflicts(['yes', 'reason', 'detach']),
    )
    .option('--reason <text>', 'Record why you make this change; the text is stored with the revision')
    .option('--detach', "Don't wait for the rollout to end")
    .action(action(adopt));
}
