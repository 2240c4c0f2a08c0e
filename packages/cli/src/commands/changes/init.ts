import { loadYaml, meantOrKnown, type NodeView, parseSpec, ShoalError, setInYaml } from '@shoal/common';
import {
  type Question,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  recipes,
  shareOneMachine,
  suggestedNodes,
} from '@shoal/common/recipes';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { writeNewFile } from '../../tasks/license/files.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { collect } from '../../terminal/output/arguments.js';

interface Flags {
  readonly name?: string;
  readonly nodes?: readonly string[];
  readonly cluster?: string;
  readonly output: string;
}

type Texts = Readonly<Record<string, string>>;

/** The spec that a recipe is added to. */
interface Start {
  readonly text: string;
  readonly around: RecipeContext;
  readonly nodes: readonly NodeView[];
}

/** The controller's default. */
const defaultCluster = 'shoal';

function emptyStart(cluster: string): Start {
  const spec = { services: {} };
  const around = { spec, secrets: [], certificates: [], isOneMachine: false };
  return { text: loadYaml().stringify({ cluster, ...spec }), around, nodes: [] };
}

/** Starts from the cluster's spec, because applying one without its services would remove them. */
function clusterStart(context: CommandContext): Promise<Start> {
  return context.withClient(async (client) => {
    const [{ spec: text, content: spec }, { nodes }, { secrets }, { certificates }] = await Promise.all([
      client.call('spec.edit', { edits: [] }),
      client.call('node.list', {}),
      client.call('secret.list', {}),
      client.call('certificate.list', {}),
    ]);
    const around = {
      spec,
      secrets: secrets.map(({ name }) => name),
      certificates,
      isOneMachine: shareOneMachine(nodes),
      nodes,
    };
    return { text, around, nodes };
  });
}

async function findStart(context: CommandContext, cluster: string | undefined): Promise<Start> {
  if (cluster !== undefined) return emptyStart(cluster);
  try {
    return await clusterStart(context);
  } catch (thrown) {
    const { code, reason } = ShoalError.from(thrown);
    if (reason !== 'credentials-not-found' && code !== 'unavailable') throw thrown;
    context.progress(
      () =>
        `No controller was reached. If your cluster isn't named ${defaultCluster}, change "cluster" in the file.\n`,
    );
    return emptyStart(defaultCluster);
  }
}

/** Passwords don't belong on a command line, and would have to be stored as secrets. */
function questions(recipe: Recipe, around: RecipeContext): Question[] {
  return recipe.questions(around).filter(({ kind }) => kind !== 'password');
}

function questionLines(asked: readonly Question[]): string {
  return asked
    .map(({ key, label, suggested, isRequired }) => {
      const need = suggested ? ` (default: ${suggested})` : isRequired ? ' (required)' : '';
      return `  ${`${key}=`.padEnd(14)}${label}${need}`;
    })
    .join('\n');
}

/** The given answers and the suggested ones. @throws ShoalError if one is unknown or missing */
function completeAnswers(recipe: Recipe, around: RecipeContext, given: Texts): Texts {
  const asked = questions(recipe, around);
  const keys = asked.map(({ key }) => key);
  const unknown = Object.keys(given).find((key) => !keys.includes(key));
  if (unknown !== undefined)
    throw new ShoalError(
      'argument-invalid',
      `${recipe.id} has no setting "${unknown}"${meantOrKnown(unknown, keys)}`,
    );
  const texts = { ...Object.fromEntries(asked.map(({ key, suggested = '' }) => [key, suggested])), ...given };
  const missing = asked.filter(({ key, isRequired }) => isRequired && !texts[key]);
  if (missing.length === 0) return texts;
  throw new ShoalError(
    'argument-missing',
    `${recipe.id} needs ${missing.map(({ key }) => `${key}=VALUE`).join(' and ')}`,
    {
      hint: missing.map(({ key, label, hint }) => `${key}: ${label}. ${hint}`).join('\n'),
    },
  );
}

function chooseNodes(recipe: Recipe, { nodes }: Start, given: Flags['nodes']): 'all' | readonly string[] {
  if (given !== undefined) return given.join() === 'all' ? 'all' : given;
  if (!recipe.needsNames || nodes.length > 0) return suggestedNodes(recipe, nodes);
  throw new ShoalError('argument-missing', `${recipe.id} needs the names of one or three nodes`, {
    hint: 'Add them, such as --nodes db-1,db-2,db-3',
  });
}

async function init(
  context: CommandContext,
  id: string,
  given: Texts | undefined,
  flags: Flags,
): Promise<void> {
  const recipe = recipes.find((one) => one.id === id) as Recipe;
  const { name = recipe.name, output: file } = flags;
  const start = await findStart(context, flags.cluster);
  const { around } = start;
  const mistake = recipeNameMistake(recipe, name, around);
  if (mistake !== undefined)
    throw new ShoalError('argument-invalid', `The name "${name}" can't be used. ${mistake}`, {
      hint: 'Choose another: --name NAME',
    });
  const texts = completeAnswers(recipe, around, given ?? {});
  const { edits } = recipe.add({ name, nodes: chooseNodes(recipe, start, flags.nodes), texts }, around);
  const edited = setInYaml(start.text, edits);
  if (edited === undefined)
    throw new ShoalError('spec-edit-blocked', "YAML anchors in the cluster's spec prevent adding to it", {
      hint: 'Write the recipe alone with --cluster NAME, and copy it into your spec.',
    });
  const all = Object.keys(parseSpec(edited.text, file).services);
  await writeNewFile(file, edited.text, 0o644, '--output');
  const services = all.filter((one) => !Object.hasOwn(around.spec.services, one));
  const kept = all.length > services.length ? ", beside the cluster's present services" : '';
  context.show(
    { file, services },
    () => `Wrote ${file} with ${services.join(', ')}${kept}.
Edit it as you like, then:
  shoal plan ${file}    Preview the changes
  shoal apply ${file}   Apply them
`,
  );
}

function settings(text: string, earlier: Texts = {}): Texts {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected SETTING=VALUE, such as host=shop.example.');
  return { ...earlier, [text.slice(0, at)]: text.slice(at + 1) };
}

function recipesText(): string {
  const { around } = emptyStart(defaultCluster);
  return recipes
    .map((one) => `\n${one.id}: ${one.description}\n${questionLines(questions(one, around))}`)
    .join('\n');
}

/** `shoal init`. */
export function addInitCommand(program: Command): void {
  program
    .command('init')
    .description(
      "Write a first spec from a recipe. If a controller answers, the file also has the cluster's name and present services. Nothing is applied, and no file is overwritten.",
    )
    .addArgument(
      new Argument('[recipe]', 'What to set up').choices(recipes.map(({ id }) => id)).default('https-site'),
    )
    .argument('[setting=value...]', 'The settings of the recipe', settings)
    .option('--name <name>', 'The name of the main service, and the start of the other names')
    .option('--nodes <names>', 'Where it runs: all, or names with commas between them', collect)
    .option('--cluster <name>', "Write it for this cluster, and don't ask a controller")
    .option('-o, --output <file>', 'The file to write', 'cluster.yaml')
    .addHelpText('after', recipesText)
    .action(action(init));
}
