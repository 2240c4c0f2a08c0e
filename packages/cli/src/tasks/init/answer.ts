import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { listed, meantOrKnown, type Problem, ShoalError } from '@shoal/common';
import {
  assumedSecrets,
  causeOf,
  chosenVariables,
  questionsOf,
  type Reading,
  readAnswers,
  readNodes,
  type Secrecy,
  type Texts,
} from '@shoal/common/answers';
import {
  type Answers,
  type Question,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  suggestedNodes,
} from '@shoal/common/recipes';
import { releaseName } from '@shoal/common/send-upload';
import type { CommandContext } from '../../terminal/context.js';
import { canAsk, interview, nextQuestion } from './interview.js';
import { isInline, loadSettings, refusal } from './settings.js';
import type { Start } from './start.js';

/** The options of `shoal init` that are part of the answers. */
export interface AnswerFlags {
  readonly name?: string;
  readonly nodes?: readonly string[];
  readonly secret?: readonly string[];
  readonly plain?: readonly string[];
}

/** One run of `shoal init`. */
export interface Run extends Start {
  readonly context: CommandContext;
  readonly recipe: Recipe;
}

/** The text of an upload is still its path. */
export type Answered = Reading & Answers;

/** The options `--name` and `--nodes` are read and asked like settings. */
function placeQuestions(recipe: Recipe, around: RecipeContext): Question[] {
  const common = { isRequired: true, isAdvanced: true };
  return [
    {
      ...common,
      key: 'name',
      label: 'Name',
      hint: 'The name of the main service, and the start of the other names.',
      mistake: (name) => recipeNameMistake(recipe, name, around),
    },
    {
      ...common,
      key: 'nodes',
      label: 'Nodes',
      kind: 'list',
      hint: 'Where it runs. A database needs one or three, such as db-1,db-2,db-3.',
      suggested: `${suggestedNodes(recipe, around.nodes ?? [])}`,
    },
  ];
}

function read({ recipe, around }: Run, typed: Texts, secrecy: Secrecy = {}): Answered {
  const first = placeQuestions(recipe, around);
  const { name = '', nodes = '' } = readAnswers(first, { typed }).texts;
  const place = { name, nodes: readNodes(nodes) };
  return { ...readAnswers([...first, ...questionsOf(recipe, around, place)], { typed, secrecy }), ...place };
}

/** The answers with a reference in place of the upload's path. */
export function withUpload(answered: Answered, reference: string): Answers {
  const uploads = answered.asked.filter(({ kind }) => kind === 'upload').map(({ key }) => [key, reference]);
  return { ...answered, texts: { ...answered.texts, ...Object.fromEntries(uploads) } };
}

/** Undefined: the answers have no upload. */
export function uploadPath({ asked, texts }: Answered): string | undefined {
  return texts[asked.find(({ kind }) => kind === 'upload')?.key ?? ''] || undefined;
}

/** What the controller finds wrong, before anything is sent to it. */
async function problemsOf(
  { context, recipe, around, cluster }: Run,
  answered: Answered,
): Promise<readonly Problem[]> {
  if (cluster === undefined) return [];
  const path = uploadPath(answered);
  const file = path && statSync(path).isDirectory() ? '.tar.gz' : (path ?? '');
  const reference = `${releaseName(answered.name, file)}@sha256:${'0'.repeat(64)}`;
  const { edits, passwords } = recipe.add(withUpload(answered, reference), around);
  const input = { edits, check: true, ...assumedSecrets(passwords) };
  // If this fails, the plan finds the same problems later.
  const checked = await context
    .withClient((client) => client.call('spec.edit', input))
    .catch(() => undefined);
  return checked?.problems ?? [];
}

/** Each problem of the controller is raised once, because the user may prefer to mend the file. */
function ask(run: Run, given: Texts, secrecy: Secrecy): Promise<Texts> {
  const raised = new Set<string>();
  return interview(run.context, given, async (typed) => {
    const answered = read(run, typed, secrecy);
    if (nextQuestion(answered) !== undefined) return answered;
    for (const { path = '', message } of await problemsOf(run, answered)) {
      const key = causeOf(path, answered.asked);
      if (key === undefined || raised.has(`${key}=${answered.texts[key]}`)) continue;
      raised.add(`${key}=${answered.texts[key]}`);
      return { ...answered, mistakes: new Map([[key, message]]) };
    }
    return answered;
  });
}

/** Such as a suffix without a directory. */
function unusedSettings({ recipe, around }: Run, answered: Answered): string[] {
  const { asked, texts } = answered;
  const add = (changed: Texts) => recipe.add({ ...answered, texts: { ...texts, ...changed } }, around);
  return Object.keys(texts)
    .filter((key) => !asked.some((one) => one.key === key) && isDeepStrictEqual(add({}), add({ [key]: '' })))
    .map((key) => `${key}= has no effect with these settings.`);
}

function checkVariableNames(answered: Answered, names: readonly string[]): void {
  const known = chosenVariables(answered, 'environment').map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const [name = ''] = unknown.split('=');
  throw new ShoalError(
    'argument-invalid',
    `--secret and --plain take names from environment=, not "${name}"${meantOrKnown(name, known)}`,
  );
}

/**
 * Reads the settings. If one is missing, a terminal asks, after `beforeAsking`.
 * @throws ShoalError with all that is wrong or missing
 */
export async function answer(
  run: Run,
  given: Texts,
  flags: AnswerFlags,
  beforeAsking: () => void,
): Promise<Answered> {
  const { context, recipe, around } = run;
  const { name = recipe.name, nodes, secret = [], plain = [] } = flags;
  let typed: Texts = {
    ...(await loadSettings(recipe, recipe.questions(around), given)),
    name,
    ...(nodes && { nodes: nodes.join() }),
  };
  const inline = isInline(given['environment'] ?? '') ? chosenVariables(read(run, typed), 'environment') : [];
  // Unlike a line of a .env file, an argument is meant for this cluster.
  if (inline.some((one) => one.name === 'DATABASE_URL')) typed = { database: 'none', ...typed };
  const exposed = inline.flatMap((one) =>
    one.isSecret && ![...secret, ...plain].includes(one.name) ? one.name : [],
  );
  const secrecy = Object.fromEntries(
    [...exposed, ...plain, ...secret].map((one) => [one, secret.includes(one)]),
  );
  if (canAsk(context) && read(run, typed, secrecy).missing.length > 0) {
    beforeAsking();
    context.progress(() => `${recipe.title}. Enter takes the default, and Ctrl-C cancels.\n`);
    typed = await ask(run, typed, secrecy);
  }
  const answered = read(run, typed, secrecy);
  if (answered.mistakes.size > 0) throw refusal(recipe, answered);
  checkVariableNames(answered, [...secret, ...plain]);
  const notes = [...answered.notes, ...unusedSettings(run, answered)];
  if (exposed.length > 0)
    notes.push(
      `Everyone who sees the spec can read ${listed(exposed, 5)}. To store secrets, use environment=FILE.`,
    );
  for (const { message } of await problemsOf(run, answered))
    notes.push(`Correct this before you apply: ${message}`);
  return { ...answered, notes: [...new Set(notes)] };
}
