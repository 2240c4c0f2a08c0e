import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { listed, parseSpec, ShoalError, setInYaml } from '@shoal/common';
import { servicesOf, type Texts } from '@shoal/common/answers';
import { type Addition, type Recipe, recipes } from '@shoal/common/recipes';
import { Argument, type Command } from 'commander';
import {
  type Answered,
  type AnswerFlags,
  answer,
  type Run,
  uploadPath,
  withUpload,
} from '../../tasks/init/answer.js';
import { canAsk } from '../../tasks/init/interview.js';
import { collectSettings, settingLines } from '../../tasks/init/settings.js';
import { emptyStart, findStart } from '../../tasks/init/start.js';
import { fileExists, writeNewFile } from '../../tasks/license/files.js';
import type { Release } from '../../tasks/uploads/pack-release.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect } from '../../terminal/output/arguments.js';
import { confirm } from '../../terminal/output/confirm.js';
import { warningText } from '../../terminal/output/text.js';
import { upload, withRelease } from './upload.js';

interface Flags extends AnswerFlags {
  readonly cluster?: string;
  readonly output: string;
  readonly replaceSecrets?: boolean;
}

/** They are usually from an earlier run, but someone may have stored them for later. */
async function confirmReplacing({ context, cluster }: Run, { passwords }: Addition): Promise<void> {
  const stored = Object.keys(passwords).filter((name) => cluster?.secrets.includes(name));
  if (stored.length === 0) return;
  const found = `These secrets exist already, but no service uses them: ${listed(stored, 10)}`;
  if (canAsk(context)) return confirm(`${found}. Replace their values?`);
  throw new ShoalError('secret-exists', found, { hint: 'Add --replace-secrets, or choose another --name.' });
}

async function storeSecrets({ context }: Run, { passwords }: Addition, file: string): Promise<void> {
  try {
    await context.withClient(async (client) => {
      for (const [name, value] of Object.entries(passwords)) await client.call('secret.set', { name, value });
    });
  } catch (thrown) {
    // Then the command can be repeated.
    await rm(file);
    throw thrown;
  }
}

function nextSteps(
  { cluster }: Run,
  file: string,
  secrets: readonly string[],
  pending: readonly string[],
): string {
  return [
    ...(cluster && secrets.length > 0 ? [`Stored as secrets: ${secrets.join(', ')}`] : []),
    'Edit it as you like, then:',
    ...pending.map((command) => `  ${command}`),
    `  shoal plan ${file}    Preview the changes`,
    cluster?.followsGit
      ? 'This cluster follows Git, so commit the changes there. Applying the file would pause following.'
      : `  shoal apply ${file}   Apply them`,
  ].join('\n');
}

async function write(run: Run, answered: Answered, flags: Flags, release?: Release): Promise<void> {
  const { context, recipe, around, cluster } = run;
  const { output: file } = flags;
  const reference = release ? `${release.name}@sha256:${release.sha256}` : '';
  const addition = recipe.add(withUpload(answered, reference), around);
  const edited = setInYaml(run.text, addition.edits);
  if (edited === undefined)
    throw new ShoalError('spec-edit-blocked', "YAML anchors in the cluster's spec prevent adding to it", {
      hint: 'Write the recipe alone with --cluster NAME, and copy it into your spec.',
    });
  const all = Object.keys(parseSpec(edited.text, file).services);
  const secrets = Object.keys(addition.passwords);
  if (!flags.replaceSecrets) await confirmReplacing(run, addition);
  if (cluster && release) await upload(context, release);
  await writeNewFile(file, edited.text, 0o644, '--output');
  if (cluster) await storeSecrets(run, addition, file);
  const uploads = release ? [`shoal upload add ${release.service} PATH`] : [];
  const pending = cluster ? [] : [...uploads, ...secrets.map((name) => `shoal secret set ${name}`)];
  const warnings = [recipe.prerequisite ?? [], addition.notes, answered.notes].flat();
  for (const warning of warnings) context.progress((paint) => `${warningText(warning, paint)}\n`);
  const { added: services, shared } = servicesOf(addition);
  const kept = all.length > services.length ? ", beside the cluster's present services" : '';
  const sharing = shared.length > 0 ? ` It shares ${shared.join(' and ')}.` : '';
  context.show(
    { file, services, shared, secrets, pending, warnings },
    () =>
      `Wrote ${file} with ${services.join(', ')}${kept}.${sharing}\n${nextSteps(run, file, secrets, pending)}\n`,
  );
}

async function init(
  context: CommandContext,
  id: string,
  given: Texts | undefined,
  flags: Flags,
): Promise<void> {
  const recipe = recipes.find((one) => one.id === id) as Recipe;
  const run = { ...(await findStart(context, flags.cluster)), context, recipe };
  const checkOutput = () => {
    if (existsSync(flags.output)) throw fileExists(flags.output, '--output');
  };
  const answered = await answer(run, given ?? {}, flags, checkOutput);
  checkOutput();
  const path = uploadPath(answered);
  if (path === undefined) return write(run, answered, flags);
  await withRelease(context, { service: answered.name, path }, (release) =>
    write(run, answered, flags, release),
  );
}

function recipesText(): string {
  const { around } = emptyStart();
  return recipes
    .flatMap((one) => [`\n${one.id}: ${one.description}`, ...settingLines(one.questions(around))])
    .join('\n');
}

/** `shoal init`. */
export function addInitCommand(program: Command): void {
  program
    .command('init')
    .description(
      "Write a spec file from a recipe, a template for a common setup. In a terminal, the command asks for missing settings. If it can reach a controller, it includes the cluster's name and existing services in the file, and stores your build and secrets on the controller. It applies nothing, and never overwrites a file.",
    )
    .addArgument(
      new Argument('[recipe]', 'What to set up').choices(recipes.map(({ id }) => id)).default('https-site'),
    )
    .argument('[setting=value...]', 'The settings of the recipe, as listed below', collectSettings)
    .option('--name <name>', 'The name of the main service; it is also the prefix of the other names')
    .option('--nodes <names>', 'The nodes that run the service: all, or names separated by commas', collect)
    .option(
      '--secret <variables>',
      "Store these variables from environment=FILE as secrets, even though they don't look like secrets",
      collect,
    )
    .option(
      '--plain <variables>',
      'Write these variables into the spec, although they look like secrets',
      collect,
    )
    .option('--replace-secrets', 'Replace unused secrets of the same names, such as those of an earlier run')
    .option(
      '--cluster <name>',
      'Write the spec for the cluster with this name, without contacting a controller',
    )
    .option('-o, --output <file>', 'The file to write', 'cluster.yaml')
    .addHelpText('after', recipesText)
    .action(action(init));
}
