import { readFile, stat } from 'node:fs/promises';
import {
  type ActionSummary,
  longestActionMs,
  messageOf,
  type OperationInput,
  ShoalError,
} from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';

/** As base64, it must fit into a request. */
const largestFileMiB = 2.5;

interface Flags {
  readonly node?: string;
  readonly file?: string;
  readonly yes?: boolean;
}

/** `shoal service run`. */
export function addServiceRunCommand(service: Command): void {
  service
    .command('run')
    .argument('<name>', 'The name of the service')
    .argument('[action]', 'The action to run; leave it out to list the actions')
    .argument('[name=value...]', 'The parameters of the action')
    .description("Run one of a service's actions, such as a switchover, or list its actions")
    .option('--node <name>', 'Run it on this node (default: one that suits the action)')
    .option('--file <path>', `Upload this file for the action (at most ${largestFileMiB} MiB)`)
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(run));
}

async function run(
  context: CommandContext,
  name: string,
  wanted: string | undefined,
  words: string[],
  flags: Flags,
): Promise<void> {
  const { actions = [] } = await context.withClient((client) => client.call('service.get', { name }));
  if (wanted === undefined)
    return context.show(
      actions,
      () => actions.map(actionText).join('') || `The blueprint of ${name} has no actions.\n`,
    );
  const { node, file, yes = false } = flags;
  const parameters = Object.fromEntries(
    words.map((word) => (word.includes('=') ? word.split(/=(.*)/s, 2) : [word, 'true'])),
  );
  const input = {
    name,
    action: wanted,
    parameters,
    ...(node && { node }),
    ...(file && { file: await upload(file) }),
  };
  const call = (more: Partial<OperationInput<'service.run'>>) => {
    const waiting = setTimeout(() => context.note('Waiting for the action to end ...'), 3000);
    return context
      .withClient((client) => client.call('service.run', { ...input, ...more }), {
        timeoutMs: longestActionMs + 60_000,
      })
      .finally(() => clearTimeout(waiting));
  };
  const { confirm: question, previews } = actions.find((one) => one.name === wanted) ?? {};
  const preview = previews && !yes ? await call({}) : undefined;
  if (preview !== undefined) context.note(lines(preview.output).trimEnd());
  if (question !== undefined && !yes) await confirm(`${printable(question)}. Continue?`);
  const result = await call({ confirmed: true, ...(preview && { node: preview.node }) });
  context.show(result, ({ output }) => lines(output));
  context.progress(() => `Done on ${result.node} in ${(result.durationMs / 1000).toFixed(1)} s.\n`);
}

const lines = (text: string): string =>
  text === '' ? '' : `${text.split('\n').map(printable).join('\n')}\n`;

function actionText({ name, description, parameters = [], role, node }: ActionSummary): string {
  const needs = [role === 'admin' && 'for administrators', node === 'named' && 'needs --node'].filter(
    Boolean,
  );
  const given = parameters.map(({ name: key, type, required, description: about }) => {
    const form = type === 'file' ? '--file PATH' : type === 'flag' ? key : `${key}=VALUE`;
    return `  ${(required ? form : `[${form}]`).padEnd(18)} ${about}`;
  });
  return lines(
    [`${name.padEnd(20)} ${description}${needs.length > 0 ? ` (${needs.join(', ')})` : ''}`, ...given].join(
      '\n',
    ),
  );
}

async function upload(path: string): Promise<string> {
  try {
    if ((await stat(path)).size <= largestFileMiB * 2 ** 20) return await readFile(path, 'base64');
  } catch (cause) {
    throw new ShoalError('action-parameter-invalid', `Can't read ${path}: ${messageOf(cause)}`, { cause });
  }
  throw new ShoalError('file-too-large', `${path} is larger than ${largestFileMiB} MiB`, {
    hint: "Compress it if the action allows that, or use the service's command on a node.",
  });
}
