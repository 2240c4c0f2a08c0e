import { access, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type BlueprintList, type Finding, formatProblem, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { findingLine, lint, readFiles } from '../../tasks/blueprint/lint.js';
import { skeleton } from '../../tasks/blueprint/skeleton.js';
import { blueprintTable, blueprintText } from '../../tasks/blueprint/text.js';
import { action, type CommandContext } from '../../terminal/context.js';

function names({ blueprints }: BlueprintList): string {
  const all = blueprints.flatMap((b) => [...(b.newest ? [b.name] : []), `${b.name}@${b.version}`]);
  return all.map((name) => `${name}\n`).join('');
}

async function list(context: CommandContext, flags: { names?: boolean }): Promise<void> {
  const answer = await context.withClient((client) => client.call('blueprint.list', {}));
  if (flags.names === true && !context.json) return context.print(names(answer));
  context.show(answer, ({ blueprints }) => blueprintTable(blueprints));
  if (context.json || answer.problems.length === 0) return;
  context.note('No spec can be applied until these problems are fixed:');
  for (const problem of answer.problems) context.note(formatProblem(problem));
}

function countOf(findings: readonly Finding[], severity: Finding['severity']): number {
  return findings.filter((finding) => finding.severity === severity).length;
}

/** Checks each path. Errors end with exit code 2, like invalid input. */
async function lintPaths(
  context: CommandContext,
  paths: readonly string[],
  flags: { strict?: boolean },
): Promise<void> {
  const findings: Finding[] = [];
  for (const path of paths) findings.push(...(await lint(await readFiles(path))));
  const errors = countOf(findings, 'error');
  const warnings = countOf(findings, 'warning');
  context.show({ findings, errors, warnings }, () =>
    findings.map((finding) => `${findingLine(finding)}\n`).join(''),
  );
  if (!context.json)
    context.note(`${paths.join(', ')}: ${counted(errors, 'error')}, ${counted(warnings, 'warning')}`);
  if (errors > 0 || (flags.strict === true && warnings > 0)) process.exitCode = 2;
}

function counted(count: number, what: string): string {
  return `${count === 0 ? 'no' : count} ${what}${count === 1 ? '' : 's'}`;
}

async function create(context: CommandContext, path: string): Promise<void> {
  const name = path.split('/').findLast((part) => part !== '') ?? '';
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(name)) {
    const expected = "1 to 63 characters from a-z, 0-9 and '-', starting with a letter";
    throw new ShoalError('blueprint-name-invalid', `Invalid blueprint name "${name}"; expected ${expected}`);
  }
  const isThere = await access(path).then(
    () => true,
    () => false,
  );
  if (isThere) throw new ShoalError('file-exists', `${path} already exists`);
  const files = skeleton(name);
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(path, file)), { recursive: true });
    await writeFile(join(path, file), text, { flag: 'wx' });
  }
  context.show({ name, path, files: Object.keys(files) }, () => `created ${join(path, 'blueprint.yaml')}\n`);
  if (!context.json)
    context.note(`To check it: shoal blueprint lint ${path}. To upload it: shoal blueprint add ${path}`);
}

async function add(context: CommandContext, path: string): Promise<void> {
  const files = await readFiles(path);
  const findings = await lint(files);
  const errors = findings.filter(({ severity }) => severity === 'error');
  if (errors.length > 0) {
    throw new ShoalError('blueprint-invalid', `${path} has ${counted(errors.length, 'error')}`, {
      problems: errors,
    });
  }
  for (const finding of findings) context.note(findingLine(finding));
  const input = { files: Object.fromEntries(files.texts), file: files.place.slice(-500) };
  const answer = await context.withClient((client) => client.call('blueprint.add', input));
  const { name, version } = answer.blueprint;
  context.show(answer, ({ added }) => `${name}@${version} ${added ? 'added' : 'already exists'}\n`);
  if (!context.json && !answer.blueprint.newest)
    context.note(
      `A higher version exists. To use this one, write in the spec: blueprint: ${name}@${version}`,
    );
}

/** `shoal blueprint ls|show|lint|new|add|rm`. Returns the group. */
export function addBlueprintCommands(program: Command): Command {
  const blueprint = program
    .command('blueprint')
    .description('Manage blueprints, the reusable definitions of services');
  blueprint
    .command('ls')
    .description('List blueprints, their origin, and the services that use them')
    .option('--names', 'Print only names, for scripts and completion')
    .action(action(list));
  blueprint
    .command('show')
    .argument('<name>', 'NAME for the newest version, or NAME@VERSION')
    .description("Show a blueprint's parameters and steps")
    .action(
      action(async (context: CommandContext, name: string) => {
        const answer = await context.withClient((client) => client.call('blueprint.get', { name }));
        context.show(answer, blueprintText);
      }),
    );
  blueprint
    .command('lint')
    .argument('<path...>', 'Folders or .tar.gz archives with blueprints')
    .description('Check blueprints for mistakes. Needs no controller. Exits with 2 if there are errors.')
    .option('--strict', 'Exit with 2 if there are warnings, too')
    .action(action(lintPaths));
  blueprint
    .command('new')
    .argument('<path>', "The folder to create; its name becomes the blueprint's name")
    .description('Create a small working blueprint, as a starting point for your own')
    .action(action(create));
  blueprint
    .command('add')
    .argument('<path>', 'A folder or .tar.gz archive with the blueprint')
    .description(
      "Upload a blueprint to the controller. An uploaded version can't be changed, so raise its version number with each change.",
    )
    .action(action(add));
  blueprint
    .command('rm')
    .argument('<name@version>', 'The blueprint and its version, such as shop@1.0.0')
    .description('Remove an uploaded blueprint; fails while the newest revision uses it')
    .action(
      action(async (context: CommandContext, name: string) => {
        const removed = await context.withClient((client) => client.call('blueprint.remove', { name }));
        context.show(removed, (b) => `removed ${b.name}@${b.version}\n`);
      }),
    );
  return blueprint;
}
