import { readFile, stat } from 'node:fs/promises';
import {
  type ActionRunView,
  type ActionSummary,
  formatBytes,
  hasStream,
  longestActionMs,
  messageOf,
  type OperationInput,
  ShoalError,
} from '@shoal/common';
import type { Command } from 'commander';
import type { LocalEnds } from '../../tasks/actions/exchange.js';
import { withInput, withOutput } from '../../tasks/actions/local-files.js';
import { streamAction } from '../../tasks/actions/stream-action.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';
import { withProgressLine } from '../../terminal/progress-line.js';

/** As base64, it must fit into a request. */
const largestFileMiB = 2.5;

type Request = OperationInput<'service.run'>;

interface Flags {
  readonly node?: string;
  readonly file?: string;
  readonly output?: string;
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
    .option('--file <path>', 'Send this file to the action')
    .option('--output <path>', "Save the action's output, such as a dump, as this new file")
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
  const declared = actions.find((one) => one.name === wanted);
  if (declared !== undefined) checkFiles(declared, flags);
  const parameters = Object.fromEntries(
    words.map((word) => (word.includes('=') ? word.split(/=(.*)/s, 2) : [word, 'true'])),
  );
  const input = {
    name,
    action: wanted,
    parameters,
    ...(node && { node }),
    ...(file && declared && declared.input === undefined && { file: await upload(file) }),
  };
  const call = (more: Partial<Request>) =>
    declared && hasStream(declared)
      ? runWithFiles(context, { ...input, ...more }, declared, flags)
      : runAndWait(context, { ...input, ...more });
  const { confirm: question, previews } = declared ?? {};
  let result = previews && !yes ? await call({}) : undefined;
  if (result?.isPreview !== false) {
    if (result !== undefined) context.note(lines(result.output).trimEnd());
    if (result !== undefined && declared?.input !== undefined) await requireRereadable(file ?? '');
    if (question !== undefined && !yes) await confirm(`${printable(question)}. Continue?`);
    result = await call({ confirmed: true, ...(result && { node: result.node }) });
  }
  const done = `Done on ${result.node} in ${(result.durationMs / 1000).toFixed(1)} s.\n`;
  const text = lines(result.output);
  if (flags.output === '-') context.progress(() => text);
  else context.show(result, () => text);
  context.progress(() => done);
}

function runAndWait(context: CommandContext, request: Request): Promise<ActionRunView> {
  const waiting = setTimeout(() => context.note('Waiting for the action to end ...'), 3000);
  return context
    .withClient((client) => client.call('service.run', request), { timeoutMs: longestActionMs + 60_000 })
    .finally(() => clearTimeout(waiting));
}

function runWithFiles(
  context: CommandContext,
  request: Request,
  { input: takesInput }: ActionSummary,
  { file, output }: Flags,
): Promise<ActionRunView> {
  const stream = (ends: Pick<LocalEnds, 'input' | 'write'>) =>
    withProgressLine(
      context,
      (bytes) => `transferred ${formatBytes(bytes)}`,
      (report) =>
        context.withClient((client) =>
          streamAction(client, request, {
            ...ends,
            onProgress: (bytes) => report(bytes, 0),
            signal: context.interrupted,
          }),
        ),
    );
  const receive = (input?: LocalEnds['input']) =>
    output === undefined ? stream({ input }) : withOutput(output, (write) => stream({ input, write }));
  return takesInput === undefined || file === undefined ? receive() : withInput(file, receive);
}

function checkFiles({ name, input, output }: ActionSummary, flags: Flags): void {
  const invalid = (text: string) => new ShoalError('action-parameter-invalid', `Action ${name}: ${text}`);
  if (input !== undefined && !flags.file) throw invalid(`missing --file PATH: ${input}`);
  if (output !== undefined && !flags.output) throw invalid(`missing --output PATH: ${output}`);
  if (output === undefined && flags.output !== undefined) throw invalid('it has no output to save');
  if (flags.output === '-' && process.stdout.isTTY) throw invalid('--output - needs a pipe or a redirection');
}

/** The preview has used up the start of a pipe. */
async function requireRereadable(path: string): Promise<void> {
  if (path !== '-' && (await stat(path)).isFile()) return;
  throw new ShoalError('confirmation-impossible', "Confirmation is needed, but a pipe can't be read twice", {
    hint: 'To confirm in advance, add --yes.',
  });
}

const lines = (text: string): string =>
  text === '' ? '' : `${text.split('\n').map(printable).join('\n')}\n`;

function actionText(summary: ActionSummary): string {
  const { name, description, parameters = [], role, node, input, output } = summary;
  const needs = [role === 'admin' && 'for administrators', node === 'named' && 'needs --node'].filter(
    Boolean,
  );
  const given = parameters.map(({ name: key, type, required, description: about }) => {
    const form = type === 'file' ? '--file PATH' : type === 'flag' ? key : `${key}=VALUE`;
    return `  ${(required ? form : `[${form}]`).padEnd(18)} ${about}`;
  });
  if (input !== undefined) given.push(`  ${'--file PATH'.padEnd(18)} ${input}`);
  if (output !== undefined) given.push(`  ${'--output PATH'.padEnd(18)} ${output}`);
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
